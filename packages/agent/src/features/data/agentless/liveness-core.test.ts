import { describe, expect, test } from 'vitest';
import {
  BAD,
  GOOD,
  InstanceLeader,
  instanceAt,
  SILENT,
} from '../../../../test/support/instance-leader.js';
import type { CheckRegistration } from '../../../config/definitions.js';
import { LivenessCore } from './liveness-core.js';
import type { Instance } from './model.js';
import { instanceTable } from './table.js';

const TTL = { ttlMs: 10_000 };
const PROBE = { tcp: 'localhost:80', intervalMs: 10_000 };
const REMOVAL = { deregisterCriticalServiceAfterMs: 90_000 };
const HOUR_MS = 3_600_000;

function leaderOf(count: number, ...checks: readonly CheckRegistration[]): InstanceLeader {
  const leader = new InstanceLeader();
  for (let at = 0; at < count; at += 1) leader.register(instanceAt(at, ...checks));
  return leader;
}

/** Asserts that instance 0 changes after exactly this time. */
function expectAfter(leader: InstanceLeader, afterMs: number, from: string, to: string): void {
  leader.run(afterMs - 1);
  expect(leader.shown(0)).toBe(from);
  leader.run(251);
  expect(leader.shown(0)).toBe(to);
}

/** Lets a long time pass without a leader. */
function electAfter(leader: InstanceLeader, durationMs: number): void {
  leader.nowMs += durationMs;
  leader.elect();
}

describe('heartbeats', () => {
  test('a check expires after twice its TTL and a second', () => {
    const leader = leaderOf(1, TTL);
    leader.run(9000);
    leader.send('heartbeat', 0);
    expectAfter(leader, 21_000, 'passing', 'critical');
  });

  test('only a changed status is written, with its output', () => {
    const leader = leaderOf(1, TTL);
    expect(leader.send('heartbeat', 0, { ...GOOD, output: 'at noon' })).toBe(false);
    expect(leader.send('heartbeat', 0, { ...BAD, output: 'no disk' })).toBe(true);
    leader.run(5000);
    expect(leader.rowOf(0)?.checks).toMatchObject([{ status: 'critical', output: 'no disk' }]);
    expect(leader.writes).toHaveLength(1);
  });

  test('a repeated registration restarts the TTL', () => {
    const leader = leaderOf(1, TTL);
    leader.run(20_000);
    leader.step({ type: 'renewal', of: leader.rowOf(0) as Instance });
    expectAfter(leader, 21_000, 'passing', 'critical');
  });

  test('a heartbeat that crosses its expiry waits for a write of its own', () => {
    const leader = leaderOf(1, TTL);
    leader.lagMs = () => 2000;
    leader.run(22_000);
    expect(leader.core.isExpiring(leader.rowOf(0) as Instance)).toBe(true);
    expect(leader.send('heartbeat', 0)).toBe(true);
    leader.run(2000);
    expect(leader.shown(0)).toBe('passing');
  });

  test('a failed write is repeated each second, until the state agrees', () => {
    const leader = leaderOf(1, TTL);
    leader.isFailing = true;
    leader.send('heartbeat', 0, BAD);
    leader.run(3500);
    expect(leader.writes).toHaveLength(4);
    leader.isFailing = false;
    leader.run(1000);
    expect(leader.shown(0)).toBe('critical');
  });

  test('neither an expiry nor a result counts for a later registration', () => {
    const leader = leaderOf(1, PROBE);
    const former = leader.rowOf(0) as Instance;
    leader.register(instanceAt(0, PROBE));
    leader.step({ type: 'probe', of: former, checkId: 'check-0', result: SILENT });
    leader.run(1000);
    expect(leader.writes).toEqual([]);
    leader.lagMs = () => 2000;
    leader.register(instanceAt(0, PROBE));
    leader.send('probe', 0, SILENT);
    leader.run(5000);
    expect([leader.writes.length, leader.shown(0)]).toEqual([1, 'passing']);
  });

  test('a new leader restarts all timers, and changes no status', () => {
    const leader = leaderOf(2, TTL);
    leader.send('heartbeat', 1, BAD);
    leader.run(20_000);
    leader.elect();
    leader.run(20_000);
    expect([leader.writes.length, leader.shown(1)]).toEqual([1, 'critical']);
    expectAfter(leader, 1000, 'passing', 'critical');
  });

  test('an instance counts as heard for one TTL', () => {
    const leader = leaderOf(1, TTL);
    const isHeard = (): boolean => leader.core.isHeard(leader.rowOf(0) as Instance);
    leader.run(10_000);
    expect(isHeard()).toBe(true);
    leader.run(1000);
    expect(isHeard()).toBe(false);
  });
});

