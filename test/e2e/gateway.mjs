// Federates two datacenters that have only port 8443 open. Under traffic, it then kills a service
// instance, a proxy, a gateway and a leader:
//   npm run e2e -- gateway
// Ends with 1 when a check fails.
import assert from 'node:assert/strict';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { endProgram, eventually } from '../support/processes/agent-process.mjs';
import { ClosedDatacenter, konsul } from '../support/processes/closed-datacenter.mjs';
import {
  createClosedSites,
  GATEWAY_PORT,
  hasNftables,
} from '../support/processes/closed-sites.mjs';
import { isInOwnNetwork } from '../support/processes/separate-network.mjs';
import { openEcho, SteadyCalls } from './gateways/steady-calls.mjs';

const DB_PORTS = [9001, 9002, 9003];
const SHUT_PORTS = [8300, 8301, 8302, 8500, 8501, 9001, 21_000, 21_001];
const ECHO = `require('node:net').createServer((socket) => socket.on('error', () => {}).pipe(socket))
  .listen(Number(process.argv[1]), '127.0.0.1')`;

const startedAtMs = performance.now();
function log(line) {
  console.log(`${((performance.now() - startedAtMs) / 1000).toFixed(0).padStart(4)} s  ${line}`);
}

async function getsInSync(dc2) {
  await eventually('dc2 is level', async () => {
    const { Role, State } = await dc2.client.get('/v1/operator/federation');
    assert.deepEqual([Role, State], ['secondary', 'level']);
  });
}

async function federate(dc1, dc2) {
  await dc1.konsul('operator', 'area', 'create', '-peer-datacenter=dc2');
  const joins = dc1.gatewayAddresses.map((address) => `-retry-join=${address}`);
  await dc2.konsul('operator', 'area', 'create', '-peer-datacenter=dc1', ...joins);
  for (const { client } of [dc1, dc2]) {
    await eventually('six servers are in the area', async () => {
      const [{ ID }] = await client.get('/v1/operator/area');
      const members = await client.get(`/v1/operator/area/${ID}/members`);
      assert.equal(members.filter(({ Status }) => Status === 'alive').length, 6);
    });
  }
  log('joined: six servers are alive in the area');
  for (const one of [dc1, dc2]) await one.konsul('datacenter', 'federate', '-primary=dc1', '-yes');
  await getsInSync(dc2);
  log('federated: dc2 is level');
}

/** Starts three instances of db, each behind `konsul connect proxy`. The agent of web runs its proxy. */
async function startServices(dc1, dc2, upstream) {
  const instances = [];
  for (const port of DB_PORTS) {
    const ID = `db-${port}`;
    const service = dc2.startNode(ID, ['-e', ECHO, String(port)]);
    await dc2.client.put('/v1/agent/service/register', {
      ...{ ID, Name: 'db', Port: port, Connect: { SidecarService: {} } },
      Check: { TCP: `127.0.0.1:${port}`, Interval: '1s' },
    });
    const proxy = dc2.startKonsul(`${ID}-proxy`, ['connect', 'proxy', `-sidecar-for=${ID}`]);
    instances.push({ service, proxy });
  }
  const db = { DestinationName: 'db', Datacenter: 'dc2' };
  const Upstreams = [{ ...db, LocalBindAddress: upstream.host, LocalBindPort: upstream.port }];
  await dc1.client.put('/v1/agent/service/register', {
    ...{ Name: 'web', Port: 8080, Connect: { SidecarService: { Proxy: { Upstreams } } } },
  });
  await dc1.konsul('intention', 'create', '-allow', 'web', 'db');
  await eventually('all instances of db are healthy', async () => {
    const healthy = await dc1.client.get('/v1/health/connect/db?passing&dc=dc2');
    assert.equal(healthy.length, DB_PORTS.length);
  });
  return instances;
}

/**
 * Rotates the root certificate, and waits until both services have certificates under the new root.
 */
async function rotateRoot(dc1, dc2) {
  const serials = () =>
    Promise.all(
      Object.entries({ web: dc1, db: dc2 }).map(async ([service, { client }]) => {
        return (await client.get(`/v1/agent/connect/ca/leaf/${service}`)).SerialNumber;
      }),
    );
  const before = await serials();
  await dc1.konsul('connect', 'ca', 'rotate');
  await eventually('both services have new certificates', async () => {
    for (const serial of await serials()) assert(!before.includes(serial));
  });
}

async function explains(dc1, pattern) {
  // The command ends with an error code if it finds a cause.
  const output = await dc1.konsul('explain', 'dc2').catch(({ stdout }) => stdout);
  assert.match(output, pattern);
  log(
    `  konsul explain dc2: ${output
      .split('\n')
      .find((line) => pattern.test(line))
      .trim()}`,
  );
}

