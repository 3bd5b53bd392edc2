import { expect, test } from 'vitest';
import { UnknownHeartbeats } from './unknown-heartbeats.js';

const WEB = { checkId: 'service:web', caller: '10.7.0.1' };

/** Whether the last of the misses at these seconds is reported. */
function isReported(unknown: UnknownHeartbeats, seconds: readonly number[], sender = WEB): boolean {
  return seconds.map((at) => unknown.missed(sender, at * 1000)).at(-1) !== undefined;
}

test.each([
  [[0, 15, 30], true],
  [[0, 60], false],
  [[0, 10, 20, 29], false],
  [[0, 599, 1198], true],
  [[0, 15, 615], false],
])('misses at the seconds %j are reported: %s', (seconds, expected) => {
  expect(isReported(new UnknownHeartbeats(), seconds)).toBe(expected);
});

test('each check and caller has its own count, which a known heartbeat resets', () => {
  const unknown = new UnknownHeartbeats();
  isReported(unknown, [0, 20]);
  expect(isReported(unknown, [40], { ...WEB, caller: '10.7.0.2' })).toBe(false);
  expect(isReported(unknown, [40], { ...WEB, checkId: 'other' })).toBe(false);
  expect(isReported(unknown, [40])).toBe(true);
  unknown.found(WEB);
  expect(isReported(unknown, [60])).toBe(false);
});

test('of a large lost fleet, the first thousand are counted', () => {
  const unknown = new UnknownHeartbeats();
  const fleet = Array.from({ length: 3000 }, (_, at) => ({ ...WEB, checkId: `${at}` }));
  const reportedAt = (at: number): number =>
    fleet.filter((one) => isReported(unknown, [at], one)).length;
  expect([0, 20, 40].map(reportedAt)).toEqual([0, 0, 1000]);
});
