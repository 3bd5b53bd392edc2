import { EventEmitter } from 'node:events';
import { VirtualClock } from '@konsul/simulation';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { LeaderClock } from './leader-clock.js';

function setUp() {
  const host = new VirtualClock();
  let pastMs = 0;
  let sinceMs: number | undefined;
  const raft = Object.assign(new EventEmitter(), {
    isInDoubt: () => sinceMs !== undefined,
    timeInDoubtMs: () => pastMs + (sinceMs === undefined ? 0 : host.nowMs() - sinceMs),
  });
  const clock = new LeaderClock(host, raft as never);
  const doubt = (ms: number, end = 'doubt-changed', during = () => {}) => {
    sinceMs = host.nowMs();
    host.advanceBy(ms);
    during();
    pastMs = raft.timeInDoubtMs();
    sinceMs = undefined;
    raft.emit(end);
  };
  const firedAtMs: number[] = [];
  const set = (atMs: number) => clock.schedule(atMs, () => firedAtMs.push(host.nowMs()));
  return { host, raft, clock, doubt, firedAtMs, set };
}

test.each(['doubt-changed', 'role-changed'])(
  'a timer that comes due in a doubt has the rest of its time after %s',
  (end) => {
    const { host, clock, doubt, firedAtMs, set } = setUp();
    set(1000);
    host.advanceBy(600);
    doubt(5000, end);
    expect(clock.nowMs()).toBe(600);
    host.advanceBy(5000);
    expect(firedAtMs).toEqual([6000]);
  },
);

test('a doubt delays a timer by its length, whether it comes before or after the timer is set', () => {
  const { host, doubt, firedAtMs, set } = setUp();
  doubt(100);
  set(1000);
  doubt(200);
  host.advanceBy(5000);
  expect(firedAtMs).toEqual([1300]);
});

test('a timer that is overdue does not fire in a doubt', () => {
  const { host, doubt, firedAtMs, set } = setUp();
  set(0);
  doubt(500);
  expect(firedAtMs).toEqual([]);
  host.advanceBy(1);
  expect(firedAtMs).toHaveLength(1);
});

test('a timer can be cancelled in a doubt and after it', () => {
  const { host, doubt, firedAtMs, set } = setUp();
  const [cancelFirst, cancelSecond] = [set(100), set(100)];
  doubt(500, 'doubt-changed', cancelFirst);
  cancelSecond();
  host.advanceBy(5000);
  expect(firedAtMs).toEqual([]);
});

test('a timer fires once and never before its time, however the sums round', async () => {
  const ms = fc.double({ min: 0, max: 1e6, noNaN: true });
  await fc.assert(
    fc.property(ms, fc.array(fc.tuple(ms, ms), { maxLength: 5 }), (atMs, periods) => {
      const { host, raft, clock, doubt } = setUp();
      const seen: boolean[] = [];
      clock.schedule(atMs, () => seen.push(clock.nowMs() >= atMs && !raft.isInDoubt()));
      for (const [calmMs, doubtMs] of periods) {
        host.advanceBy(calmMs);
        doubt(doubtMs);
      }
      host.advanceBy(atMs + 2);
      expect(seen).toEqual([true]);
    }),
  );
});
