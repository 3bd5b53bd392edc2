/** The longest delay of a timer in Node. */
const FOREVER_MS = 0x7fffffff;

/** Keeps the process running until the work has ended, which the timers of `systemClock` do not. */
export function keepProcessAlive<Result>(work: Promise<Result>): Promise<Result> {
  const timer = setInterval(() => undefined, FOREVER_MS);
  return work.finally(() => clearInterval(timer));
}
