import { expect, test } from 'vitest';
import { LeaderPeriod } from './leader-period.js';

const CONTACT = { beganAgoMs: 0, contactAgoMs: 0 };

function periodWith(...contactsMs: readonly number[]): LeaderPeriod {
  const period = new LeaderPeriod(5000);
  for (const atMs of contactsMs) period.add(CONTACT, atMs);
  return period;
}

test('an election continues a period, and a longer gap begins another', () => {
  expect(periodWith(0, 20_000).agesAt(21_000)).toEqual({ beganAgoMs: 21_000, contactAgoMs: 1000 });
  expect(periodWith(0).agesAt(20_001)).toBeUndefined();
  const stopped = periodWith(0, 20_001);
  expect([stopped.agesAt(20_001), stopped.count]).toEqual([CONTACT, 2]);
});

test('a server that was away takes the period of one that was not', () => {
  const period = periodWith(0, 100_000);
  period.add({ beganAgoMs: 90_000, contactAgoMs: 0 }, 101_000);
  expect(period.agesAt(101_000)?.beganAgoMs).toBe(90_000);
});

test('a period that has ended lengthens no later one', () => {
  const period = periodWith(100_000);
  period.add({ beganAgoMs: 100_000, contactAgoMs: 21_000 }, 100_000);
  expect(period.agesAt(100_000)).toEqual(CONTACT);
});
