import { systemClock } from '@konsul/runtime';
import { sleepUntil } from '../calls/timers.js';

const POLL_MS_MIN = 1000;
/** Shorter than the wait of a blocking query, whose time limit also covers the pause. */
const POLL_MS_MAX = 30_000;
/** All watches without a slot together poll about 200 times a second at most. */
const POLL_MS_PER_WATCH = 5;

/** By the place of the agent. The agent counts the connections of all clients of a machine together. */
const inUse = new Map<string, WatchSlots>();

/**
 * Counts the blocking queries that watches hold open at one agent, each on its own connection.
 * Overdue calls of locks borrow the slots that are left.
 */
export class WatchSlots {
  readonly #onUnused: () => void;
  #heldCount = 0;
  #pausingCount = 0;

  constructor(onUnused: () => void) {
    this.#onUnused = onUnused;
  }

  /** @returns a function that frees the slot, or undefined if none is left. */
  tryTake(countMax: number): (() => void) | undefined {
    if (this.#heldCount >= countMax) {
      this.#endIfUnused();
      return undefined;
    }
    this.#heldCount += 1;
    return () => {
      this.#heldCount -= 1;
      this.#endIfUnused();
    };
  }

  /** @returns a function that frees the slot, or undefined after a pause: the watch must then poll. */
  async take(countMax: number, signal: AbortSignal | undefined): Promise<(() => void) | undefined> {
    if (this.#heldCount < countMax) return this.tryTake(countMax);
    this.#pausingCount += 1;
    const pauseMs = Math.min(POLL_MS_MIN + this.#pausingCount * POLL_MS_PER_WATCH, POLL_MS_MAX);
    const atMs = systemClock.nowMs() + pauseMs;
    await sleepUntil(systemClock, atMs, signal ?? new AbortController().signal);
    this.#pausingCount -= 1;
    this.#endIfUnused();
    return undefined;
  }

  #endIfUnused(): void {
    if (this.#heldCount + this.#pausingCount === 0) this.#onUnused();
  }
}

/** The slots of this process at an agent. Take one at once, since unused slots are forgotten. */
export function watchSlotsOf(place: string): WatchSlots {
  const slots = inUse.get(place) ?? new WatchSlots(() => inUse.delete(place));
  inUse.set(place, slots);
  return slots;
}
