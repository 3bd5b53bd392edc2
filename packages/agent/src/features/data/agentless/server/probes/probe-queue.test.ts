import { expect, test } from 'vitest';
import { LANE_RUNNING_MAX, type LaneName, ProbeQueue } from './probe-queue.js';

function startAll(queue: ProbeQueue<number>, nowMs: number): number[] {
  const started: number[] = [];
  for (let one = queue.start(nowMs); one !== undefined; one = queue.start(nowMs)) started.push(one);
  return started;
}

test('external checks get the probes that instances leave of the limit, each in its turn', () => {
  const queue = new ProbeQueue<number>(20, 0);
  const laneOf = (check: number): LaneName =>
    check < 10 ? 'answering' : check < 100 ? 'external' : 'silent-external';
  const counts = Array.from({ length: 110 }, () => 0);
  for (const check of counts.keys()) queue.add(check, laneOf(check), check);
  for (let nowMs = 0; nowMs < 60_000; nowMs = queue.nextMs(nowMs)) {
    for (const check of startAll(queue, nowMs)) {
      counts[check]! += 1;
      queue.finish(check);
      queue.add(check, laneOf(check), nowMs + 1000);
    }
  }
  expect(counts.reduce((sum, count) => sum + count)).toBeLessThanOrEqual(60 * 20 + 3);
  expect(Math.min(...counts.slice(0, 10))).toBeGreaterThanOrEqual(55);
  expect(Math.min(...counts)).toBeGreaterThanOrEqual(5);
  expect(queue.delayMs(60_000)).toBeGreaterThan(5000);
});

test('silent targets hold a bounded number of places, and delay no others', () => {
  const queue = new ProbeQueue<number>(100_000, 0);
  for (let check = 1; check <= 2000; check += 1) queue.add(check, 'silent', 0);
  expect(startAll(queue, 0)).toHaveLength(LANE_RUNNING_MAX);
  expect(queue.nextMs(0)).toBe(Number.POSITIVE_INFINITY);
  queue.add(0, 'answering', 5);
  expect(startAll(queue, 5)).toEqual([0]);
  queue.finish(1);
  expect(startAll(queue, 5)).toEqual([LANE_RUNNING_MAX + 1]);
});

test('a check runs once at a time, at its earliest time, and not after its removal', () => {
  const queue = new ProbeQueue<number>(100, 0);
  for (const atMs of [300, 100, 200]) queue.add(1, 'answering', atMs);
  queue.add(2, 'answering', 0);
  queue.remove(2);
  expect([startAll(queue, 99), startAll(queue, 100)]).toEqual([[], [1]]);
  queue.add(1, 'answering', 100);
  expect(startAll(queue, 1000)).toEqual([]);
});
