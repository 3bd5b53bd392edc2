// Upgrades two datacenters of an earlier release to this checkout, agent by agent, and downgrades
// them again. From 0.8, the servers of one are then upgraded again, and take a service without an agent:
//   npm run e2e -- upgrade [--from COMMIT]
// Ends with 1 when a check fails.
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { existsSync } from 'node:fs';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { eventually, leaderOf, ownCheckout } from '../support/processes/agent-process.mjs';
import { builtRelease, LAST_RELEASE, logFormatOf } from '../support/processes/build-release.mjs';
import {
  AGENTLESS,
  askWithoutWriting,
  FORMAT_BEFORE_BLOCK,
  refusalOfInstance,
  registerFirstInstance,
} from './releases/first-instance.mjs';
import { CatalogWatch, SteadyWriters } from './releases/steady-load.mjs';
import { UpgradeCluster } from './releases/upgrade-cluster.mjs';

const TIME_MS_MAX = 1_200_000;
/** The number of writes that must succeed while a server is down. */
const WRITES_WITHOUT_IT = 20;

const { values } = parseArgs({ options: { from: { type: 'string', default: LAST_RELEASE } } });
const startedAtMs = performance.now();
const log = (line) => {
  console.log(`${((performance.now() - startedAtMs) / 1000).toFixed(0).padStart(4)} s  ${line}`);
};

/** Stops an agent and starts another release with its data, while the others continue. */
async function replace(agent, checkout, { cluster, loads }, settings = {}) {
  await agent.stop();
  for (const { name, writers } of loads) {
    const wanted = writers.acknowledged.size + WRITES_WITHOUT_IT;
    await eventually(`${name} go on`, () => assert(writers.acknowledged.size >= wanted));
  }
  await agent.start(checkout, settings);
  await cluster.becomesWhole(`${agent.name} at ${Math.round(performance.now())}`);
  // Wait until the restarted server has caught up. Otherwise stopping the next server may leave no
  // majority.
  for (const { writers } of loads.filter(({ servers }) => servers.includes(agent))) {
    const [latest] = [...writers.acknowledged].at(-1);
    await eventually(`${agent.name} has the latest writes`, async () => {
      await agent.get(`/v1/kv/${latest}?stale`);
    });
  }
}

/** Asks for an area with fields that need a newer log format. @returns the refusal. */
async function refusalOfArea(leader, fields) {
  const { status, text } = await leader.http('/v1/operator/area', {
    method: 'POST',
    body: { PeerDatacenter: 'dc3', ...fields },
  });
  assert(status >= 400, `a new command was answered by ${status} ${text}`);
  return text;
}

/**
 * Asks the primary to execute global writes, which needs log format 4. Takes the setting back
 * afterwards, since it would apply as soon as the last server is upgraded.
 *
 * @returns the refusal, which is a line of the log.
 */
async function refusalOfExecution(leader) {
  await leader.reload({ global_data: { primary_executes: 'on' } });
  const refusal = await eventually(`${leader.name} refuses the setting`, async () => {
    const log = await readFile(leader.logPath, 'utf8');
    return /primary_executes has no effect yet.*/.exec(log)?.[0] ?? assert.fail('no warning');
  });
  await leader.reload({});
  return refusal;
}

/** Asks for a global lock, which needs log format 5. @returns the refusal. */
async function refusalOfGlobalLock(leader) {
  const path = `/v1/global/lock/global/upgrade?acquire=${randomUUID()}`;
  return await eventually(`${leader.name} decides about the lock`, async () => {
    const { status, headers, text } = await leader.http(path, { method: 'PUT' });
    assert.equal(headers.get('x-konsul-error'), 'UPGRADE_REQUIRED', `${status} ${text}`);
    return text;
  });
}

/** Asks to keep a former enrolment secret, which needs log format 7. @returns the refusal. */
async function refusalOfFormerSecret(leader) {
  const { status, headers, text } = await leader.http('/v1/operator/machines/secret', {
    method: 'PUT',
    body: { Secret: randomUUID(), KeepFormer: '1h' },
  });
  assert.equal(headers.get('x-konsul-error'), 'UPGRADE_REQUIRED', `${status} ${text}`);
  return text;
}

