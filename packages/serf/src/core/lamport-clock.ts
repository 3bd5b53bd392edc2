/** Lamport times up to this value are always accepted. No real pool counts that high. */
const TIME_MAX = 2 ** 52;
/**
 * A peer's Lamport time is accepted only if it is at most this far beyond `TIME_MAX` or our clock,
 * whichever is later.
 */
const LEAP_MAX = 2 ** 20;

/**
 * A logical clock. Each member has three: for join and leave intents, for events and for queries.
 *
 * Source: Lamport, "Time, Clocks, and the Ordering of Events in a Distributed System"; the
 * rules of advance are Serf's.
 */
export class LamportClock {
  /** Invariant: above every time that `witness` has accepted. It never falls. */
  #time: number;

  /** Starts at 1, as Serf's clocks do after their first increment. */
  constructor(time = 1) {
    this.#time = time;
  }

  get time(): number {
    return this.#time;
  }

  increment(): number {
    this.#time += 1;
    return this.#time;
  }

  /**
   * Advances the clock past a time that a peer sent.
   *
   * @returns false, and leaves the clock unchanged, if the time is too far ahead to be real. Serf
   * lacks this check. Without it, a single message could drive all clocks to the largest number,
   * and no later event would count as new.
   */
  witness(time: number): boolean {
    if (time > Math.max(this.#time, TIME_MAX) + LEAP_MAX) return false;
    if (time >= this.#time) this.#time = time + 1;
    return true;
  }
}
