/** Times up to this are always accepted. No real pool counts so far. */
const TIME_MAX = 2 ** 52;
/** A later time is accepted only if it is at most this far ahead of ours. */
const LEAP_MAX = 2 ** 20;

/**
 * A logical clock. Each member has three: for join and leave intents, for events and for queries.
 *
 * Source: Lamport, "Time, Clocks, and the Ordering of Events in a Distributed System"; the
 * rules of advance are Serf's.
 */
export class LamportClock {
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
   * Sets the clock ahead of a received time.
   *
   * @returns false, without a change, for a time that is too far ahead to be real. Our addition to Serf: otherwise a
   * single message could drive all clocks to the largest number, and no later event would count as new.
   */
  witness(time: number): boolean {
    if (time > Math.max(this.#time, TIME_MAX) + LEAP_MAX) return false;
    if (time >= this.#time) this.#time = time + 1;
    return true;
  }
}
