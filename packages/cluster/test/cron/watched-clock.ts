/** Finds ticks without a parser of cron, by looking at a zone's clock every quarter of an hour. */
import { expect } from 'vitest';
import { lastTick, timetableOf } from '../../src/store/cron/timetable.js';

const STEP_MS = 900_000;
const DAY_MS = 86_400_000;

const ONCE = {
  '0 2,14 * * *': /(02|14):00:/,
  '30 2 * * *': /02:30:/,
  '0 0 * * *': /00:00:/,
  '30 23 * * *': /23:30:/,
  '0 */2 * * *': /[02468]:00:/,
  '15/30 0-3 * * SUN': /Sun.* 0[0-3]:[14]5:/,
};
const EVERY_HOUR = {
  '0 * * * *': /:00:/,
  '45 0-23 * * SAT': /Sat.*:45:/,
  '*/30 * * * SUN': /Sun.*:[03]0:/,
};

function clockOf(timeZone) {
  const { format } = new Intl.DateTimeFormat('sv', {
    timeZone,
    dateStyle: 'short',
    timeStyle: 'medium',
  });
  return (timeMs) => Date.parse(`${format(timeMs)}Z`);
}

/** The days of a year, in UTC, on which the clocks change. */
export function daysOfChange(zone, year) {
  const clock = clockOf(zone);
  const days = Array.from({ length: 366 }, (_, at) => Date.UTC(year, 0, 1 + at));
  return days.filter((dayMs) => clock(dayMs + DAY_MS) - clock(dayMs) !== DAY_MS);
}

/** The offsets of a zone's clock through a day. They are equal in zones that change together. */
export function offsetsOn(zone, dayMs) {
  return watch(zone, dayMs, dayMs + DAY_MS).map(({ offsetMs }) => offsetMs);
}

/** For each look: the time on the clock, and the times that it has not reached before. */
function watch(zone, startMs, endMs) {
  const clock = clockOf(zone);
  const text = (localMs) => new Date(localMs).toUTCString();
  const looks = [];
  let unreachedMs = clock(startMs);
  for (let atMs = startMs; atMs <= endMs; atMs += STEP_MS) {
    const localMs = clock(atMs);
    const reached = [];
    for (; unreachedMs <= localMs; unreachedMs += STEP_MS) reached.push(text(unreachedMs));
    looks.push({ atMs, offsetMs: localMs - atMs, shown: [text(localMs)], reached });
  }
  return looks;
}

/** Asks from the given minutes before and after the change, since members start at any time. */
export function expectRuleAround(zone, dayMs, minutes) {
  const looks = watch(zone, dayMs - 3 * DAY_MS, dayMs + 9 * DAY_MS);
  const changeMs = looks.find(({ offsetMs }) => offsetMs !== looks[0].offsetMs).atMs;
  const times = minutes.flatMap((count) => [-1, 0].map((ms) => changeMs + count * 60_000 + ms));
  for (const [expression, wanted] of Object.entries({ ...ONCE, ...EVERY_HOUR })) {
    const ticks = looks
      .filter((look) =>
        (expression in ONCE ? look.reached : look.shown).some((text) => wanted.test(text)),
      )
      .map(({ atMs }) => atMs);
    const timetable = timetableOf(expression, zone, dayMs, 'report');
    const label = `${expression} in ${zone} around ${new Date(changeMs).toISOString()}`;
    expect(times.map(timetable.after), label).toEqual(
      times.map((timeMs) => ticks.find((atMs) => atMs > timeMs)),
    );
    const lateMs = Math.max(changeMs + 3 * STEP_MS, ticks[0]);
    expect(lastTick(timetable, ticks[0], lateMs), label).toBe(
      ticks.findLast((atMs) => atMs <= lateMs),
    );
  }
}
