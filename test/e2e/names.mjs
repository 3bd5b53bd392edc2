// Two mistakes that must not stop production, with TLS: a staging with the same datacenter names joins
// it, and a cut-off site restores the primary's backup:
//   npm run e2e -- names
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { eventually } from '../support/processes/agent-process.mjs';
import { ip } from '../support/processes/separate-network.mjs';
import { playInOwnNetwork } from './production/own-fleet.mjs';

/** Longer than any check of a new cluster. */
const WATCH_MS = 25_000;

/** Runs `work` while the primary and a secondary write global data and call each other. */
async function whileWriting(primary, secondary, work) {
  let isDone = false;
  let count = 0;
  const writing = async () => {
    for (; !isDone; count += 1) {
      await Promise.all([
        primary.server.ok('PUT kv/global/a', 'x'),
        secondary.server.ok('PUT kv/global/b', 'x'),
        primary.server.ok(`PUT kv/c?dc=${secondary.name}`, 'x'),
        sleep(250),
      ]);
    }
  };
  const working = work().finally(() => {
    isDone = true;
  });
  await Promise.all([writing(), working]);
  return `${3 * count} writes of production, none failed`;
}

async function joinFromStaging(fleet) {
  const open = { acl: { enabled: false }, retry_interval_wan: '1s' };
  const hostsAt = (at) => [1, 2].map((number) => `127.0.${200 + number}.${at}`);
  const serverConfig = { ...open, retry_join_wan: hostsAt(1) };
  const production = [1, 2].map((number) => fleet.datacenter(number, { serverConfig }));
  const own = { ...open, bootstrap_expect: 1, retry_join: [], retry_join_wan: hostsAt(21) };
  const staging = production.map((one) => fleet.callerAt(one.newAgent('server', 21, own)));
  const servers = production.map(({ server }) => server);
  for (const pair of [staging, servers]) {
    await Promise.all(pair.map(({ agent }) => agent.start()));
    await eventually('two datacenters federate', async () => {
      assert.equal((await pair[1].get('operator/federation')).Primary, 'dc1');
      await pair[1].ok('PUT kv/global/a', 'x');
    });
  }
  const listed = () =>
    Promise.all([...staging, ...servers].map((at) => at.get('operator/clusters')));
  const before = await listed();
  const result = await whileWriting(...production, async () => {
    for (const at of staging) assert.notEqual((await at.run('join -wan', ...hostsAt(1))).code, 0);
    // As after a deployment with production's addresses in `retry_join_wan`.
    const mistaken = { ...own, retry_join_wan: [...hostsAt(21), ...hostsAt(1)] };
    for (const [at, { agent }] of staging.entries()) {
      await agent.stop('SIGTERM');
      await production[at].newAgent('server', 21, mistaken).start();
    }
    await sleep(WATCH_MS);
  });
  await eventually('staging works', () => staging[1].ok('PUT kv/global/a', 'x'));
  await eventually('no record is left', async () => assert.deepEqual(await listed(), before));
  console.log(`a staging has joined, and left no record: ${result}`);
}

/** @returns a function that heals the cut. */
function cut(some, others) {
  const pairs = some.flatMap((one) =>
    others.flatMap((other) => [
      [one, other],
      [other, one],
    ]),
  );
  const change = (verb) => {
    for (const [from, to] of pairs) ip(`rule ${verb} pref 1 from ${from} to ${to} unreachable`);
  };
  change('add');
  return () => change('delete');
}

async function drillAtCutOffSite(fleet) {
  const primary = 'dc3';
  const [hub, secondary, site] = [3, 4, 5].map((number) => fleet.datacenter(number, { primary }));
  await Promise.all([hub, secondary, site].map((datacenter) => datacenter.startServers()));
  await eventually('the hub has tokens', () => hub.server.get('acl/token/self'));
  for (const spoke of [secondary, site]) {
    await spoke.linkWith(hub);
    await eventually('a spoke writes global data', () => spoke.server.ok('PUT kv/global/a', 'x'));
  }
  await hub.server.konsul('snapshot save hub.snap');
  const statusesAt = async ({ server }) =>
    (await server.get('operator/clusters'))
      .filter(({ Datacenter }) => Datacenter === primary)
      .map(({ Status }) => Status);

  const result = await whileWriting(hub, secondary, async () => {
    const copy = fleet.callerAt(
      hub.newAgent('server', 21, { bootstrap_expect: 1, retry_join: [] }),
    );
    const heal = cut([site.hostOf(1), copy.agent.host], [hub.hostOf(1), secondary.hostOf(1)]);
    await copy.agent.start();
    await eventually('the backup is restored', () =>
      copy.konsul('snapshot restore -recover hub.snap'),
    );
    await eventually('the site admits the copy', async () => {
      await copy.run(`operator area join -peer-datacenter=${site.name} ${site.hostOf(1)}`);
      assert.deepEqual(await statusesAt(site), ['replaced', 'admitted']);
    });
    await copy.agent.stop('SIGKILL');
    heal();
    await eventually('the site has met the hub again', async () => {
      assert.notEqual((await statusesAt(site))[0], 'replaced');
    });
    await sleep(WATCH_MS);
    await eventually('the site writes global data', () => site.server.ok('PUT kv/global/d', 'x'));
  });
  assert.equal((await statusesAt(site))[0], 'admitted');
  console.log(`a drill at a cut-off site: ${result}`);
}

await playInOwnNetwork('names', { rounds: 1 }, async (fleet) => {
  // The rules of a cut must come before the one that delivers to loopback.
  ip('rule add pref 2 lookup local');
  ip('rule delete pref 0');
  await fleet.secure();
  for (const play of [joinFromStaging, drillAtCutOffSite]) {
    await play(fleet);
    await fleet.stop();
    fleet.reconnect();
  }
});
