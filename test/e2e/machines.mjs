// Follows docs/guides/keys-and-certificates.md with three servers, a segment, and twenty more
// client agents:
//   npm run e2e -- machines [--count N] [--only stolen|rebuild]
// A client's file and token change no other node, a revoked machine is out in the stated time, and
// machines are rebuilt under their names. Ends with 1 when a check fails.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { copyFile, mkdir, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { AgentProcess, eventually } from '../support/processes/agent-process.mjs';
import { ip, isInOwnNetwork } from '../support/processes/separate-network.mjs';
import { commandsOf, shellIn, tokenIn } from './secure-files/guide.mjs';

const SERVER_HOSTS = ['127.0.70.1', '127.0.70.2', '127.0.70.3'];
const SEGMENT_PORT = 8303;
const RELEASE_SECONDS = 15;
/** The times that the guide states: for the servers, and for the caches of other client agents. */
const OUT_AT_SERVERS_MS = 2000;
const OUT_EVERYWHERE_MS = 30_000;

async function statusOf(agent, token, line, body) {
  const [method, path] = line.split(' ');
  const headers = { 'X-Consul-Token': token };
  const options = { method, headers, body: body && JSON.stringify(body) };
  const response = await fetch(`http://${agent.address}${path}`, options);
  await response.text();
  return response.status;
}

function tokenOf({ dataDirectory }) {
  return JSON.parse(readFileSync(join(dataDirectory, 'certificates/machine.json'), 'utf8')).token;
}

async function startDatacenter(directory) {
  const { env, type } = await shellIn(directory);
  const token = tokenIn(await type('konsul secure init -datacenter=dc1 -services=web'));
  env.CONSUL_HTTP_TOKEN = token;
  const servers = SERVER_HOSTS.map((host, at) => {
    const config = {
      server: true,
      bootstrap_expect: SERVER_HOSTS.length,
      security_file: join(directory, 'konsul-dc1-server.json'),
      retry_join: SERVER_HOSTS,
      retry_interval: '1s',
      segments: [{ name: 'alpha', port: SEGMENT_PORT }],
      name_release_timeout: `${RELEASE_SECONDS}s`,
      // All agents share this machine, and its load must cause no election.
      performance: { raft_multiplier: 10 },
    };
    return new AgentProcess({ name: `server-${at + 1}`, host, directory, token, config });
  });
  await Promise.all(servers.map((server) => server.start()));
  await copyFile(join(directory, 'konsul-dc1-client.json'), join(directory, 'first-client.json'));
  /** Starts a client agent with an empty disk. */
  const client = async (name, host, { segment = '', file = 'konsul-dc1-client.json' } = {}) => {
    const config = {
      security_file: join(directory, file),
      segment,
      retry_join: SERVER_HOSTS.map((server) => (segment ? `${server}:${SEGMENT_PORT}` : server)),
      retry_interval: '1s',
      services: [{ name: 'web', port: 80 }],
    };
    await mkdir(join(directory, host), { recursive: true });
    const spec = { name, host, directory: join(directory, host), token, config };
    const agent = new AgentProcess({ ...spec, readyPath: '/v1/agent/version' });
    await rm(agent.dataDirectory, { recursive: true, force: true });
    await agent.start();
    return agent;
  };
  const serve = (agents) =>
    eventually('the machines serve', async () => {
      const instances = await servers[0].get('/v1/health/service/web?passing');
      const places = instances.map(({ Node }) => `${Node.Node} ${Node.Address}`);
      for (const { name, host } of agents) assert.ok(places.includes(`${name} ${host}`), name);
    });
  const refuses = (name, reason) =>
    eventually(`${name} is refused`, async () => {
      const rows = await servers[0].get('/v1/operator/machines');
      assert.ok(rows.some((row) => row.Name === name && row.Reason.includes(reason)));
    });
  return { servers, client, serve, refuses, type: (line) => type(line, servers[0]) };
}

async function speaksForItself({ servers, client, serve, refuses }, thief, victims) {
  const read = () =>
    Promise.all(victims.map(({ name }) => servers[0].get(`/v1/catalog/node/${name}`)));
  const before = await read();
  const token = tokenOf(thief);
  let count = 0;
  for (const { Node } of before) {
    const Address = '192.0.2.1';
    const Service = { Service: 'web', Address };
    const attempts = [
      ['PUT /v1/catalog/register', { Node: Node.Node, Address }, 403],
      ['PUT /v1/catalog/register', { Node: thief.name, ID: Node.ID, Address }, 403],
      ['PUT /v1/catalog/register', { Node: Node.Node, SkipNodeUpdate: true, Service }, 403],
      ['PUT /v1/catalog/deregister', { Node: Node.Node, ServiceID: 'web' }, 403],
      ['PUT /v1/txn', [{ Node: { Verb: 'delete', Node: { Node: Node.Node } } }], 409],
      [`PUT /v1/agent/force-leave/${Node.Node}`, undefined, 403],
    ];
    for (const at of [thief, ...victims, ...servers]) {
      for (const [line, body, status] of attempts) {
        assert.equal(await statusOf(at, token, line, body), status, `${line} at ${at.name}`);
        count += 1;
      }
    }
  }
  // Gossip finds no conflict between segments, so each namesake joins the one that its victim is not in.
  const namesakes = [
    await client(victims[0].name, '127.0.70.21', { segment: 'alpha' }),
    await client(victims[1].name, '127.0.70.22'),
  ];
  for (const { name } of namesakes) await refuses(name, 'belongs to the machine at');
  await new Promise((resolve) => setTimeout(resolve, (RELEASE_SECONDS + 10) * 1000));
  await serve(victims);
  assert.deepEqual(await read(), before);
  await Promise.all(namesakes.map((agent) => agent.stop('SIGKILL')));
  console.log(`${count} attempts with a token, and two with the file, changed no other node`);
}