/** Asks for an isolated restore, which needs log format 8. @returns the refusal. */
async function refusalOfIsolation(leader) {
  const saved = await fetch(`http://${leader.address}/v1/snapshot`);
  const { status, headers, text } = await leader.http('/v1/snapshot/isolated', {
    method: 'PUT',
    body: new Uint8Array(await saved.arrayBuffer()),
  });
  assert.equal(headers.get('x-konsul-error'), 'UPGRADE_REQUIRED', `${status} ${text}`);
  return text;
}

/** Asks for a mirror that adopts its folder, which needs log format 10. @returns the refusal. */
async function refusalOfAdoption(leader) {
  const { status, headers, text } = await leader.http('/v1/mirror', {
    method: 'POST',
    body: { From: 'dc3', Prefix: 'out/', To: 'in/', Adopt: true },
  });
  assert.equal(headers.get('x-konsul-error'), 'UPGRADE_REQUIRED', `${status} ${text}`);
  return text;
}

/**
 * Checks that a command that the old release cannot read is refused while any server still runs
 * that release. The error must name that server. If such a command entered the log, the old server
 * would stop.
 */
async function isNewRefused({ cluster }) {
  const format = logFormatOf(release);
  if (format === logFormatOf(ownCheckout)) return log(`both releases read log format ${format}`);
  const refusalOfRelays = (leader) => refusalOfArea(leader, { RelayTo: ['dc2'] });
  const refusalOf = {
    1: refusalOfRelays,
    2: refusalOfRelays,
    3: refusalOfExecution,
    4: refusalOfGlobalLock,
    5: (leader) => refusalOfArea(leader, { TokenInOverviews: true }),
    6: refusalOfFormerSecret,
    7: refusalOfIsolation,
    9: refusalOfAdoption,
  }[format];
  assert(refusalOf, `this test lacks a request that needs a log format above ${format}`);
  await isRefusedBy(cluster.servers, refusalOf);
}

/** Makes the first server lead. Its refusal must name the third, which runs the old release. */
async function isRefusedBy([upgraded, , old], refusalOf) {
  const { Config } = await upgraded.get('/v1/agent/self');
  const termOf = async () => (await upgraded.get('/v1/agent/self')).Stats.raft.term;
  let refusal;
  // After an election on a busy machine, the answer may be that of the old release.
  for (let term; term !== (await termOf()); ) {
    await eventually(`${upgraded.name} leads`, async () => {
      term = await termOf();
      if ((await leaderOf(upgraded)).startsWith(`${upgraded.host}:`)) return;
      const path = `/v1/operator/raft/transfer-leader?id=${Config.NodeID}`;
      await upgraded.http(path, { method: 'POST' });
      throw new Error('another one still does');
    });
    refusal = await refusalOf(upgraded);
  }
  assert(refusal.includes(old.name), `the refusal does not name ${old.name}: ${refusal}`);
  log(`a new command is refused: ${refusal.trim()}`);
}

/** Sets the block `agentless` on upgraded servers. Requests that write nothing leave the way back open. */
async function tryBlock(run) {
  for (const server of run.cluster.servers) await replace(server, ownCheckout, run, AGENTLESS);
  for (const server of run.cluster.servers) await askWithoutWriting(server);
  log('the servers have the block agentless, and no such instance');
}

/** Upgrades the servers of dc1 and sets the block in one step, and registers the first instance. */
async function upgradeToBlock(run) {
  const { servers, clients, farServers } = run.cluster;
  for (const server of servers) {
    if (server === servers.at(-1)) await isRefusedBy(servers, refusalOfInstance);
    await replace(server, ownCheckout, run, AGENTLESS);
    log(`${server.name} is of this checkout, with the block agentless`);
  }
  await registerFirstInstance(servers, [...clients, ...farServers]);
  log(`an instance without an agent is registered, and the agents of ${values.from} find it`);
}

/** Looks for acknowledged writes that a server lacks. */
async function findLostWrites({ servers, writers, prefix = 'steady/' }) {
  const keys = [...writers.acknowledged.keys()];
  const lost = new Set();
  for (const server of servers) {
    // Count every write as missing until the server has answered.
    let missing = keys;
    await eventually(`${server.name} has everything`, async () => {
      const entries = await server.get(`/v1/kv/${prefix}?recurse&stale`);
      const held = new Map(entries.map(({ Key, Value }) => [Key, atob(Value)]));
      missing = keys.filter((key) => held.get(key) !== writers.acknowledged.get(key));
      assert.deepEqual(missing, []);
    }).catch((error) => log(error.message));
    for (const key of missing) lost.add(key);
  }
  return [...lost];
}

