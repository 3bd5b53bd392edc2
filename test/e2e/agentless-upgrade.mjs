// Servers of release 0.9 and of this checkout run dc1, with either as the leader, while the heartbeats of
// its services without a local agent stop and return. A prepared query fails over to dc2. Then all
// servers are upgraded, and go back to 0.9 as docs/guides/upgrade.md says.
//   npm run e2e -- agentless-upgrade
// Ends with 1 when a living instance is unserved, or a query goes to the wrong datacenter.
import assert from 'node:assert/strict';
import { setTimeout as delay } from 'node:timers/promises';
import { eventually, ownCheckout } from '../support/processes/agent-process.mjs';
import { builtRelease } from '../support/processes/build-release.mjs';
import { CALLERS, Fleet, PAST_EXPIRY_MS, TTL_MS } from './agentless/fleet.mjs';
import { lead, log, runTest, serversOf, takeLock, untilHealthy } from './agentless/servers.mjs';

/** The last release that does not know the note of a held expiry. */
const RELEASE_0_9 = '9093f7baa';
const NOTE = '[expiry held: no heartbeat reaches the servers]';
const NUMBERS = [1, 2, 3, 4];
const NEW_SETTINGS = { list_all: true, trusted_proxies: ['10.9.0.0/24'] };
const QUERY = { Name: 'near', Service: { Service: 'web', Failover: { Datacenters: ['dc2'] } } };

const release = await builtRelease(RELEASE_0_9, log);

async function noteCount(server) {
  const checks = await server.get('/v1/health/checks/web');
  return checks.filter(({ Output }) => Output.startsWith(NOTE)).length;
}

/** The datacenter to which each server sends the query. With `?stale`, the server decides by itself. */
function targetsOf(servers, options = '') {
  const targetOf = async (server) => {
    const { Datacenter, Nodes } = await server.get(`/v1/query/near/execute${options}`);
    assert.notEqual(Nodes.length, 0, `${server.name} finds no instance`);
    return Datacenter;
  };
  return Promise.all(servers.map(targetOf));
}

/** Waits until the leader sends the query to `byLeader`, and each server by itself to its `stale`. */
function untilTargets({ servers }, byLeader, stale = servers.map(() => byLeader)) {
  const check = async () => {
    assert.deepEqual(new Set(await targetsOf(servers)), new Set([byLeader]));
    assert.deepEqual(await targetsOf(servers, '?stale'), stale);
  };
  return eventually(`queries go to ${byLeader}, and stale ones to ${stale}`, check, TTL_MS);
}

/** Stops all heartbeats until each instance has its note. The timers of a busy leader run late. */
async function holdUntilNoted(fleet) {
  fleet.isSilent = true;
  const check = async () => assert.equal(await noteCount(fleet.servers[0]), NUMBERS.length);
  await eventually('each instance has a note', check, 2 * PAST_EXPIRY_MS);
}

/** Lets heartbeats pass again, until every instance has sent some. @returns the count of notes. */
async function endHold(fleet) {
  fleet.isSilent = false;
  await delay(TTL_MS);
  return await noteCount(fleet.servers[0]);
}

async function restart({ servers }, server, checkout, settings = {}) {
  await server.stop();
  await server.start(checkout, { agentless: { ...CALLERS, ...settings } });
  await untilHealthy(servers);
}

/** Starts dc1 on 0.9, and dc2 on this checkout with one instance. */
async function start(directory) {
  const servers = serversOf(directory, [1, 2, 3], {
    // A gradual failback would send some queries to dc2 after the last note has gone.
    failover_return_time: '0s',
  });
  const retry_join_wan = servers.map(({ host }) => host);
  const [far] = serversOf(directory, [11], { datacenter: 'dc2', retry_join_wan });
  await Promise.all(servers.map((server) => server.start(release)));
  await far.start();
  await Promise.all([servers, [far]].map(untilHealthy));
  await new Fleet([far]).register(100);
  const fleet = new Fleet(servers);
  await eventually('the leader knows all servers', () => fleet.register(...NUMBERS));
  await servers[0].post('/v1/query', QUERY);
  for (const server of servers) {
    await eventually('dc2 is reached', () => server.get('/v1/health/service/web?dc=dc2'));
  }
  return fleet;
}

