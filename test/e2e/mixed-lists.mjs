// Servers and client agents of this checkout and of an older release give equal lists under writes:
//   npm run e2e -- mixed-lists [--from COMMIT]
// Ends with 1 when two answers differ.
import assert from 'node:assert/strict';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { ACCESS_CONTROL } from '../support/load/catalogue/agent.mjs';
import {
  call,
  callOk,
  createToken,
  inParallel,
  put,
  ROOT_TOKEN,
  transact,
} from '../support/load/catalogue/api.mjs';
import {
  instanceRows,
  nodeName,
  nodeOperations,
  nodeRow,
  READ_ALL,
  range,
  registration,
} from '../support/load/catalogue/rows.mjs';
import { Watcher } from '../support/load/catalogue/watcher.mjs';
import {
  AgentProcess,
  eventually,
  leaderOf,
  ownCheckout,
} from '../support/processes/agent-process.mjs';
import { builtRelease } from '../support/processes/build-release.mjs';

/** The last release whose servers ignore the filter of a list. */
const OLD_RELEASE = 'd55848c4';
/** These are as in Consul, but that release lacks the first field, and has `{}` in the second. */
const CHANGED_FIELDS = /"PeerName":"",|"TaggedAddresses":(null|\{\}),/g;
const HOSTS = ['127.0.68.1', '127.0.68.2', '127.0.68.3'];
/** Enough nodes and keys that their lists travel in several parts. */
const NODE_COUNT = 300;
const KEY_COUNT = 600;
const SLOTS = [0, 20, 21];
const FILTERED = 'x-consul-results-filtered-by-acls';
const SETTLE_MS_MAX = 20_000;

/** Hides whole runs of a list, single items within a run, and one service on visible nodes. */
const READ_SOME = `
  node_prefix "node-001" { policy = "read" }
  node_prefix "node-0011" { policy = "deny" }
  node "node-00150" { policy = "deny" }
  node "node-00007" { policy = "read" }
  service "node-exporter" { policy = "read" }
  service_prefix "app-20-" { policy = "read" }
  key_prefix "" { policy = "read" }
  key_prefix "long/key-2" { policy = "deny" }
  key "short/hidden" { policy = "deny" }`;

const filter = (text) => `filter=${encodeURIComponent(text)}`;
const PATHS = [
  '/v1/catalog/services?',
  '/v1/catalog/services?node-meta=rack:r7',
  `/v1/catalog/services?${filter('"changed" in ServiceTags')}`,
  `/v1/catalog/services?${filter('NodeMeta.rack == "r7" and ServicePort != 0')}`,
  '/v1/health/state/any?',
  '/v1/health/state/critical?',
  `/v1/health/state/passing?${filter('ServiceName matches "^app-2.-0$"')}`,
  '/v1/health/checks/node-exporter?',
  `/v1/health/checks/node-exporter?${filter('Status != "passing"')}`,
  '/v1/health/service/node-exporter?',
  '/v1/health/service/node-exporter?passing',
  '/v1/health/service/node-exporter?tag=v1',
  `/v1/health/service/node-exporter?passing&${filter('"changed" not in Service.Tags')}`,
  `/v1/health/service/node-exporter?${filter('Checks.Status == "critical"')}`,
  '/v1/catalog/service/node-exporter?',
  '/v1/catalog/service/node-exporter?tag=changed',
  `/v1/catalog/service/node-exporter?${filter('ServiceMeta.version == "1.1.0"')}`,
  `/v1/catalog/nodes?${filter('Meta.rack == "r7"')}`,
  '/v1/kv/long/?recurse',
  '/v1/kv/long/?keys',
  '/v1/kv/short/?recurse',
];

const startedAtMs = performance.now();
const log = (line) => {
  console.log(`${((performance.now() - startedAtMs) / 1000).toFixed(0).padStart(4)} s  ${line}`);
};

