// Services without a local agent, and Vault, call three secured servers through the guide's HAProxy,
// in its HTTP and TCP modes at once. A follower is cut off from the other servers, but not from the
// balancer, and rejoins. Then all servers restart one by one. No living instance may be unserved,
// and each Vault must keep its active node.
//   npm run e2e -- balancer-outages
import assert from 'node:assert/strict';
import { setTimeout as delay } from 'node:timers/promises';
import { eventually } from '../support/processes/agent-process.mjs';
import { drop, dropNothing, openLoopback } from '../support/processes/firewall.mjs';
import { Applications } from './agentless/applications.mjs';
import { BALANCER, findHaproxy, PORTS } from './agentless/balanced-servers.mjs';
import { GuideBalancers } from './agentless/guide-balancers.mjs';
import { GuideServers } from './agentless/guide-servers.mjs';
import { Observer } from './agentless/observer.mjs';
import { VaultPair } from './agentless/vault-pair.mjs';
import { programTest, step } from './peers/peer-test.mjs';

/** The TTL is the default of `@konsul/client`. */
const PLAN = { fates: ['stays'], copyCount: 3, ttlMs: 10_000 };
/** Outlasts Vault's session, which ends 30 s after its last renewal, and so every TTL check. */
const EXPIRY_MS = 35_000;

async function run(test, haproxy) {
  openLoopback();
  const servers = new GuideServers(test.directory);
  const balancers = new GuideBalancers(test.directory);
  await step('three secured servers start', () => servers.start());
  const [follower, ...others] = servers.all;
  const applications = new Applications(test.directory, servers.access, PLAN);
  const observer = new Observer(servers, applications.instances);
  const pairs = Object.keys(PORTS).map((mode, at) => new VaultPair(servers, mode, 100 + 2 * at));

  // The worst case: the server that is cut off has all connections, and has created all sessions.
  await step(`HAProxy starts, and reaches only ${follower.name}`, async () => {
    for (const { host } of others) drop(BALANCER, host);
    await balancers.start(haproxy);
    for (const { name } of others) await balancers.until(name, 'DOWN');
  });
  await step('an active and a standby Vault start in each mode', async () => {
    const token = await servers.tokenForVault();
    await Promise.all(pairs.map((pair) => pair.start(test, token)));
    for (const { sessionNode } of pairs) assert.equal(sessionNode, follower.name);
  });
  await step(`${applications.instances.length} instances register`, async () => {
    await applications.start();
    await observer.follow();
    await eventually('all are served everywhere', async () => {
      for (const { served } of await observer.look()) {
        assert.equal(served.length, applications.instances.length);
      }
    });
  });
  await step('HAProxy reaches all servers', async () => {
    dropNothing();
    for (const { name } of servers.all) await balancers.until(name, 'UP');
    await servers.makeFollower(follower);
  });

  observer.start();
  for (const pair of pairs) pair.watch();
  // A new leader has restarted all timers, which would give the instances more time than they have.
  await delay(PLAN.ttlMs);
  await step(`${follower.name} is cut off, and HAProxy takes it out`, async () => {
    servers.cutOff(follower);
    await balancers.until(follower.name, 'DOWN');
  });
  await delay(EXPIRY_MS);
  await step(`${follower.name} rejoins`, async () => {
    dropNothing();
    await balancers.until(follower.name, 'UP');
    await servers.untilHealthy();
  });
  for (const server of servers.all) {
    await step(`${server.name} restarts`, () => servers.restart(server));
  }
  await delay(EXPIRY_MS);

  const figures = (await Promise.all([observer, ...pairs].map((one) => one.stop()))).flat();
  for (const { mode, summary } of figures) console.log(`${mode} mode: ${summary}`);
  await Promise.all([applications.kill(), balancers.stop(), servers.stop()]);
  assert.deepEqual(
    figures.flatMap(({ faults }) => faults),
    [],
  );
}

const haproxy = findHaproxy();
if (haproxy !== undefined) {
  await programTest('balancer-outages', 'vault', (test) => run(test, haproxy));
  // The process that holds the balancer's network ends only with this one.
  process.exit();
}
