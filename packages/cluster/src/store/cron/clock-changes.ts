import { CronDate } from 'croner';

const SECOND_MS = 1_000;
/** No zone moves its clocks by more than a day, or twice in two days. */
const DAY_MS = 86_400_000;

/**
 * The first local time of a schedule from a local time on; `Infinity` if there is none. A local time is
 * the reading of a zone's clocks, counted as if it were UTC. All times in this file are whole seconds.
 */
export type LocalTimes = (fromMs: number) => number;

/** A zone's offsets from UTC before `atMs`, and from then on. */
interface Change {
  readonly atMs: number;
  readonly beforeMs: number;
  readonly afterMs: number;
}

/** By zone. The search for a change takes 20 calls of `Intl`, and all ticks of two days need it. */
const LAST_CHANGES = new Map<string, Change>();

/** The first moment from `fromMs` on at which the clocks reach or pass one of the times for the first time. */
export function firstReached(times: LocalTimes, zone: string, fromMs: number): number {
  const last = changeNear(zone, fromMs);
  const unreachedMs =
    fromMs <= last.atMs
      ? fromMs + last.beforeMs
      : Math.max(fromMs + last.afterMs, last.atMs + last.beforeMs);
  const localMs = times(unreachedMs);
  if (localMs === Infinity) return Infinity;
  const { atMs, beforeMs, afterMs } = changeNear(zone, localMs - last.afterMs);
  return localMs - beforeMs < atMs ? localMs - beforeMs : Math.max(atMs, localMs - afterMs);
}

/** The first moment from `fromMs` on at which the clocks show one of the times. */
export function firstShown(times: LocalTimes, zone: string, fromMs: number): number {
  let startMs = fromMs;
  while (startMs < Infinity) {
    const { atMs, beforeMs, afterMs } = changeNear(zone, startMs);
    const offsetMs = startMs < atMs ? beforeMs : afterMs;
    const foundMs = times(startMs + offsetMs) - offsetMs;
    if (startMs < atMs && atMs <= Math.min(foundMs, startMs + DAY_MS)) startMs = atMs;
    else if (foundMs <= startMs + DAY_MS) return foundMs;
    // The offset is known for one day only.
    else startMs = foundMs - DAY_MS;
  }
  return Infinity;
}

export function localTimeOf({ year, month, day, hour, minute, second }: CronDate): number {
  return Date.UTC(year, month, day, hour, minute, second);
}

/** @throws if the zone is unknown. */
export function offsetAt(zone: string, timeMs: number): number {
  return zone === 'UTC' ? 0 : localTimeOf(new CronDate(new Date(timeMs), zone)) - timeMs;
}

/** The change within a day of `timeMs`. Without one, `atMs` is `Infinity`. */
function changeNear(zone: string, timeMs: number): Change {
  let [earlierMs, atMs] = [timeMs - DAY_MS, timeMs + DAY_MS];
  const known = LAST_CHANGES.get(zone);
  if (known !== undefined && earlierMs < known.atMs && known.atMs <= atMs) return known;
  const [beforeMs, afterMs] = [offsetAt(zone, earlierMs), offsetAt(zone, atMs)];
  if (beforeMs === afterMs) return { atMs: Infinity, beforeMs, afterMs };
  while (atMs - earlierMs > SECOND_MS) {
    const middleMs = Math.floor((earlierMs + atMs) / 2 / SECOND_MS) * SECOND_MS;
    if (offsetAt(zone, middleMs) === beforeMs) earlierMs = middleMs;
    else atMs = middleMs;
  }
  const change = { atMs, beforeMs, afterMs };
  LAST_CHANGES.set(zone, change);
  return change;
}
