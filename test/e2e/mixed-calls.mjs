// Client agents of this checkout and of the last release read at servers of both, while a follower lags:
//   npm run e2e -- mixed-calls [--from COMMIT]
// Ends with 1 when a check fails.
import assert from 'node:assert/strict';
import { rmSync, writeFileSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { ACCESS_CONTROL } from '../support/load/catalogue/agent.mjs';
import { callOk, createToken, put, ROOT_TOKEN } from '../support/load/catalogue/api.mjs';
import { range } from '../support/load/catalogue/rows.mjs';
import { AgentProcess, eventually, leaderOf } from '../support/processes/agent-process.mjs';
import { builtRelease, LAST_RELEASE } from '../support/processes/build-release.mjs';
import { drop, openLoopback } from '../support/processes/firewall.mjs';
import { isInOwnNetwork } from '../support/processes/separate-network.mjs';
import { Counter } from './mixed-calls/counter.mjs';

const STALL_DISK = fileURLToPath(new URL('serving/stall-disk.cjs', import.meta.url));
const HOSTS = ['127.0.69.1', '127.0.69.2', '127.0.69.3'];
const SERVER_PORT = 8300;
/** Keys that never change, and that nobody reads during a lag. */
const SETTINGS = range(20).map((at) => `/v1/kv/app/settings/${at}`);
/**
 * A follower applies only what it has synced. The long stall makes it move its waiting queries, and
 * outlasts the lease of stale answers. None is so long that it stops serving.
 */
const STALLS_MS = [700, 700, 1400, 700, 700];
const [BETWEEN_STALLS_MS, CALM_MS] = [100, 1000];
const SETTLE_MS_MAX = 5000;
/** A request costs at most a failed confirmation and a read. Long polls and pings come on top. */
const CALLS_PER_REQUEST_MAX = 2;

const startedAtMs = performance.now();
const log = (line) => {
  console.log(`${((performance.now() - startedAtMs) / 1000).toFixed(0).padStart(4)} s  ${line}`);
};

async function counterOf(agent, name) {
  const { text } = await agent.http('/v1/agent/metrics?format=prometheus');
  return Number(new RegExp(`^[a-z]+_${name}(?:_total)?\\b\\S* (\\d+)`, 'm').exec(text)?.[1] ?? 0);
}

/** Three servers, and a client agent of each release at the old server and at a new one. */
class Datacenter {
  /** The server of each client agent. A firewall keeps it from the others. */
  serverOf = new Map();
  #directory;

  constructor(directory, old) {
    this.#directory = directory;
    const config = {
      acl: ACCESS_CONTROL,
      retry_join: HOSTS,
      retry_interval: '1s',
      telemetry: { prometheus_retention_time: '1h' },
    };
    const shared = { directory, config, token: ROOT_TOKEN, readyPath: '/v1/status/leader' };
    this.servers = ['old-server', 'new-server', 'third-server'].map((name, at) => {
      const entry = [
        'env',
        `NODE_OPTIONS=-r "${STALL_DISK}"`,
        `STALL_FILE=${this.#stallFile(name)}`,
      ];
      const flags = ['-server', '-bootstrap-expect=3'];
      const checkout = at === 0 ? old : undefined;
      return new AgentProcess({ ...shared, name, host: HOSTS[at], flags, entry, checkout });
    });
    for (const server of this.servers.slice(0, 2)) {
      for (const [release, checkout] of Object.entries({ old, new: undefined })) {
        const name = `${release}-client-at-${server.name}`;
        const host = `127.0.69.${11 + this.serverOf.size}`;
        this.serverOf.set(new AgentProcess({ ...shared, name, host, checkout }), server);
      }
    }
    this.clients = [...this.serverOf.keys()];
  }

  async start() {
    for (const [client, server] of this.serverOf) {
      for (const host of HOSTS) if (host !== server.host) drop(client.host, host, SERVER_PORT);
    }
    await Promise.all(this.servers.map((server) => server.start()));
    await eventually('the bootstrap token works', () => this.servers[0].get('/v1/acl/token/self'));
    await Promise.all(this.clients.map((client) => client.start()));
  }

  async lead(server) {
    await eventually(`${server.name} leads`, async () => {
      const leaders = await Promise.all(this.servers.map(leaderOf));
      if (leaders.every((address) => address.startsWith(`${server.host}:`))) return;
      const { Servers } = await server.get('/v1/operator/raft/configuration');
      const { ID } = Servers.find(({ Node }) => Node === server.name);
      await server.post(`/v1/operator/raft/transfer-leader?id=${ID}`);
      assert.fail('the leadership is being handed on');
    });
  }

  async lag({ name }) {
    for (const stallMs of STALLS_MS) {
      writeFileSync(this.#stallFile(name), '');
      await delay(stallMs);
      rmSync(this.#stallFile(name));
      await delay(BETWEEN_STALLS_MS);
    }
  }

  #stallFile(name) {
    return join(this.#directory, `stall-${name}`);
  }
}

/** Reads all settings. @returns how many of them came from the client agent's cache. */
async function readSettings(client, token) {
  const before = await counterOf(client, 'http_ready_answers');
  for (const path of SETTINGS) await callOk(client.host, path, { token });
  return (await counterOf(client, 'http_ready_answers')) - before;
}

/**
 * Lets a follower lag under writes and reads, and checks the answers and the number of calls.
 *
 * @param keepers - the client agents whose cached answers must outlast the lag.
 */
async function play({ datacenter, counter, token }, { leader, follower, keepers }) {
  const { clients, serverOf } = datacenter;
  await datacenter.lead(leader);
  for (const client of keepers) {
    await eventually(`${client.name} caches its settings`, async () => {
      assert((await readSettings(client, token)) >= SETTINGS.length);
    });
  }
  const countAll = () =>
    Promise.all(
      clients.map(async (client) => ({
        calls: await counterOf(client, 'client_rpc'),
        requests: counter.requestCountOf(client),
      })),
    );
  const [before, passedOnCount] = [
    await countAll(),
    await counterOf(follower, 'rpc_reads_passed_on'),
  ];
  const end = new AbortController();
  const disturb = async () => {
    await delay(CALM_MS);
    await datacenter.lag(follower);
    await delay(CALM_MS);
    end.abort();
  };
  await Promise.all([counter.writeAndRead(leader, serverOf, end.signal), disturb()]);
  const isCurrent = () => assert.deepEqual(counter.outdatedQueries(), []);
  await eventually('all blocking queries have the last write', isCurrent, SETTLE_MS_MAX);
  assert.deepEqual(counter.problems, []);
  const lagCount = (await counterOf(follower, 'rpc_reads_passed_on')) - passedOnCount;
  assert(lagCount > 0, `${follower.name} has not lagged`);
  log(`${leader.name} leads, and ${follower.name} passes ${lagCount} reads on`);
  for (const [at, after] of (await countAll()).entries()) {
    const [calls, requests] = [
      after.calls - before[at].calls,
      after.requests - before[at].requests,
    ];
    const counts = `${clients[at].name} makes ${calls} calls for ${requests} requests`;
    log(`  ${counts}`);
    assert(calls > 0 && calls <= CALLS_PER_REQUEST_MAX * requests, counts);
  }
  for (const client of keepers) {
    const keptCount = await readSettings(client, token);
    assert(keptCount >= SETTINGS.length, `${client.name} has kept only ${keptCount} answers`);
  }
}

async function run(directory, old) {
  const datacenter = new Datacenter(directory, old);
  const { servers, clients, serverOf } = datacenter;
  const [oldServer, newServer, thirdServer] = servers;
  await datacenter.start();
  const token = await createToken(oldServer.host, 'app', 'key_prefix "app/" { policy = "read" }');
  for (const path of SETTINGS) await put(oldServer.host, path, 'constant');
  const counter = new Counter(token);
  await counter.increment(oldServer);
  const keepers = clients.filter((client) => serverOf.get(client) === newServer);
  const playAll = async () => {
    const scene = { datacenter, counter, token };
    await play(scene, { leader: thirdServer, follower: newServer, keepers });
    await play(scene, { leader: oldServer, follower: newServer, keepers });
    await play(scene, { leader: newServer, follower: oldServer, keepers });
  };

  log('with stale blocking queries');
  for (const client of clients) counter.watch(client, 'stale');
  await playAll();
  log('with default blocking queries, too');
  for (const client of clients) counter.watch(client, '');
  await playAll();
  for (const { name, hasFailed } of [...servers, ...clients])
    assert(!hasFailed, `${name} has ended`);
}

const { values } = parseArgs({
  options: {
    from: { type: 'string', default: LAST_RELEASE },
    'in-own-network': { type: 'boolean' },
  },
});
// A release that is not built yet needs the registry, which the test's own network lacks.
const old = await builtRelease(values.from, log);
if (isInOwnNetwork()) {
  openLoopback();
  const directory = await mkdtemp(join(tmpdir(), 'konsul-mixed-calls-'));
  try {
    await run(directory, old);
    log('no answer was outdated, no agent looped, and the new follower kept its subscriptions');
    await rm(directory, { recursive: true, force: true, maxRetries: 3 });
    process.exit(0);
  } catch (error) {
    console.log(`DOES NOT HOLD: ${error.message}\nlogs are in ${directory}`);
    process.exit(1);
  }
}
