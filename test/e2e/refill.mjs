// A server that was once the only voter loses its disk, is filled over 5 Mbit/s, and restarts meanwhile:
//   npm run e2e -- refill [--from COMMIT] [--all]
// With --from, that server runs a release that elects it, and the others must report the split. With
// --all, every server runs that release. Ends with 1 when a check fails.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { readFile, rm } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { AgentProcess, eventually, leaderOf } from '../support/processes/agent-process.mjs';
import { builtRelease } from '../support/processes/build-release.mjs';
import { ip, isInOwnNetwork, WideLink } from '../support/processes/separate-network.mjs';
import { konsul, log, runScript } from './rollouts/script.mjs';

const HOSTS = ['10.90.0.11', '10.90.0.1', '10.90.0.2'];
const KEY_COUNT = 41;
/** These keys fill more than one append, so the new log stands still in the time of one voter. */
const EARLY_COUNT = 15;
const VALUE_BYTES = 100_000;
const LINK_BYTES_PER_MS = 625;
const WAIT_MS_MAX = 120_000;

const options = { from: { type: 'string' }, all: { type: 'boolean' } };
const { from, all } = parseArgs({ options, strict: false }).values;
// Build the release before entering the isolated network, since the build may need downloads.
const release = from && (await builtRelease(from, log));
const until = (what, check) => eventually(what, check, WAIT_MS_MAX);

async function empty(server) {
  await server.stop('SIGKILL');
  await rm(server.dataDirectory, { recursive: true });
}

async function write(server, first, end) {
  for (let at = first; at < end; at += 1)
    await until('a write', () => server.put(`/v1/kv/${at}`, randomBytes(VALUE_BYTES)));
}

/** Waits for an answer, but not for a right one. */
async function expectKeys(server) {
  const keys = await until('an answer', () => server.get('/v1/kv/?keys&consistent'));
  assert(keys.length === KEY_COUNT, `${server.name} has ${keys.length} of ${KEY_COUNT} keys`);
}

const raftOf = async (server) => (await server.get('/v1/agent/self')).Stats.raft;
const isWhole = (server) =>
  until('three healthy voters', async () => {
    assert.equal((await server.get('/v1/operator/autopilot/health')).FailureTolerance, 1);
  });

/** Leaves a log whose first entries have the first server as their only voter. */
async function recoverAndGrow([first, ...others]) {
  await Promise.all([first, ...others].map((server) => server.start()));
  await isWhole(first);
  for (const server of others) await empty(server);
  await until('the recovery', async () => {
    const { code, text } = await konsul(first, 'cluster', 'recover', '-yes');
    assert.equal(code, 0, text);
  });
  await write(first, 0, EARLY_COUNT);
  await Promise.all(others.map((server) => server.start()));
  await isWhole(first);
  await write(first, EARLY_COUNT, KEY_COUNT);
  log(`a recovered datacenter has three voters again, and ${KEY_COUNT} keys`);
}

async function loseDisk([first, second]) {
  await empty(first);
  await until('another leader', async () => {
    assert(!(await leaderOf(second)).startsWith(`${first.host}:`));
  });
  await expectKeys(second);
  await first.start();
  await until('the leader reaches it', async () => assert((await raftOf(first)).term > 0));
}

async function expectSplitReported([first, ...others]) {
  await until('explain names the split', async () => {
    const { Working, Causes } = await others[0].get('/v1/internal/explain/dc1');
    assert.deepEqual([Working, Causes[0]?.Cause], [false, 'leader-lacks-writes']);
  });
  log((await konsul(others[0], 'explain', 'dc1')).text);
  for (const { logPath } of others)
    assert.doesNotMatch(await readFile(logPath, 'utf8'), /empty (data )?directory/);
  await first.stop();
  await expectKeys(others[0]);
  log('once that server is stopped, the others have all keys');
}

async function test(servers) {
  const [first] = servers;
  await recoverAndGrow(servers);
  const rate = `${LINK_BYTES_PER_MS * 8}kbit`;
  execFileSync('tc', `qdisc add dev wide root tbf rate ${rate} burst 16k limit 256k`.split(' '));

  await loseDisk(servers);
  await until('the filling begins', async () => assert((await raftOf(first)).applied_index > 0));
  await first.stop('SIGKILL');
  await first.start();
  log('restarted during the filling');
  if (release && !all) return await expectSplitReported(servers);
  await sleep(15_000);
  for (const server of servers) await expectKeys(server);
  await isWhole(first);
  log('every server has all keys');

  const lastIndex = Number((await raftOf(first)).applied_index);
  await loseDisk(servers);
  const startMs = performance.now();
  await until('the filling', async () => assert((await raftOf(first)).applied_index >= lastIndex));
  const ratio = (performance.now() - startMs) / ((KEY_COUNT * VALUE_BYTES) / LINK_BYTES_PER_MS);
  log(`an undisturbed filling took ${ratio.toFixed(2)} times what the link needs for the values`);
}

if (isInOwnNetwork()) {
  await runScript('refill', async (directory) => {
    const { farEntry } = await WideLink.create(1);
    ip(`address add ${HOSTS[2]}/24 dev wide`);
    const servers = HOSTS.map((host, at) => {
      const node_id = `11111111-2222-4333-8444-55555555555${at}`;
      const config = {
        node_id,
        server: true,
        bootstrap_expect: 3,
        retry_join: HOSTS,
        retry_interval: '1s',
      };
      const checkout = at === 0 || all ? release : undefined;
      const place = at === 0 && { entry: farEntry, clientHost: '10.91.0.11' };
      return new AgentProcess({
        name: `server-${at + 1}`,
        host,
        directory,
        config,
        checkout,
        ...place,
      });
    });
    try {
      await test(servers);
    } finally {
      await Promise.all(servers.map((server) => server.stop('SIGKILL')));
    }
  });
}
