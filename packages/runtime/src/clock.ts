import { performance } from 'node:perf_hooks';
import { realTimers } from './real-timers.js';

/** Cancels a scheduled call; has no effect after the call has run. */
export type Cancel = () => void;

/** The time, and two ways to schedule a call. Every driver gets a clock from its host. */
export interface Clock {
  /** Milliseconds on a clock that never goes back. Only use differences between two values. */
  nowMs(): number;
  /**
   * Milliseconds since 1970, for timestamps and dates. Do not measure durations with it: this clock
   * may jump.
   */
  wallMs(): number;
  /** Calls `callback` once, at or after the instant `atMs` of `nowMs`. */
  schedule(atMs: number, callback: () => void): Cancel;
  /** Calls `callback` once, after all events of this turn of the event loop have been handled. */
  defer(callback: () => void): void;
}

/** The longest delay of a timer in Node. Node changes a longer one to 1 ms. */
const LONGEST_DELAY_MS = 0x7fffffff;
/** A longer timer gets a further millisecond, which costs less than firing early and once more. */
const EXACT_DELAY_MS_MAX = 20;

/**
 * The machine's clock. Its timers do not keep the process running; open sockets do. Fake timers of a
 * test do not stop them.
 */
export const systemClock: Clock = {
  nowMs: () => performance.now(),
  wallMs: () => Date.now(),
  schedule(atMs, callback) {
    let timer: NodeJS.Timeout;
    const arm = (): void => {
      const leftMs = Math.max(1, Math.ceil(atMs - performance.now()));
      const delayMs = leftMs > EXACT_DELAY_MS_MAX ? leftMs + 1 : leftMs;
      timer = realTimers.setTimeout(fire, Math.min(delayMs, LONGEST_DELAY_MS)).unref();
    };
    const fire = (): void => {
      // Node measures a delay from the start of the event loop's turn, so a timer may fire up to 1
      // ms early. In that case, set it again.
      if (performance.now() < atMs) arm();
      else callback();
    };
    arm();
    return () => realTimers.clearTimeout(timer);
  },
  defer(callback) {
    realTimers.setImmediate(callback);
  },
};

/** Like `AbortSignal.timeout`, on the given clock. */
export function timeoutSignal(
  clock: Pick<Clock, 'nowMs' | 'schedule'>,
  durationMs: number,
): AbortSignal {
  const controller = new AbortController();
  clock.schedule(clock.nowMs() + durationMs, () => {
    controller.abort(new DOMException('The operation was aborted due to timeout', 'TimeoutError'));
  });
  return controller.signal;
}
