// A property with real Envoy: it takes whatever config entries the agent accepts, and the entries of
// one service leave the calls to another alone.
//   node test/interop/envoy-bounds.mjs [--full] [--seed 1] [--rounds 25]
import assert from 'node:assert/strict';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import {
  AgentProcess,
  endProgram,
  eventually,
  startCommand,
} from '../support/processes/agent-process.mjs';
import { konsul } from '../support/processes/closed-datacenter.mjs';
import { call, startHttp } from './envoy/mesh.mjs';
import { unusualEntries } from './envoy/unusual-entries.mjs';
import { programTest, step } from './peers/peer-test.mjs';

const [WEB_ADMIN, PAY_ADMIN, PAY_PORT] = [19_000, 19_001, 9193];
const RING_SIZE_MAX = 16_384;
const UPSTREAMS = [
  { DestinationName: 'api', LocalBindPort: 9191, Config: { protocol: 'http' } },
  { DestinationName: 'api', LocalBindPort: 9192, Config: { protocol: 'tcp' } },
  { DestinationName: 'pay', LocalBindPort: PAY_PORT, Config: { protocol: 'http' } },
];

const balanced = (LoadBalancer) => ({ resolver: { LoadBalancer } });
const ring = (RingHashConfig) => balanced({ Policy: 'ring_hash', RingHashConfig });
/** These rounds come first, with every seed. */
const EXAMPLES = [
  balanced({ Policy: 'least_request', LeastRequestConfig: { ChoiceCount: 1 } }),
  ring({ MinimumRingSize: 4096, MaximumRingSize: 2048 }),
  ring({ MaximumRingSize: 10 }),
  { ...ring({ MinimumRingSize: 8_000_000 }), instances: [{ Address: '127.0.0.1', Port: 1 }] },
  { routes: [{ Match: { HTTP: { PathRegex: String.raw`\p{Nope}` } } }] },
  { routes: [{ Destination: { PrefixRewrite: '/a\n' } }] },
];

const admin = async (path) => (await call(WEB_ADMIN, path)).body;

async function startEnvoy({ directory, program, env }, agent, service, proxy, adminPort) {
  const Port = await startHttp((_, response) => response.end(service));
  const SidecarService = { Proxy: proxy, Checks: [{ Name: 'up', TTL: '1h', Status: 'passing' }] };
  await agent.put('/v1/agent/service/register', {
    Name: service,
    Port,
    Connect: { SidecarService },
  });
  const flags = [`-sidecar-for=${service}`, `-admin-bind=127.0.0.1:${adminPort}`, '-bootstrap'];
  const path = join(directory, `${service}.json`);
  await writeFile(path, await konsul(['connect', 'envoy', ...flags], { env }));
  const words = ['-c', path, '--disable-hot-restart', '--concurrency', '1', '--drain-time-s', '1'];
  return startCommand([program, ...words], join(directory, `${service}.log`));
}

/** Writes the entries of a round. Routes and intentions get the `mark`, by which their arrival shows. */
async function write(agent, round, mark) {
  const { routes = [], resolver, splitter, defaults, sources = [], instances = [] } = round;
  const accepted = [];
  const put = async (path, body) => {
    const { status, text } = await agent.http(path, { method: 'PUT', body });
    assert.ok(status === 200 || /invalid|must|circle/i.test(text), `${status} ${text}`);
    accepted.push(status === 200);
  };
  for (const [at, instance] of instances.entries()) {
    const proxy = { Kind: 'connect-proxy', Proxy: { DestinationServiceName: 'api' } };
    const Service = { ID: `api-${at}`, Service: 'api-proxy', ...proxy, ...instance };
    await put('/v1/catalog/register', { Node: 'far', Address: '127.0.0.1', Service });
  }
  await put('/v1/config', { Kind: 'service-resolver', Name: 'api', ...resolver });
  if (splitter) await put('/v1/config', { Kind: 'service-splitter', Name: 'api', ...splitter });
  await put('/v1/config', { Kind: 'service-defaults', Name: 'web', Protocol: 'http', ...defaults });
  const Permissions = [{ Action: 'deny', HTTP: { Methods: [`${mark}S`] } }];
  const Sources = [{ Name: 'mark', Permissions }, ...sources];
  await agent.put('/v1/config', { Kind: 'service-intentions', Name: 'web', Sources });
  const Routes = [{ Match: { HTTP: { PathExact: `/${mark}r` } } }, ...routes];
  await agent.put('/v1/config', { Kind: 'service-router', Name: 'api', Routes });
  const Destination = { ResponseHeaders: { Set: { round: mark } } };
  await agent.put('/v1/config', { Kind: 'service-router', Name: 'pay', Routes: [{ Destination }] });
  return accepted;
}