/** Leaves only the second server upgraded, and stale notes under the first as the leader. */
async function mixReleases(fleet) {
  const [older, newer] = fleet.servers;
  await lead(older);
  await restart(fleet, newer, ownCheckout);
  await lead(older);
  fleet.isSilent = true;
  await delay(PAST_EXPIRY_MS);
  assert.equal(await noteCount(older), 0);
  await untilTargets(fleet, 'dc1');
  assert.equal(await endHold(fleet), 0);
  log('a leader of 0.9 holds expiry without notes, and queries stay in dc1');

  await lead(newer);
  await holdUntilNoted(fleet);
  await untilTargets(fleet, 'dc2', ['dc1', 'dc2', 'dc1']);
  assert.equal(await endHold(fleet), 0);
  await untilTargets(fleet, 'dc1');
  log('a newer leader sends queries to dc2 during the hold, and to dc1 after it');

  await holdUntilNoted(fleet);
  await lead(older);
  assert.equal(await endHold(fleet), NUMBERS.length);
  await untilTargets(fleet, 'dc1', ['dc1', 'dc2', 'dc1']);
  log('a leader of 0.9 leaves the notes, which divert stale queries at the newer server');
}

/** Upgrades the leader last. The TTL counts from its handover, which is before its own upgrade. */
async function finishUpgrade(fleet) {
  const [leader, newer, last] = fleet.servers;
  await restart(fleet, last, ownCheckout);
  assert.equal(await noteCount(leader), NUMBERS.length, 'the stale notes have gone too early');
  const startedMs = performance.now();
  await lead(newer);
  await untilTargets(fleet, 'dc1');
  const divertedMs = Math.round(performance.now() - startedMs);
  assert(divertedMs <= TTL_MS, `stale notes diverted queries for ${divertedMs} ms`);
  await restart(fleet, leader, ownCheckout);
  assert.equal(await noteCount(leader), 0);
  await untilTargets(fleet, 'dc1');
  log(`all are upgraded; stale notes diverted queries for ${divertedMs} ms after the handover`);
}

/** Goes back during a hold. The guide advises against that, since the notes then stay. */
async function goBack(fleet) {
  const [first, leader, last] = fleet.servers;
  await last.stop();
  for (const [key, value] of Object.entries(NEW_SETTINGS)) {
    const agentless = { ...CALLERS, [key]: value };
    await assert.rejects(
      last.start(release, { agentless }),
      new RegExp(`ended at once[\\s\\S]*${key}`),
    );
  }
  await restart(fleet, last, ownCheckout, NEW_SETTINGS);
  await lead(leader);
  const lock = await takeLock(last, 'lock');
  await holdUntilNoted(fleet);
  for (const server of [first, last]) await restart(fleet, server, release);
  await lead(first);
  await restart(fleet, leader, release);
  assert.equal(await endHold(fleet), NUMBERS.length);
  await untilTargets(fleet, 'dc1');
  assert(await lock.isHeld(first), 'the lock has ended');
  log('all are back on 0.9 with their instances and a lock; the notes stay, and divert nothing');
}

/** A leader of 0.9 writes a check's output only with a new status. */
async function removeNotes({ servers: [server] }) {
  for (const number of NUMBERS) {
    for (const verb of ['warn', 'pass']) {
      await server.put(`/v1/agent/check/${verb}/service:web-${number}`);
    }
  }
  assert.equal(await noteCount(server), 0);
  log('on 0.9, a change of the status removes a note');
}

await runTest('agentless-upgrade', async (directory) => {
  const fleet = await start(directory);
  const count = await fleet.staysServed(async () => {
    await mixReleases(fleet);
    await finishUpgrade(fleet);
    await goBack(fleet);
  });
  log(`every living instance was served at all ${count} polls`);
  await removeNotes(fleet);
});
