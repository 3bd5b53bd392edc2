import type { Clock } from '@konsul/runtime';

/** The owner of a {@link FreeTime} reads it at least this often. */
export const LOOK_MS = 250;

/**
 * A clock that runs only while the event loop is free. No part of a late interval counts, or a chain of
 * short blocks would add up.
 */
export class FreeTime {
  readonly #clock: Clock;
  readonly #onBlock: ((durationMs: number) => void) | undefined;
  #lookedAtMs: number;
  #blockedMs = 0;

  constructor(clock: Clock, onBlock?: (durationMs: number) => void) {
    this.#clock = clock;
    this.#onBlock = onBlock;
    this.#lookedAtMs = clock.nowMs();
  }

  nowMs(): number {
    const nowMs = this.#clock.nowMs();
    const passedMs = nowMs - this.#lookedAtMs;
    this.#lookedAtMs = nowMs;
    if (passedMs > 2 * LOOK_MS) {
      this.#blockedMs += passedMs;
      this.#onBlock?.(passedMs);
    }
    return nowMs - this.#blockedMs;
  }
}