describe("the leader's own delay", () => {
  test('a pause expires nobody', () => {
    const leader = leaderOf(1, TTL);
    leader.nowMs += HOUR_MS;
    leader.run(20_000);
    expect(leader.shown(0)).toBe('passing');
    leader.run(1000);
    expect(leader.shown(0)).toBe('critical');
  });

  test('turns of two seconds slow the timers down, and do not stop them', () => {
    const leader = leaderOf(1, TTL);
    const turn = (count: number): string => {
      for (let at = 0; at < count; at += 1) {
        leader.nowMs += 2000;
        leader.run(0);
      }
      return leader.shown(0);
    };
    expect([turn(80), turn(5)]).toEqual(['passing', 'critical']);
  });

  test('an isolated copy changes nothing on its own, and takes heartbeats', () => {
    const leader = leaderOf(1, TTL);
    leader.elect(true);
    leader.run(48 * HOUR_MS);
    expect(leader.writes).toEqual([]);
    expect(leader.send('heartbeat', 0, BAD)).toBe(true);
  });
});

describe('outages', () => {
  test('timers restart when somebody is heard again', () => {
    const leader = leaderOf(3, TTL);
    leader.run(100_000);
    expect(leader.core.isHolding).toBe(true);
    leader.send('heartbeat', 1);
    expect(leader.core.isHolding).toBe(false);
    for (let at = 0; at < 4; at += 1) {
      leader.run(5000);
      leader.send('heartbeat', 1);
    }
    expectAfter(leader, 1000, 'passing', 'critical');
  });

  test('an expiry is held for five minutes at most', () => {
    const leader = leaderOf(3, TTL);
    expectAfter(leader, 321_000, 'passing', 'critical');
    expect(leader.core.isHolding).toBe(false);
  });

  test('many instances at two addresses are no outage', () => {
    const leader = leaderOf(2, TTL, { ttlMs: 11_000 }, TTL);
    leader.run(23_250);
    expect(leader.shown(0)).toBe('critical,critical,critical');
  });

  test('one heard instance lets all others expire, and an answered probe does not', () => {
    for (const [type, shown] of [
      ['heartbeat', 'critical'],
      ['probe', 'passing'],
    ] as const) {
      const leader = leaderOf(20, TTL);
      leader.register(instanceAt(20, type === 'probe' ? PROBE : TTL));
      for (let at = 0; at < 5; at += 1) {
        leader.run(5000);
        leader.send(type, 20);
      }
      expect(leader.shown(0)).toBe(shown);
    }
  });
});

