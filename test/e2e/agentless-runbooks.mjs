// The runbooks for a datacenter whose services have no local agent: servers are replaced, a backup is
// restored on the running servers, and then on new ones.
//   npm run e2e -- agentless-runbooks
// Ends with 1 when an instance or a lock fares otherwise than the runbooks say.
import assert from 'node:assert/strict';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { eventually } from '../support/processes/agent-process.mjs';
import { konsul } from '../support/processes/closed-datacenter.mjs';
import { Fleet, PAST_EXPIRY_MS } from './agentless/fleet.mjs';
import { lead, log, runTest, serversOf, takeLock, untilHealthy } from './agentless/servers.mjs';

/** The leader reports heartbeats that have been unknown for 30 s. The rest is a margin. */
const UNKNOWN_MS = 40_000;

/** Runs a command at the first server. */
function run({ servers }, ...words) {
  return konsul(words, { env: { ...process.env, CONSUL_HTTP_ADDR: servers[0].address } });
}

/** The output of `konsul explain`, which exits with 1 when it finds a fault. */
function explain(fleet) {
  return run(fleet, 'explain').catch(({ stdout }) => stdout);
}

function untilServed(fleet, numbers, limitMs) {
  const ids = numbers.map((number) => `web-${number}`);
  const check = async () => assert.deepEqual(await fleet.served(), ids);
  return eventually(`exactly ${ids} are served`, check, limitMs);
}

async function startServers(directory, numbers) {
  const servers = serversOf(directory, numbers);
  await Promise.all(servers.map((server) => server.start()));
  await untilHealthy(servers);
  return servers;
}

function untilEnded(lock, reader) {
  return eventually('the lock ends', async () => assert(!(await lock.isHeld(reader))));
}

/** The leader is lost, and a server with another name replaces it. */
async function replaceByNewName(fleet, directory) {
  const [first, second, lost] = fleet.servers;
  const lock = await takeLock(lost, 'new-name');
  await lead(lost);
  await lost.stop('SIGKILL');
  const [, , added] = serversOf(directory, [1, 2, 4]);
  await added.start();
  fleet.servers = [first, second, added];
  await untilHealthy(fleet.servers);
  await delay(PAST_EXPIRY_MS);
  assert(await lock.isHeld(first), 'the replacement has ended the lock');
  assert.match(await run(fleet, 'members'), new RegExp(`${lost.name} .* failed`));
  assert.equal((await first.get(`/v1/session/node/${lost.name}`)).length, 1);
  await run(fleet, 'force-leave', lost.name);
  await untilEnded(lock, first);
  log('a replaced server stays as failed with its session, which `force-leave` ends');
}

async function replaceByOwnName({ servers }) {
  const [first, emptied] = servers;
  const lock = await takeLock(emptied, 'own-name');
  await emptied.stop('SIGKILL');
  await rm(emptied.dataDirectory, { recursive: true });
  await emptied.start();
  await untilHealthy(servers);
  await untilEnded(lock, first);
  log('a server that returns with an empty data directory ends its sessions');
}

async function replaceServers(fleet, directory) {
  const [first] = fleet.servers;
  const lock = await takeLock(first, 'kept');
  const count = await fleet.staysServed(async () => {
    await replaceByNewName(fleet, directory);
    await replaceByOwnName(fleet);
  });
  assert(await lock.isHeld(first), "another server's lock has ended");
  log(`every instance was served at all ${count} polls, and another server's lock is held`);
}

/** After the backup, `web-4` has left and `web-5` has come. */
async function restoreInPlace(fleet, backup) {
  await run(fleet, 'backup', 'restore', '-yes', backup);
  await untilServed(fleet, [1, 2, 3, 4, 5], PAST_EXPIRY_MS);
  await fleet.staysServed(() => untilServed(fleet, [1, 2, 3, 5], PAST_EXPIRY_MS));
  log('a restore keeps the newer instance, and serves the one that has left until it expires');
}

async function restoreOnNewServers(fleet, backup, directory) {
  await Promise.all(fleet.servers.map((server) => server.stop('SIGKILL')));
  fleet.servers = await startServers(directory, [21, 22, 23]);
  await fleet.register(6);
  await run(fleet, 'backup', 'restore', '-yes', backup);
  await delay(PAST_EXPIRY_MS);
  assert.deepEqual(await fleet.served(), ['web-1', 'web-2', 'web-3', 'web-6']);
  log('new servers serve the instances of the backup, and one that has registered with them');

  await delay(UNKNOWN_MS - PAST_EXPIRY_MS);
  assert.match(await explain(fleet), /instance-unknown.*"service:web-5"/s);
  log('`konsul explain` names the instance that is newer than the backup');
  await fleet.register(5);
  await untilServed(fleet, [1, 2, 3, 5, 6], PAST_EXPIRY_MS);
  log('it is served once it registers again');
}

await runTest('agentless-runbooks', async (directory) => {
  const fleet = new Fleet(await startServers(directory, [1, 2, 3]));
  await eventually('the leader knows all servers', () => fleet.register(1, 2, 3, 4));
  await replaceServers(fleet, directory);
  const backup = join(directory, 'dc1.tgz');
  await run(fleet, 'backup', 'create', '-file', backup);
  await fleet.deregister(4);
  await fleet.register(5);
  await restoreInPlace(fleet, backup);
  await restoreOnNewServers(fleet, backup, directory);
});
