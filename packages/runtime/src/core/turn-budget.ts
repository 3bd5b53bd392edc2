/** How much work one turn of the event loop may do before other events are handled. */
export interface TurnLimits {
  /** Bytes to read, write, copy or hash. */
  readonly bytesMax: number;
  /** Number of keys, records or entries, since even a small item costs time. */
  readonly itemsMax: number;
  /** Time in milliseconds; it ends a turn early on a slow or busy machine. */
  readonly durationMsMax: number;
}

/**
 * Within these limits, a turn takes a few milliseconds on an ordinary machine. Raft sends
 * heartbeats every 50 ms, which must not be delayed for longer.
 */
export const defaultTurnLimits: TurnLimits = {
  bytesMax: 1_048_576,
  itemsMax: 1_000,
  durationMsMax: 10,
};

/**
 * Tells long-running work when to pause, so that the event loop can handle other events. An item is
 * never split: the limits are checked after each item, so a large one can exceed them.
 */
export class TurnBudget {
  readonly #nowMs: () => number;
  readonly #limits: TurnLimits;
  #bytes = 0;
  #items = 0;
  #endMs = 0;

  /** @param nowMs - milliseconds on a clock that never goes back. */
  constructor(nowMs: () => number, limits: Partial<TurnLimits> = {}) {
    this.#nowMs = nowMs;
    this.#limits = { ...defaultTurnLimits, ...limits };
    this.begin();
  }

  /** Starts a new turn. */
  begin(): void {
    this.#bytes = 0;
    this.#items = 0;
    this.#endMs = this.#nowMs() + this.#limits.durationMsMax;
  }

  /**
   * Counts a finished item.
   *
   * @returns whether to pause. If so, continue in a later turn of the event loop, after {@link
   * begin}.
   */
  spend(bytes = 0): boolean {
    this.#bytes += bytes;
    this.#items += 1;
    return this.isSpent;
  }

  /** Whether the work must pause. */
  get isSpent(): boolean {
    const { bytesMax, itemsMax } = this.#limits;
    return this.#bytes >= bytesMax || this.#items >= itemsMax || this.#nowMs() >= this.#endMs;
  }
}
