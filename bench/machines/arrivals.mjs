import { setTimeout as sleep } from 'node:timers/promises';
import { random } from './random.mjs';

/** While this many events are unfinished, further ones are skipped, so that an overload is bounded. */
const OPEN_COUNT_MAX = 4_000;
/** Events that are later than this are skipped, too. Real agents would not send them in one burst. */
const LATE_MS_MAX = 250;

/**
 * Starts events at random times, as many independent machines do (a Poisson process).
 *
 * @param sources - each has a `rate` a second, and an asynchronous `start` that never rejects.
 * @returns the share of the events that were not skipped.
 */
export async function runArrivals(sources, seconds) {
  const totalRate = sources.reduce((sum, { rate }) => sum + rate, 0);
  const nextGapMs = () => (-1000 * Math.log(1 - random())) / totalRate;
  const endAtMs = performance.now() + seconds * 1000;
  let [dueAtMs, dueCount, startedCount, openCount] = [performance.now(), 0, 0, 0];
  const onEnd = () => {
    openCount -= 1;
  };
  while (dueAtMs < endAtMs) {
    const nowMs = performance.now();
    for (; dueAtMs < nowMs; dueAtMs += nextGapMs()) {
      dueCount += 1;
      if (openCount >= OPEN_COUNT_MAX || nowMs - dueAtMs > LATE_MS_MAX) continue;
      startedCount += 1;
      openCount += 1;
      void sourceAt(sources, random() * totalRate)
        .start()
        .then(onEnd);
    }
    await sleep(1);
  }
  return startedCount / dueCount;
}

/** Lays the rates end to end, and finds the source at a point of that line. */
function sourceAt(sources, point) {
  let end = 0;
  for (const source of sources) {
    end += source.rate;
    if (point < end) return source;
  }
  return sources.at(-1);
}