async function fill({ host }) {
  await inParallel(NODE_COUNT / 6, 4, (call) =>
    transact(
      host,
      range(6).flatMap((at) => nodeOperations(call * 6 + at, SLOTS)),
    ),
  );
  const Value = btoa('x'.repeat(200));
  const keys = [...range(KEY_COUNT).map((at) => `long/key-${at}`), 'short/shown'];
  await transact(
    host,
    keys.map((Key) => ({ KV: { Verb: 'set', Key, Value } })),
  );
}

/** Changes every kind of row, among those that the partial token sees and those that it does not. */
async function write({ host }, round) {
  const register = (body) => put(host, '/v1/catalog/register', body);
  for (const node of [120 + round * 10, 220 + round * 10]) {
    const { Check } = instanceRows(node, 0);
    await register(registration(node, { Check: { ...Check, Status: 'critical' } }));
    for (const slot of SLOTS) {
      const { Service } = instanceRows(node + 1, slot);
      const changed = { ...Service, Tags: ['changed', `round-${round}`] };
      await register(registration(node + 1, { Service: changed }));
    }
    await register(registration(node + 2, instanceRows(node + 2, 0, 2)));
    const ServiceID = instanceRows(node + 2, 0).Service.ID;
    await put(host, '/v1/catalog/deregister', { Node: nodeName(node + 2), ServiceID });
    await register({ ...nodeRow(node + 3), Meta: undefined, NodeMeta: { rack: 'r7' } });
    await put(host, '/v1/catalog/deregister', { Node: nodeName(node + 4) });
    await put(host, `/v1/kv/long/key-${node}`, `round ${round}`);
    await callOk(host, `/v1/kv/long/key-${node + 1}`, { method: 'DELETE' });
  }
  // For the partial token, this changes only the header.
  await callOk(host, '/v1/kv/short/hidden', { method: round % 2 === 0 ? 'PUT' : 'DELETE' });
}

const textOf = ({ status, headers, body }) => `${status}, filtered: ${headers[FILTERED]}, ${body}`;

function assertEqual(answer, expected, who, ignored) {
  const [text, other] = [answer, expected].map((one) => textOf(one).replaceAll(ignored, ''));
  if (text === other) return;
  const at = range(text.length + 1).find((place) => text[place] !== other[place]);
  const around = (whole) => whole.slice(Math.max(0, at - 100), at + 100);
  assert.fail(`${who} differs at ${at}:\n  ${around(text)}\ninstead of\n  ${around(other)}`);
}

/** Checks that the lists hold the writes and that rights have an effect, since empty lists are equal too. */
function assertTelling(answers, path, round) {
  for (const { status, body } of Object.values(answers)) {
    assert(status === 200 && body.length > 10, `the answer is ${status} ${body}`);
  }
  assert.equal(answers.full.headers[FILTERED], undefined);
  if (path.includes('/short/')) {
    assert.equal(answers.partial.headers[FILTERED], round % 2 === 0 ? 'true' : undefined);
  } else assert(answers.partial.body.length < answers.full.body.length, 'nothing is hidden');
  if (path.includes('=changed')) assert(answers.partial.body.includes(`round-${round}`));
}

/** Compares reads at every agent, and the last answers of the watchers, with those of the first agent. */
async function compare(agents, tokens, watchers, round) {
  const ignoredAt = (name) =>
    [name, agents[0].name].some((one) => one.startsWith('old-')) ? CHANGED_FIELDS : '';
  for (const path of PATHS) {
    const check = async () => {
      const answers = {};
      for (const [rights, token] of Object.entries(tokens)) {
        const expected = await call(agents[0].host, path, { token });
        const reads = agents.flatMap((agent) =>
          ['', '&stale'].map(async (mode) => {
            const answer = await call(agent.host, path + mode, { token });
            const who = `${agent.name}${mode} with ${rights} rights`;
            assertEqual(answer, expected, who, ignoredAt(agent.name));
          }),
        );
        await Promise.all(reads);
        for (const { name, watcher } of watchers.get(`${rights} ${path}`)) {
          const who = `the watcher at ${name} with ${rights} rights`;
          assertEqual(watcher.last, expected, who, ignoredAt(name));
        }
        answers[rights] = expected;
      }
      assertTelling(answers, path, round);
    };
    await eventually(`equal answers to ${path}`, check, SETTLE_MS_MAX);
  }
}