describe('removal', () => {
  test('a silent instance is hidden after a minute, and returns within a day', () => {
    const leader = leaderOf(1, TTL);
    expectAfter(leader, 81_000, 'critical', 'hidden');
    expect(leader.core.counts).toEqual({ listed: 0, hidden: 1 });
    electAfter(leader, 23 * HOUR_MS);
    leader.run(1000);
    leader.send('heartbeat', 0, BAD);
    leader.run(0);
    expect(leader.shown(0)).toBe('hidden');
    leader.send('heartbeat', 0);
    leader.run(0);
    expect(leader.shown(0)).toBe('passing');
  });

  test.each([
    ['a day', TTL, 24 * HOUR_MS],
    ['an hour', PROBE, HOUR_MS],
  ])('a hidden instance is forgotten after %s, whoever leads', (_, check, afterMs) => {
    const leader = leaderOf(1, check);
    leader.send('probe', 0, SILENT);
    leader.run(60_000);
    electAfter(leader, afterMs - 5000);
    expectAfter(leader, 5000, 'hidden', 'gone');
  });

  test('an instance that reports its failure stays, unless the setting removes it', () => {
    const [kept, removed] = [leaderOf(1, PROBE), leaderOf(1, { ...PROBE, ...REMOVAL })];
    for (const leader of [kept, removed]) leader.send('probe', 0, BAD);
    kept.run(600_000);
    expect(kept.shown(0)).toBe('critical');
    expectAfter(removed, 90_000, 'critical', 'hidden');
    removed.send('probe', 0);
    removed.run(5000);
    expect([removed.shown(0), removed.writes.length]).toEqual(['hidden', 3]);
  });

  test('the setting removes nothing within a minute', () => {
    const leader = leaderOf(1, { ...PROBE, deregisterCriticalServiceAfterMs: 1000 });
    leader.send('probe', 0, BAD);
    expectAfter(leader, 60_000, 'critical', 'hidden');
  });

  test.each([
    [HOUR_MS - 5000, 'critical,passing'],
    [HOUR_MS + 5000, 'hidden'],
  ])('a good probe after %i ms leaves the instance %s', (afterMs, shown) => {
    const leader = leaderOf(1, TTL, PROBE);
    leader.send('probe', 0, SILENT, 1);
    leader.run(81_000);
    electAfter(leader, afterMs);
    leader.send('probe', 0, GOOD, 1);
    leader.run(500);
    expect(leader.shown(0)).toBe(shown);
  });

  test('heartbeats bring an instance back once the check that removed it has recovered', () => {
    const leader = leaderOf(1, { ttlMs: HOUR_MS }, { ...PROBE, ...REMOVAL });
    leader.send('probe', 0, BAD, 1);
    leader.run(91_000);
    electAfter(leader, 2 * HOUR_MS);
    expect([leader.send('heartbeat', 0), leader.shown(0)]).toEqual([false, 'hidden']);
    leader.send('probe', 0, GOOD, 1);
    leader.run(500);
    expect(leader.shown(0)).toBe('passing,passing');
  });
});

describe('the phase of a probed instance', () => {
  const phaseOf = (leader: InstanceLeader): string =>
    leader.core.phaseOf(leader.rowOf(0) as Instance);

  test('is starting for half a minute, and its first answer is no return', () => {
    const leader = leaderOf(1, PROBE);
    leader.send('probe', 0, SILENT);
    leader.run(29_000);
    expect(phaseOf(leader)).toBe('starting');
    leader.run(1000);
    leader.send('probe', 0);
    expect(phaseOf(leader)).toBe('steady');
  });

  test.each([
    [5000, 'after-silence'],
    [65_000, 'after-hiding'],
  ])('after a silence of %i ms is %s for a minute', (silenceMs, phase) => {
    const leader = leaderOf(1, PROBE);
    leader.send('probe', 0);
    expect(phaseOf(leader)).toBe('steady');
    leader.send('probe', 0, SILENT);
    leader.run(silenceMs);
    leader.send('probe', 0);
    leader.run(59_000);
    leader.send('probe', 0);
    expect(phaseOf(leader)).toBe(phase);
    leader.run(1000);
    expect(phaseOf(leader)).toBe('steady');
  });

  test('is steady once a heartbeat shows that the instance itself is back', () => {
    const leader = leaderOf(1, TTL, PROBE);
    leader.send('probe', 0, SILENT, 1);
    leader.run(90_000);
    leader.send('probe', 0, GOOD, 1);
    expect(phaseOf(leader)).toBe('after-hiding');
    leader.send('heartbeat', 0);
    expect(phaseOf(leader)).toBe('steady');
  });
});

test('among 10,000 instances, heartbeats and ticks look only at their own', () => {
  const core = new LivenessCore({ isIsolated: false, outputBytesMax: 4096, wallMs: () => 0 });
  const seen = new Set<number>();
  const instances = Array.from({ length: 10_000 }, (_, at): Instance => {
    const { checks, ...rest } = instanceAt(at, TTL);
    const get = () => seen.add(at) && checks;
    return Object.defineProperty(rest, 'checks', { get }) as Instance;
  });
  for (const instance of instances)
    core.step({ type: 'row', key: instanceTable.key(instance), instance }, 0);
  seen.clear();
  const beat = { type: 'heartbeat', of: instances[7] as Instance, checkId: 'check-0' } as const;
  for (let nowMs = 250; nowMs < 21_000; nowMs += 250) {
    core.step({ result: GOOD, ...beat }, nowMs);
    core.step({ type: 'tick' }, nowMs);
  }
  expect([...seen]).toEqual([7]);
  expect(core.step({ type: 'tick' }, 21_000).map(({ changes }) => changes.length)).toEqual([128]);
  expect(core.step({ type: 'tick' }, 21_250)).toEqual([]);
  expect(seen.size).toBeLessThanOrEqual(129);
});