/** Looks for keys from before the upgrade that a server lacks. */
async function findLostKeys({ servers }) {
  const lost = [];
  for (const server of servers) {
    const { length } = await server.get('/v1/kv/first/?recurse&stale');
    if (length !== 100) lost.push(`${100 - length} keys of before on ${server.name}`);
  }
  return lost;
}

/** Prints the writes that failed since the last call, so that each stands below its restart. */
function logFailedWrites(loads) {
  for (const { name, writers } of loads) {
    for (const [error, count] of writers.errors) log(`  ${count} ${name} failed: ${error}`);
    writers.errors.clear();
  }
}

async function upgrade(directory, release) {
  const cluster = new UpgradeCluster(directory);
  const flaws = [];
  await cluster.start(release);
  await cluster.fill();
  await cluster.becomesWhole('before');
  log(`${cluster.agents.length} agents of ${values.from} run, with services, checks and an area`);
  const { servers, farServers, clients } = cluster;
  const loads = [
    { name: 'writes', servers, writers: new SteadyWriters(clients, 'dc1') },
    {
      name: 'writes across the area',
      servers: farServers,
      writers: new SteadyWriters(clients, 'dc2'),
    },
  ];
  if (logFormatOf(release) >= 2) {
    await cluster.federate();
    const prefix = 'global/steady/';
    loads.push({
      name: 'global writes through the secondary',
      servers: [...servers, ...farServers],
      prefix,
      writers: new SteadyWriters(clients, 'dc2', prefix),
    });
  }
  await cluster.listsServices();
  const watch = new CatalogWatch(cluster.agents, cluster.serviceIds);
  const run = { cluster, loads };
  const precedesBlock = logFormatOf(release) === FORMAT_BEFORE_BLOCK;
  try {
    for (const [to, checkout] of Object.entries({
      'this checkout': ownCheckout,
      [values.from]: release,
    })) {
      for (const agent of cluster.agents) {
        await replace(agent, checkout, run);
        log(`${agent.name} is of ${to}`);
        logFailedWrites(loads);
        const isOneLeft = agent === cluster.servers[1] && checkout === ownCheckout;
        if (isOneLeft) await isNewRefused(run);
      }
      if (precedesBlock && checkout === ownCheckout) await tryBlock(run);
    }
    if (precedesBlock) await upgradeToBlock(run);
  } catch (error) {
    flaws.push(error.message);
  }
  await Promise.all([...loads.map(({ writers }) => writers.stop()), watch.stop()]);
  const lost = [...(await findLostKeys(cluster))];
  for (const load of loads) lost.push(...(await findLostWrites(load)));
  flaws.push(...lost.map((key) => `lost: ${key}`), ...watch.misses);
  for (const agent of cluster.agents.filter(({ hasFailed }) => hasFailed)) {
    flaws.push(`${agent.name} ended by itself:\n${await agent.logTail()}`);
  }
  for (const { name, writers } of loads) {
    const { acknowledged, pauseMsMax } = writers;
    log(
      `${acknowledged.size} ${name} were acknowledged; the longest pause was ${(pauseMsMax / 1000).toFixed(1)} s`,
    );
  }
  logFailedWrites(loads);
  log(`${watch.lookCount} looks at ${Object.values(cluster.serviceIds).flat().length} services`);
  await Promise.all(cluster.agents.map((agent) => agent.stop('SIGKILL')));
  return flaws;
}

if (!existsSync(join(ownCheckout, 'packages/agent/dist'))) {
  console.error('Not built yet: run "npm run build" first');
  process.exit(1);
}
const release = await builtRelease(values.from, log).catch((error) => {
  console.error(error.message);
  process.exit(1);
});
setTimeout(() => {
  console.error('DOES NOT HOLD: the test did not end in its time');
  process.exit(1);
}, TIME_MS_MAX).unref();
const directory = await mkdtemp(join(tmpdir(), 'konsul-upgrade-'));
const flaws = await upgrade(directory, release).catch((error) => [error.message]);
for (const flaw of flaws.slice(0, 20)) console.log(`DOES NOT HOLD: ${flaw}`);
if (flaws.length === 0) {
  log('nothing was lost, no service left the catalogue, no agent ended by itself');
  await rm(directory, { recursive: true });
} else console.log(`${flaws.length} flaws; logs are in ${directory}`);
process.exit(flaws.length === 0 ? 0 : 1);
