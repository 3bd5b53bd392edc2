import { Cron } from 'croner';
import { expect, test } from 'vitest';
import { timetableOf } from '../../src/store/cron/timetable.js';
import { daysOfChange, expectRuleAround } from './watched-clock.js';

test.each([
  ['Australia/Lord_Howe', 'by half an hour'],
  ['America/Santiago', 'back into the day before'],
  ['America/Havana', 'back to midnight'],
  ['America/Nuuk', 'over the last hour of a day'],
])('ticks follow the rule in %s, whose clocks move %s', (zone) => {
  const days = daysOfChange(zone, 2024);
  expect(days).toHaveLength(2);
  for (const dayMs of days) expectRuleAround(zone, dayMs, [-1_500, 0]);
});

test.each([
  ['0 2,14 * * *', '2024-03-30T14:00+01:00', '2024-03-31T03:00+02:00'],
  ['0 2,14 * * *', '2024-10-27T02:00+02:00', '2024-10-27T14:00+01:00'],
  ['0 * * * *', '2024-10-27T02:00+02:00', '2024-10-27T02:00+01:00'],
  ['30 2 31 3 *', '2023-07-01T00:00+02:00', '2024-03-31T03:00+02:00'],
  ['0 * 1 7 *', '2024-01-01T00:00+01:00', '2024-07-01T00:00+02:00'],
])('%s in Berlin goes from %s to %s', (expression, from, to) => {
  const { after } = timetableOf(expression, 'Europe/Berlin', 0, 'report');
  expect(new Date(after(Date.parse(from)))).toEqual(new Date(to));
});

test.each(['2024-03-31', '2024-10-27'])('a daily tick is that of croner on %s', (day) => {
  const { rule, after } = timetableOf('30 2 * * *', 'Europe/Berlin', 0, 'report');
  const old = new Cron('30 2 * * *', { timezone: 'Europe/Berlin' });
  expect(new Date(after(Date.parse(day)))).toEqual(old.nextRun(new Date(day)));
  expect(rule).toBe('30 2 * * * Europe/Berlin');
});
