import type { Cancel, Clock } from '@konsul/runtime';

/**
 * Minimum time from one call of the alarm's function to a call that `soon` requests, so that
 * constant catalogue changes cannot keep the leader busy.
 */
const GAP_MS = 10;
/**
 * After a slow call, the minimum time is this multiple of the call's duration instead, counted from
 * its start.
 */
const GAP_FACTOR = 10;

/** Calls a function at a deadline, or soon after a change. */
export class Alarm {
  readonly #clock: Pick<Clock, 'nowMs' | 'schedule'>;
  readonly #ring: () => void;
  #atMs = Number.POSITIVE_INFINITY;
  #quietUntilMs = Number.NEGATIVE_INFINITY;
  #cancel: Cancel | undefined;

  constructor(clock: Pick<Clock, 'nowMs' | 'schedule'>, ring: () => void) {
    this.#clock = clock;
    this.#ring = ring;
  }

  /** Calls the function in a later turn of the event loop. */
  soon(): void {
    this.at(Math.max(this.#clock.nowMs(), this.#quietUntilMs));
  }

  /** Calls the function at this time, unless an earlier call is planned. */
  at(atMs: number | undefined): void {
    if (atMs === undefined || atMs >= this.#atMs) return;
    this.#cancel?.();
    this.#atMs = atMs;
    this.#cancel = this.#clock.schedule(atMs, () => {
      this.#atMs = Number.POSITIVE_INFINITY;
      const fromMs = this.#clock.nowMs();
      this.#ring();
      const tookMs = this.#clock.nowMs() - fromMs;
      this.#quietUntilMs = fromMs + Math.max(GAP_MS, GAP_FACTOR * tookMs);
    });
  }

  /** Cancels the planned call, and ignores all later requests. */
  stop(): void {
    this.#cancel?.();
    this.#atMs = Number.NEGATIVE_INFINITY;
  }
}
