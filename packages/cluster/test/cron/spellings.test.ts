import { CronExpressionParser } from 'cron-parser';
import { Cron } from 'croner';
import { expect, test } from 'vitest';
import { spelledForCroner } from '../../src/store/cron/spellings.js';
import { timetableOf } from '../../src/store/cron/timetable.js';

const START = new Date('2027-01-05T10:07:03.500Z');
const COUNT = 6;

function ticksOf(expression, zone, name = 'report') {
  const { after } = timetableOf(expression, zone, START.getTime(), name);
  const ticks = [];
  for (let ms = after(START.getTime()); ms < Infinity && ticks.length < COUNT; ms = after(ms))
    ticks.push(new Date(ms));
  return ticks;
}

test.each([
  '0/5 * * * *',
  '10/20 1,5/30 * ? * *',
  '0 0 2/10 feb/3 *',
  '0 0 * * MON/2',
  '*/90 3-9/30 * * *',
  '0 0 * * */9',
  '0 0 * * *#2',
  '0 0 L * THUL',
  '@secondly',
  '@minutely',
  '@weekdays',
  '@weekends',
])('%s means the same as in BullMQ', (expression) => {
  const theirs = CronExpressionParser.parse(expression, { currentDate: START, tz: 'UTC' });
  expect(ticksOf(expression)).toEqual(theirs.take(COUNT).map((date) => date.toDate()));
});

test.each([
  '0 9 15W,lw * *',
  '0 9 1-7 * +MON',
  '0 9 * * fri-sun',
  '0 9 * * 1#1,5#L',
  '0\t9  */10 * */3',
  '0 0 9 1 1 * 2028-2030',
  '0 0 9 1 1 * */4',
  '@Midnight',
  '2027-03-28T02:30:00',
  '2027-06-01 09:00',
  '2027-06-01T09:00:00.250Z',
])('%s means the same as in croner', (expression) => {
  const old = new Cron(expression, { timezone: 'Europe/Berlin' });
  expect(ticksOf(expression, 'Europe/Berlin')).toEqual(old.nextRuns(COUNT, START));
});

test('the values of H are fixed, because members of two releases would each run a tick of their own', () => {
  expect(spelledForCroner('H H H H H H', 'report')).toMatchInlineSnapshot(`"7 12 3 21 6 5"`);
  expect(spelledForCroner('H/15 h(1-5) H(10-40)/7 * H#2', 'report')).toMatchInlineSnapshot(
    `"0 12-59/15 5 16-31/7 * 5#2"`,
  );
});

test('H spreads schedules by their names over its range, and skips no month', () => {
  const all = Array.from({ length: 40 }, (_, at) => ticksOf('0 H(2-5) H * *', 'UTC', `s${at}`));
  expect(new Set(all.map(([first]) => first.getUTCHours()))).toEqual(new Set([2, 3, 4, 5]));
  for (const ticks of all) expect(ticks.map((at) => at.getUTCMonth())).toContain(1);
});
