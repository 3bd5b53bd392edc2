// Restores a backup twice beside its running original, with TLS and access control. Both copies must
// stay out during the original's outage:
//   npm run e2e -- duplicate
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { eventually } from '../support/processes/agent-process.mjs';
import { playInOwnNetwork } from './production/own-fleet.mjs';

/** Gossip declares the original failed within this time, and the copies repeat their joins. */
const OUTAGE_MS = 60_000;

async function startFederation(fleet) {
  await fleet.secure(['dc1', 'dc2']);
  const [dc1, dc2] = [1, 2].map((number) => fleet.datacenter(number));
  await Promise.all([dc1.startServers(), dc2.startServers()]);
  await eventually('dc1 has tokens', () => dc1.server.get('acl/token/self'));
  await dc2.linkWith(dc1);
  await eventually('dc2 writes global data', () => dc2.server.ok('PUT kv/global/owner', 'real'));
  await dc2.server.konsul('snapshot save dc2.snap');
}

async function restoreCopy(fleet, at) {
  const agent = fleet.dc2.newAgent('server', at, { bootstrap_expect: 1, retry_join: [] });
  await agent.start();
  const caller = fleet.callerAt(agent);
  await eventually('the backup is restored', () =>
    caller.konsul('snapshot restore -recover dc2.snap'),
  );
  await eventually('dc1 has found the duplicate', async () =>
    assert.equal((await clusterOf(fleet, caller)).Status, 'duplicate'),
  );
  return caller;
}

async function clusterOf({ dc1 }, { agent }) {
  const all = await dc1.server.get('operator/clusters');
  return all.find(({ Addresses }) => Addresses.includes(`${agent.host}:8300`));
}

async function expectRefused(caller, line) {
  assert.notEqual((await caller.ask(line, 'copy')).status, 200, `${line} at ${caller.agent.name}`);
}

async function expectHolder({ dc1 }, holder, others) {
  const { name } = holder.agent;
  await eventually(`${name} is called`, () => dc1.server.ok(`PUT kv/to/${name}?dc=dc2`, 'x'));
  await eventually(`${name} writes`, () => holder.ok('PUT kv/global/holder', name));
  assert.equal(await holder.statusOf(`kv/to/${name}`), 200);
  for (const other of others) assert.equal(await other.statusOf(`kv/to/${name}`), 404);
  await Promise.all(others.map((other) => expectRefused(other, 'PUT kv/global/owner')));
  assert.equal(await dc1.server.get('kv/global/owner?raw'), 'real');
}

await playInOwnNetwork('duplicate', { rounds: 1 }, async (fleet) => {
  await startFederation(fleet);
  const { dc1, dc2 } = fleet;
  const copies = await Promise.all([restoreCopy(fleet, 21), restoreCopy(fleet, 22)]);
  const [copy, admitted] = copies;

  await dc2.killServers();
  const endMs = Date.now() + OUTAGE_MS;
  // After this restart, only the disk of dc1 knows the original.
  await dc1.killServers();
  await dc1.startServers();
  while (Date.now() < endMs) {
    await Promise.all([
      ...copies.map((one) => expectRefused(one, 'PUT kv/global/owner')),
      ...copies.map((one) => expectRefused(one, 'PUT kv/from-copy?dc=dc1')),
      expectRefused(dc1.server, 'PUT kv/to-copy?dc=dc2'),
      sleep(2000),
    ]);
  }
  await dc2.startServers();
  await expectHolder(fleet, dc2.server, copies);
  for (const caller of [dc1.server, dc2.server, copy]) {
    // A leader that was just elected has not collected the conditions yet.
    await eventually(`${caller.agent.name} names both clusters`, async () => {
      const { stdout } = await caller.run('explain dc2');
      for (const { agent } of [dc2.server, copy])
        assert.ok(stdout.includes(`${agent.host}:8300`), stdout);
      if (caller !== dc2.server) console.log(stdout);
    });
  }

  const { ID } = await clusterOf(fleet, admitted);
  console.log(await dc1.server.konsul(`datacenter admit -yes dc2 ${ID}`));
  await expectHolder(fleet, admitted, [dc2.server, copy]);
  console.log('both copies stayed out until one was admitted');
});
