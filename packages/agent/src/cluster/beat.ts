import { type Cancel, type Clock, type Rng, randomBelow } from '@konsul/runtime';

/** The periods of the beat, longest first. Each is a multiple of the next, so they coincide. */
const PERIODS_MS = [1000, 500, 250] as const;
/** Rarer work saves nothing by a beat, and would lose a whole interval if it came before its due time. */
const INTERVAL_MS_MAX = 5000;

/** @param dueAtMs - the instant for which the call was scheduled. */
type OnBeat = (dueAtMs: number) => void;

interface Wake {
  readonly callbacks: Set<OnBeat>;
  readonly cancel: Cancel;
}

/**
 * Runs the periodic work of one agent from shared timers, since waking a process costs more than most of
 * that work. The phase is random, so that machines do not fall into step with each other.
 */
class Beat {
  readonly #clock: Clock;
  readonly #phaseMs: number;
  readonly #wakes = new Map<number, Wake>();

  constructor(clock: Clock, rng: Rng) {
    this.#clock = clock;
    this.#phaseMs = randomBelow(rng, PERIODS_MS[0]);
  }

  schedule(intervalMs: number, callback: OnBeat): Cancel {
    const atMs = this.#lastBeatWithin(intervalMs);
    const wake = this.#wakes.get(atMs) ?? this.#createWake(atMs);
    wake.callbacks.add(callback);
    return () => {
      if (!wake.callbacks.delete(callback) || wake.callbacks.size > 0) return;
      wake.cancel();
      if (this.#wakes.get(atMs) === wake) this.#wakes.delete(atMs);
    };
  }

  #lastBeatWithin(intervalMs: number): number {
    const latestMs = this.#clock.nowMs() + intervalMs;
    const periodMs = PERIODS_MS.find((one) => intervalMs >= one && intervalMs % one === 0);
    if (periodMs === undefined || intervalMs > INTERVAL_MS_MAX) return latestMs;
    return Math.floor((latestMs - this.#phaseMs) / periodMs) * periodMs + this.#phaseMs;
  }

  #createWake(atMs: number): Wake {
    const callbacks = new Set<OnBeat>();
    const cancel = this.#clock.schedule(atMs, () => {
      this.#wakes.delete(atMs);
      for (const callback of callbacks) this.#call(callback, atMs);
    });
    const wake = { callbacks, cancel };
    this.#wakes.set(atMs, wake);
    return wake;
  }

  /** An agent outlives an uncaught error, and a callback that was skipped would never run again. */
  #call(callback: OnBeat, atMs: number): void {
    try {
      callback(atMs);
    } catch (error) {
      this.#clock.defer(() => {
        throw error;
      });
    }
  }
}

const beats = new WeakMap<Clock, Beat>();

/**
 * Calls `callback` once, within `intervalMs`. A multiple of 250 ms up to 5 s is shortened, by less than a second,
 * to end on the beat of this clock; a call from a beat therefore waits the whole interval.
 */
export function scheduleOnBeat(
  { clock, rng }: { readonly clock: Clock; readonly rng: Rng },
  intervalMs: number,
  callback: OnBeat,
): Cancel {
  const beat = beats.get(clock) ?? new Beat(clock, rng);
  beats.set(clock, beat);
  return beat.schedule(intervalMs, callback);
}
