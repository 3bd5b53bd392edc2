import { expect, test } from 'vitest';
import { GOOD, InstanceLeader, instanceAt } from '../../../../test/support/instance-leader.js';
import type { CheckRegistration } from '../../../config/definitions.js';
import { hasHeldNote } from '../catalog/held-expiry.js';

const TTL = { ttlMs: 10_000 };
/** Just after the time at which the checks would expire. */
const HELD_MS = 21_500;

function fleetOf(count: number, ...checks: readonly CheckRegistration[]): InstanceLeader {
  const leader = new InstanceLeader();
  for (let at = 0; at < count; at += 1) leader.register(instanceAt(at, ...checks));
  return leader;
}

function outputOf(leader: InstanceLeader, at: number): string {
  return leader.rowOf(at)?.checks[0]?.output ?? '';
}

function notedCount(leader: InstanceLeader, count: number): number {
  return Array.from({ length: count }, (_, at) => outputOf(leader, at)).filter(hasHeldNote).length;
}

test('a check gets the note when it would have expired, and keeps its status until the hold ends', () => {
  const leader = fleetOf(3, TTL);
  leader.run(20_900);
  expect(notedCount(leader, 3)).toBe(0);
  leader.run(600);
  expect([notedCount(leader, 3), leader.shown(0), leader.writes.length]).toEqual([3, 'passing', 1]);
  leader.run(300_000);
  expect([outputOf(leader, 0), leader.shown(0)]).toEqual(['TTL expired', 'critical']);
});

test('a heartbeat or a registration removes the note, and an election does not', () => {
  const leader = fleetOf(4, TTL);
  leader.run(HELD_MS);
  leader.elect();
  leader.run(2000);
  expect(notedCount(leader, 4)).toBe(4);
  leader.send('heartbeat', 0);
  leader.step({ type: 'renewal', of: leader.rowOf(1)! });
  leader.register(leader.rowOf(2)!);
  leader.run(1500);
  expect([0, 1, 2, 3].map((at) => hasHeldNote(outputOf(leader, at)))).toEqual([
    false,
    false,
    false,
    true,
  ]);
});

test('a heartbeat that crosses the write of its note leaves none', () => {
  const leader = fleetOf(3, TTL);
  leader.lagMs = () => 1000;
  leader.run(HELD_MS);
  leader.send('heartbeat', 0);
  leader.run(4000);
  expect([outputOf(leader, 0), notedCount(leader, 3)]).toEqual(['', 2]);
});

test('an instance with a probe gets no note', () => {
  const leader = fleetOf(3, TTL, { tcp: 'localhost:80', intervalMs: 10_000 });
  leader.run(60_000);
  expect([leader.core.isHolding, leader.writes]).toEqual([true, []]);
});

test.each([
  [4096, TTL],
  [100, { ...TTL, outputBytesMax: 100 }],
])('an output with the note keeps its bound of %i bytes', (bytesMax, check) => {
  const leader = fleetOf(3, check);
  leader.send('heartbeat', 0, { ...GOOD, output: 'x'.repeat(bytesMax) });
  leader.run(HELD_MS);
  expect([hasHeldNote(outputOf(leader, 0)), outputOf(leader, 0).length]).toEqual([true, bytesMax]);
});

test('the notes of a fleet share log entries, and no heartbeat waits for one', () => {
  const leader = fleetOf(1000, TTL);
  leader.lagMs = () => 20;
  leader.run(HELD_MS + 500);
  expect([notedCount(leader, 1000), leader.writes.length]).toEqual([1000, Math.ceil(1000 / 128)]);
  leader.writes.length = 0;
  for (let at = 0; at < 1000; at += 1) {
    expect(leader.send('heartbeat', at)).toBe(false);
    leader.run(10);
  }
  leader.run(1500);
  expect(notedCount(leader, 1000)).toBe(0);
  expect(leader.writes.length).toBeLessThanOrEqual(11);
});