/** Waits until Envoy has the routes of a round, which follow its clusters, or has refused something. */
function untilJudged(mark) {
  const check = async () => {
    const refusals = (await admin('/stats?filter=update_rejected')).match(/^.*: [1-9].*$/gm) ?? [];
    if (refusals.length > 0) return refusals;
    const routes = await admin('/config_dump?resource=dynamic_route_configs');
    for (const end of ['r', 'S', '"']) assert.ok(routes.includes(mark + end), `no ${mark}${end}`);
    return [];
  };
  return eventually(`Envoy judges ${mark}`, check, 30_000);
}

async function runRound(agent, round, mark, directory) {
  await writeFile(join(directory, 'round.json'), JSON.stringify(round));
  const accepted = await write(agent, round, mark);
  if ((await untilJudged(mark)).length > 0) {
    const log = await readFile(join(directory, 'web.log'), 'utf8');
    assert.fail(`Envoy refuses ${mark} of round.json: ${log.slice(-1500)}`);
  }
  const { status, headers, body } = await call(PAY_PORT);
  assert.deepEqual([status, headers.round, body], [200, mark, 'pay']);
  for (const size of (await admin('/stats?filter=ring_hash_lb.size')).match(/\d+$/gm) ?? []) {
    // Envoy rounds the share of each instance up.
    assert.ok(Number(size) <= RING_SIZE_MAX + 3, `a ring has ${size} entries`);
  }
  return accepted;
}

async function run(given) {
  const { directory, isFull } = given;
  const options = { seed: { type: 'string' }, rounds: { type: 'string' } };
  const { seed = 1, rounds = isFull ? 500 : 25 } = parseArgs({ options, strict: false }).values;
  const config = { xds: { enabled: true }, ports: { grpc: 8502 }, connect: { enabled: true } };
  const flags = ['-server', '-bootstrap-expect=1'];
  const agent = new AgentProcess({ name: 'server', host: '127.0.0.1', directory, flags, config });
  const envoys = [];
  await step('web calls pay through two Envoys', async () => {
    await agent.start();
    const proxy = { Upstreams: UPSTREAMS };
    envoys.push(await startEnvoy(given, agent, 'web', proxy, WEB_ADMIN));
    envoys.push(await startEnvoy(given, agent, 'pay', {}, PAY_ADMIN));
    await eventually('pay answers', async () => assert.equal((await call(PAY_PORT)).body, 'pay'));
  });
  await step('values out of bounds are stored, and Envoy refuses nothing', async () => {
    for (const [at, round] of EXAMPLES.entries()) {
      assert.ok((await runRound(agent, round, `EXAMPLE${at}`, directory)).every(Boolean));
    }
  });
  await step(`the same holds for ${rounds} rounds of the seed ${seed}`, async () => {
    const writes = [];
    for (const [at, round] of (await unusualEntries(Number(seed), Number(rounds))).entries()) {
      writes.push(...(await runRound(agent, round, `ROUND${at}`, directory)));
    }
    const count = writes.filter(Boolean).length;
    assert.ok(count > writes.length / 2, 'the agent refuses most of the generated values');
    return `${count} of ${writes.length} doubtful writes were accepted`;
  });
  await Promise.all([...envoys.map((envoy) => endProgram(envoy)), agent.stop()]);
}

await programTest('envoy-bounds', 'envoy', run);
