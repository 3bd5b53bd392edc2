/** A shorter time without a leader is an election or a restart, and ends no period. */
export const LEADER_GAP_MS = 15_000;

/** A time in which a cluster has had a leader without a longer gap. */
export interface LeaderPeriodAges {
  readonly beganAgoMs: number;
  /** The time since the last contact with a leader. */
  readonly contactAgoMs: number;
}

/** Measures for how long this server's cluster has had a leader. */
export class LeaderPeriod {
  readonly #toleranceMs: number;
  #beganMs = 0;
  #contactMs = Number.NEGATIVE_INFINITY;
  #count = 0;

  /** @param lookIntervalMs - the longest time between two calls of {@link add}. */
  constructor(lookIntervalMs: number) {
    this.#toleranceMs = LEADER_GAP_MS + lookIntervalMs;
  }

  /** Rises with each new period. The other servers may have had a leader during the gap before it. */
  get count(): number {
    return this.#count;
  }

  /** Undefined if the last period has ended. */
  agesAt(nowMs: number): LeaderPeriodAges | undefined {
    const contactAgoMs = Math.max(0, nowMs - this.#contactMs);
    if (contactAgoMs > this.#toleranceMs) return undefined;
    return { beganAgoMs: nowMs - this.#beganMs, contactAgoMs };
  }

  /** Adds one contact, or the period of an earlier process or of another server of this cluster. */
  add({ beganAgoMs, contactAgoMs }: LeaderPeriodAges, nowMs: number): void {
    const [beganMs, contactMs] = [nowMs - beganAgoMs, nowMs - contactAgoMs];
    if (beganMs > this.#contactMs + this.#toleranceMs) {
      this.#beganMs = beganMs;
      this.#count += 1;
    } else if (contactMs + this.#toleranceMs >= this.#beganMs) {
      this.#beganMs = Math.min(this.#beganMs, beganMs);
    }
    this.#contactMs = Math.max(this.#contactMs, contactMs);
  }
}
