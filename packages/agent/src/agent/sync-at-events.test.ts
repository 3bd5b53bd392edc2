import { EventEmitter } from 'node:events';
import { seededRng, silentLogger } from '@konsul/runtime';
import type { Serf } from '@konsul/serf';
import { expect, test } from 'vitest';
import { LocalRig, localConfig } from '../../test/local/local-rig.js';
import { serverMember } from '../../test/support/pool-members.js';
import { sendCoordinates } from './agent-wiring.js';
import { syncAtEvents } from './sync-at-events.js';

/** An agent among 100,000 that is in sync, and knows the servers s1 and s2. */
async function idleAgent() {
  const rig = new LocalRig();
  const local = await rig.start({ clusterSize: () => 100_000 });
  const lan = Object.assign(new EventEmitter(), {
    members: () => [serverMember('s1'), serverMember('s2')],
    localMember: () => ({ name: 'n1' }),
  });
  syncAtEvents(lan as unknown as Serf, local);
  const tell = (type: string, name: string) => lan.emit(type, [serverMember(name)]);
  const comparesWithin = async (durationMs: number) => {
    const readCount = rig.requester.reads.length;
    await rig.pass(durationMs);
    return rig.requester.reads.length > readCount;
  };
  return { rig, local, tell, comparesWithin };
}

test('a server that appears beside a living one causes no early comparison', async () => {
  const { tell, comparesWithin } = await idleAgent();
  tell('member-failed', 's1');
  tell('member-join', 's1');
  expect(await comparesWithin(33_000)).toBe(false);
});

test('the first server after the loss of all causes a comparison within 33 s', async () => {
  const { tell, comparesWithin } = await idleAgent();
  tell('member-failed', 's1');
  tell('member-leave', 's2');
  tell('member-join', 's3');
  expect(await comparesWithin(33_000)).toBe(true);
});

test('a failing update of the coordinate causes a comparison within 33 s', async () => {
  const { rig, local, comparesWithin } = await idleAgent();
  const context = {
    config: localConfig,
    clock: rig.clock,
    rng: seededRng(1),
    logger: silentLogger,
  };
  const member = { lan: { coordinate: () => ({}) }, datacenterSize: 1 };
  const requester = { write: () => Promise.reject(new Error('the link is lost')) };
  const stop = sendCoordinates(context as never, { member, requester, local } as never);
  expect(await comparesWithin(30_000 + 33_000)).toBe(true);
  stop();
});