/** @returns the watchers of each client agent, by rights and path. */
function startWatchers(clients, tokens) {
  const watchers = new Map();
  for (const [rights, token] of Object.entries(tokens)) {
    for (const [at, path] of PATHS.entries()) {
      // Each path is watched at the client agent's server for one token, and at the leader for the other.
      const mode = (at % 2 === 0) === (rights === 'full') ? '&stale' : '';
      const start = ({ name, host }) => ({ name, watcher: new Watcher(host, path + mode, token) });
      watchers.set(`${rights} ${path}`, clients.map(start));
    }
  }
  return watchers;
}

async function run(directory, old) {
  const config = {
    acl: ACCESS_CONTROL,
    retry_join: HOSTS,
    retry_interval: '1s',
    // Five agents may share two cores.
    performance: { raft_multiplier: 2 },
  };
  const shared = { directory, config, token: ROOT_TOKEN, readyPath: '/v1/status/leader' };
  const flags = ['-server', '-bootstrap-expect=3'];
  const agent = (name, host, more) => new AgentProcess({ ...shared, name, host, ...more });
  const oldServer = agent('old-server', HOSTS[0], { flags, checkout: old });
  const upgraded = agent('upgraded-server', HOSTS[1], { flags, checkout: old });
  const newServer = agent('new-server', HOSTS[2], { flags });
  const clients = [
    agent('old-client', '127.0.68.11', { checkout: old }),
    agent('new-client', '127.0.68.12'),
  ];
  const agents = [oldServer, upgraded, newServer, ...clients];
  const lead = (server) =>
    eventually(`${server.name} leads`, async () => {
      if ((await leaderOf(server)).startsWith(`${server.host}:`)) return;
      const { Servers } = await server.get('/v1/operator/raft/configuration');
      const { ID } = Servers.find(({ Node }) => Node === server.name);
      await server.post(`/v1/operator/raft/transfer-leader?id=${ID}`);
      assert.fail('the leadership is being handed on');
    });

  await Promise.all(agents.map((one) => one.start()));
  await lead(oldServer);
  await eventually('the first token works', () => oldServer.get('/v1/acl/token/self'));
  await fill(oldServer);
  const tokens = {
    full: await createToken(oldServer.host, 'full', READ_ALL),
    partial: await createToken(oldServer.host, 'partial', READ_SOME),
  };
  const watchers = startWatchers(clients, tokens);
  for (const { watcher } of [...watchers.values()].flat()) {
    const check = () => assert(watcher.last, watcher.failures.at(-1));
    await eventually(`a first answer to ${watcher.path}`, check, SETTLE_MS_MAX);
  }
  let round = 0;
  const writeAndCompare = async (what, leader) => {
    await lead(leader);
    await write(leader, round);
    const running = agents.filter(({ isRunning }) => isRunning);
    await compare(running, tokens, watchers, round);
    for (const { name, hasFailed } of agents) assert(!hasFailed, `${name} ended by itself`);
    log(`${PATHS.length} lists are equal at ${running.length} agents: ${what}`);
    round += 1;
  };

  await writeAndCompare('an old server leads a new one', oldServer);
  await newServer.stop();
  await writeAndCompare('the client agents have only old servers', oldServer);
  await newServer.start();
  await lead(newServer);
  await upgraded.stop();
  await upgraded.start(ownCheckout);
  await writeAndCompare('a new server leads an old one', newServer);
  await oldServer.stop();
  await writeAndCompare('the client agents have only new servers', newServer);
  await Promise.all(agents.map((one) => one.stop('SIGKILL')));
}

const { values } = parseArgs({ options: { from: { type: 'string', default: OLD_RELEASE } } });
const directory = await mkdtemp(join(tmpdir(), 'konsul-mixed-lists-'));
try {
  await run(directory, await builtRelease(values.from, log));
  log('all answers were equal');
  await rm(directory, { recursive: true });
  process.exit(0);
} catch (error) {
  console.log(`DOES NOT HOLD: ${error.message}\nlogs are in ${directory}`);
  process.exit(1);
}
