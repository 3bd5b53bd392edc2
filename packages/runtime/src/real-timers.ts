import * as timers from 'node:timers';

type Soon = (callback: () => void) => void;

/** Node's functions of the same names. */
export interface RealTimers {
  readonly setTimeout: (callback: () => void, delayMs: number) => NodeJS.Timeout;
  readonly clearTimeout: (timer: NodeJS.Timeout) => void;
  readonly setInterval: (callback: () => void, delayMs: number) => NodeJS.Timeout;
  readonly clearInterval: (timer: NodeJS.Timeout) => void;
  readonly setImmediate: Soon;
  readonly nextTick: Soon;
  readonly queueMicrotask: Soon;
}

/**
 * Timers that the fake timers of Jest or vitest do not stop. Sockets and disks go on in real time, so
 * code that waits for both would hang.
 */
export const realTimers: RealTimers = {
  setTimeout: timers.setTimeout,
  clearTimeout: timers.clearTimeout,
  setInterval: timers.setInterval,
  clearInterval: timers.clearInterval,
  setImmediate: timers.setImmediate,
  nextTick: unlessFake(process.nextTick),
  queueMicrotask: unlessFake(queueMicrotask),
};

/** Jest can install its fakes before any module loads, and no module of Node has these two originals. */
function unlessFake(soon: Soon): Soon {
  const isFake = 'clock' in soon || '_isMockFunction' in soon;
  return (callback) => void (isFake ? timers.setImmediate(callback) : soon(callback));
}
