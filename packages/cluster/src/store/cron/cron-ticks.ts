import { CronDate, CronPattern } from 'croner';
import { firstReached, firstShown, type LocalTimes, localTimeOf } from './clock-changes.js';
import { spelledForCroner } from './spellings.js';

/** croner keeps a flag for each of 10,000 years, 80 KB in all. Patterns with equal years share them. */
const YEAR_FLAGS = new Map<string, number[]>();
const YEAR_FLAGS_COUNT_MAX = 16;

/**
 * croner finds the local times, and is not told the zone: it drops or doubles some of them when the
 * clocks change.
 *
 * An expression that names all 24 hours ticks whenever the clocks show one of its times. Any other ticks
 * once for each time: a repeated time at its first turn, and skipped times at the moment of the change.
 *
 * @returns a function that gives the first tick after a time, or `Infinity`.
 * @throws if the expression cannot be read.
 */
export function cronTicks(
  expression: string,
  zone: string,
  name: string,
): (timeMs: number) => number {
  // A date with a time, such as 2030-01-01T09:00, is a single tick.
  if (expression.includes(':')) {
    const onceMs = new CronDate(expression, zone).getTime();
    return (timeMs) => (timeMs < onceMs ? onceMs : Infinity);
  }
  const pattern = patternOf(spelledForCroner(expression, name));
  const times: LocalTimes = (fromMs) => {
    const found = new CronDate(new Date(fromMs - 1_000), 0).increment(pattern, {}, false);
    return found === null ? Infinity : localTimeOf(found);
  };
  const first = pattern.hour.every(Boolean) ? firstShown : firstReached;
  return (timeMs) => first(times, zone, (Math.floor(timeMs / 1_000) + 1) * 1_000);
}

function patternOf(expression: string): CronPattern {
  const pattern = new CronPattern(expression);
  const years = expression.split(' ')[6] ?? '*';
  pattern.year = YEAR_FLAGS.get(years) ?? pattern.year;
  if (YEAR_FLAGS.size === YEAR_FLAGS_COUNT_MAX) YEAR_FLAGS.clear();
  YEAR_FLAGS.set(years, pattern.year);
  return pattern;
}