async function runFaults(dc1, dc2, { calls, instances, upstream }) {
  const step = async (title, fault, { mayFail = [] } = {}) => {
    const results = await calls.during(fault);
    const reported = results.map(({ name, count, errors, lastErrorMs }) => {
      const last = errors.length === 0 ? '' : ` (the last after ${lastErrorMs} ms)`;
      return `${name} ${errors.length}/${count}${last}`;
    });
    log(`${title}; failed: ${reported.join(', ')}`);
    for (const { name, errors } of results)
      if (mayFail !== 'all' && !mayFail.includes(name)) assert.deepEqual(errors, [], name);
  };
  const kill = (child) => () => endProgram(child, 'SIGKILL');
  await step('an instance of db is killed', kill(instances[0].service), { mayFail: ['calls'] });
  await step('a proxy of db is killed', kill(instances[1].proxy), { mayFail: ['calls'] });
  await step('a gateway of dc2 is killed', kill(dc2.gateways[0]), { mayFail: 'all' });
  await explains(dc1, new RegExp(`gateway ${dc2.gatewayAddresses[0]} of dc2 is down`));
  await dc2.startGateway(0);
  await eventually('both gateways are healthy', async () => {
    const healthy = await dc1.client.get('/v1/health/service/mesh-gateway?passing&dc=dc2');
    assert.equal(healthy.length, 2);
  });
  await step('a gateway of each datacenter drains', () =>
    Promise.all([dc1, dc2].map(({ gateways }) => endProgram(gateways[1]))),
  );
  const open = await openEcho(upstream);
  await open.ask();
  await step('the root certificate rotates', () => rotateRoot(dc1, dc2));
  await open.ask();
  const leader = await dc2.leader();
  await step('the leader of dc2 is killed', () => leader.stop('SIGKILL'), {
    mayFail: ['far writes', 'global writes'],
  });
  await explains(dc1, new RegExp(`${leader.name}.dc2 is not reached by the gateway`));
  await open.ask();
  open.close();
  log('a connection from before the rotation is still open');
}

async function run(directory) {
  const [one, two] = await createClosedSites();
  await konsul(['secure', 'init', '-shared'], { cwd: directory });
  const file = await readFile(join(directory, 'konsul-server-security.json'), 'utf8');
  const shared = { directory, token: JSON.parse(file).management_token };
  const dc1 = new ClosedDatacenter('dc1', one, shared, { connect: { run_proxies: true } });
  const dc2 = new ClosedDatacenter('dc2', two, shared, {});
  await Promise.all([dc1.start(), dc2.start()]);
  await federate(dc1, dc2);
  const upstream = { host: one.deskHost(4), port: 9191 };
  const instances = await startServices(dc1, dc2, upstream);
  const callDb = async () => {
    const { ask, close } = await openEcho(upstream);
    await ask().finally(close);
  };
  await eventually('web reaches db', callDb);
  log('web in dc1 reaches db in dc2');

  const written = [];
  const write = (agent, key, query) =>
    agent.put(`/v1/kv/${key}${query}`, 'x').then(() => written.push(key));
  const calls = new SteadyCalls({
    calls: callDb,
    'far writes': (count) => write(dc1.client, `far/${count}`, '?dc=dc2'),
    'global writes': (count) => write(dc2.client, `global/${count}`, ''),
  });
  await runFaults(dc1, dc2, { calls, instances, upstream }).finally(() => calls.stop());
  await getsInSync(dc2);
  await eventually('dc2 has every write that was confirmed', async () => {
    const keys = new Set(await dc2.client.get('/v1/kv/?keys'));
    assert.equal(written.filter((key) => !keys.has(key)).join(), '');
  });
  log(`dc2 is level, and has all ${written.length} confirmed writes`);

  const metrics = await dc2.gatewayMetrics(0);
  assert.match(metrics, /^konsul_mesh_gateway_connections\{datacenter="dc2"\} [1-9]/m);
  for (const name of ['bytes_sent', 'bytes_received'])
    assert(metrics.includes(`konsul_mesh_gateway_${name}{source_dc="dc1",target_dc="dc2"}`), name);
  log(`the firewalls have dropped ${one.droppedCount + two.droppedCount} packets`);
  for (const at of [1, 4]) assert.deepEqual(one.openPorts(two.host(at), SHUT_PORTS), []);
  assert.deepEqual(two.openPorts(one.host(1), SHUT_PORTS), []);
  assert.deepEqual(one.openPorts(two.host(5), [GATEWAY_PORT]), [GATEWAY_PORT]);
  log(`ports ${SHUT_PORTS.join(', ')} are shut`);
}

if (!hasNftables()) console.log('SKIPPED: nft is missing; install the package nftables');
else if (isInOwnNetwork()) {
  const directory = await mkdtemp(join(tmpdir(), 'konsul-gateways-'));
  try {
    await run(directory);
  } catch (error) {
    console.log(`FAILED: ${error.stack}\nlogs are in ${directory}`);
    process.exit(1);
  }
  log('passed');
  await rm(directory, { recursive: true, force: true, maxRetries: 5 });
  process.exit(0);
}
