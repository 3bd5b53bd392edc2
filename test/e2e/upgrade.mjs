// Upgrades two datacenters of the last release to this checkout, agent by agent, and downgrades
// them again:
//   npm run e2e -- upgrade [--from COMMIT]
// Ends with 1 when a check fails.
import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { eventually, ownCheckout } from '../support/processes/agent-process.mjs';
import { builtRelease, LAST_RELEASE } from '../support/processes/build-release.mjs';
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
async function replace(agent, checkout, { cluster, loads }) {
  await agent.stop();
  for (const { name, writers } of loads) {
    const wanted = writers.acknowledged.size + WRITES_WITHOUT_IT;
    await eventually(`${name} go on`, () => assert(writers.acknowledged.size >= wanted));
  }
  await agent.start(checkout);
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
  await cluster.federate();
  const { servers, farServers, clients } = cluster;
  const prefix = 'global/steady/';
  const loads = [
    { name: 'writes', servers, writers: new SteadyWriters(clients, 'dc1') },
    {
      name: 'writes across the area',
      servers: farServers,
      writers: new SteadyWriters(clients, 'dc2'),
    },
    {
      name: 'global writes through the secondary',
      servers: [...servers, ...farServers],
      prefix,
      writers: new SteadyWriters(clients, 'dc2', prefix),
    },
  ];
  await cluster.listsServices();
  const watch = new CatalogWatch(cluster.agents, cluster.serviceIds);
  const run = { cluster, loads };
  try {
    for (const [to, checkout] of Object.entries({
      'this checkout': ownCheckout,
      [values.from]: release,
    })) {
      for (const agent of cluster.agents) {
        await replace(agent, checkout, run);
        log(`${agent.name} is of ${to}`);
        logFailedWrites(loads);
      }
    }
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
