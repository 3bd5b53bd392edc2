import type { Cancel, Clock } from '@konsul/runtime';

/**
 * The intervals that share the beat, longest first. Each is a multiple of the next, so they coincide.
 * Rarer work saves little, and would lose a whole interval if it came before a time that it waits for.
 */
const PERIODS_MS: readonly number[] = [1000, 500, 250];

/** @param dueAtMs - the instant for which the call was scheduled. */
type OnBeat = (dueAtMs: number) => void;

interface Wake {
  readonly callbacks: Set<OnBeat>;
  readonly cancel: Cancel;
}

/**
 * Runs the periodic work of one agent from shared timers, since waking a process costs more than most of
 * that work. Each node has a phase of its own, so that machines do not fall into step with each other.
 */
class Beat {
  readonly #clock: Clock;
  readonly #phaseMs: number;
  readonly #wakes = new Map<number, Wake>();

  constructor(clock: Clock, phaseMs: number) {
    this.#clock = clock;
    this.#phaseMs = phaseMs;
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
    if (!PERIODS_MS.includes(intervalMs)) return latestMs;
    return Math.floor((latestMs - this.#phaseMs) / intervalMs) * intervalMs + this.#phaseMs;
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

/** Gives the beat of a clock the phase of a node, unless it runs already. Call it before any periodic work. */
export function startBeat(clock: Clock, nodeId: string): void {
  const phaseMs = [...nodeId].reduce((sum, letter) => (sum * 31 + letter.charCodeAt(0)) % 997, 0);
  if (!beats.has(clock)) beats.set(clock, new Beat(clock, phaseMs));
}

/**
 * Calls `callback` once, within `intervalMs`. An interval of 250, 500 or 1,000 ms is shortened to end on
 * the beat of this clock; a call from a beat therefore waits the whole interval. Others are exact.
 */
export function scheduleOnBeat(clock: Clock, intervalMs: number, callback: OnBeat): Cancel {
  const beat = beats.get(clock) ?? new Beat(clock, 0);
  beats.set(clock, beat);
  return beat.schedule(intervalMs, callback);
}