async function revoke({ servers, client, serve, refuses, type }, thief, other) {
  const token = tokenOf(thief);
  const sees = async (at) => (await statusOf(at, token, 'GET /v1/agent/services')) === 200;
  assert.ok(await sees(other));
  const [revocation, replacement] = commandsOf('keys-and-certificates', 'Revoke a machine');
  console.log(await type(revocation));
  const startedAtMs = performance.now();
  const tookMs = async (what, limitMs, check) => {
    await eventually(what, check, limitMs - (performance.now() - startedAtMs));
    return Math.round(performance.now() - startedAtMs);
  };
  const atServersMs = await tookMs('the servers refuse it', OUT_AT_SERVERS_MS, async () => {
    for (const server of servers) {
      assert.ok(!(await sees(server)));
      assert.equal(await server.get(`/v1/catalog/node/${thief.name}?stale`), null);
    }
  });
  assert.equal((await thief.http('/v1/kv/a', { method: 'PUT' })).status, 500);
  const everywhereMs = await tookMs('all refuse it', OUT_EVERYWHERE_MS + 1000, async () =>
    assert.ok(!(await sees(other))),
  );
  console.log(`out at the servers after ${atServersMs} ms, everywhere after ${everywhereMs} ms`);
  await refuses(thief.name, 'is revoked');
  await thief.stop('SIGKILL');
  console.log(await type(replacement));
  const renamed = await client('renamed', '127.0.70.23', { file: 'first-client.json' });
  await refuses('renamed', 'is not the current one');
  console.log(await type('konsul machine list'));
  await renamed.stop('SIGKILL');
  await serve([other]);
  await type('konsul machine allow web-7');
  await type('konsul machine services add api db');
  await type('konsul machine services remove db');
  assert.equal(await type('konsul machine services list'), 'api\nweb\n');
}

async function stolenMachine(datacenter) {
  const agents = await Promise.all([
    datacenter.client('web-7', '127.0.70.11'),
    datacenter.client('web-1', '127.0.70.12'),
    datacenter.client('web-2', '127.0.70.13', { segment: 'alpha' }),
  ]);
  await datacenter.serve(agents);
  const [thief, ...victims] = agents;
  await speaksForItself(datacenter, thief, victims);
  await revoke(datacenter, thief, victims[1]);
}

/** Half of the machines come back at another address, and every fourth leaves before it ends. */
async function rebuild({ client, serve }, count) {
  const build = async (subnetOf) => {
    const starts = Array.from({ length: count }, (_, index) => {
      const at = index + 1;
      const segment = at % 3 === 0 ? 'alpha' : '';
      return client(`app-${at}`, `127.0.${subnetOf(at)}.${at}`, { segment });
    });
    const agents = await Promise.all(starts);
    await serve(agents);
    return agents;
  };
  const first = await build(() => 71);
  const tokens = first.map(tokenOf);
  await Promise.all(
    first.map(async (agent, at) => {
      if (at % 4 === 0) await agent.put('/v1/agent/leave');
      await agent.stop('SIGKILL');
    }),
  );
  const startedAtMs = performance.now();
  const second = await build((at) => 71 + (at % 2));
  await eventually('all have enrolled anew', () => assert.ok(second.every(tokenOf)));
  await serve(second);
  const seconds = Math.round((performance.now() - startedAtMs) / 1000);
  for (const token of tokens)
    assert.equal(await statusOf(second[0], token, 'GET /v1/acl/token/self'), 403);
  console.log(`${count} machines were rebuilt under their names in ${seconds} s`);
}

if (isInOwnNetwork()) {
  const { values } = parseArgs({
    strict: false,
    options: { count: { type: 'string', default: '20' }, only: { type: 'string' } },
  });
  ip('link set lo up');
  const directory = await mkdtemp(join(tmpdir(), 'konsul-machines-'));
  console.log(`logs are in ${directory} until the test has passed`);
  const datacenter = await startDatacenter(directory);
  if (values.only !== 'rebuild') await stolenMachine(datacenter);
  if (values.only !== 'stolen') await rebuild(datacenter, Number(values.count));
  await rm(directory, { recursive: true, maxRetries: 5 });
  process.exit(0);
}
