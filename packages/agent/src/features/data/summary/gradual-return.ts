/**
 * The share of requests that recovered instances get in each step of the ramp-up, before they get
 * all. The steps are equally long.
 */
const SHARES = [0.1, 0.25, 0.5, 0.75] as const;
/**
 * The maximum number of places (pairs of service and datacenter) that are tracked. Beyond it, the
 * oldest is forgotten.
 */
const PLACE_COUNT_MAX = 10_000;

/** The instances that a lookup found at a place: a service in a datacenter. */
export interface PlaceSeen {
  readonly place: string;
  /** Whether the place has an instance that can be used. */
  readonly isUsable: boolean;
}

interface Absence {
  /** When callers were last diverted to other instances. */
  readonly awayAtMs: number;
  /** When usable instances appeared again; undefined until then. */
  readonly backAtMs?: number;
}

/**
 * Shifts traffic back in steps to a service whose instances have recovered. If all callers came
 * back at once, they would overload the first instance that is healthy again.
 */
export class GradualReturn {
  readonly #durationMs: number;
  readonly #absences = new Map<string, Absence>();

  /**
   * @param durationMs the time until the recovered instances get all traffic; 0: they get it at
   * once.
   */
  constructor(durationMs: number) {
    this.#durationMs = durationMs;
  }

  /**
   * Updates the ramp-up of a place (a service in a datacenter).
   * @returns the share of callers that the place gets now, from 0 to 1.
   */
  step({ place, isUsable }: PlaceSeen, nowMs: number): number {
    if (!isUsable) {
      this.#note(place, { awayAtMs: nowMs });
      return 0;
    }
    const known = this.#absences.get(place);
    if (known === undefined) return 1;
    const { awayAtMs, backAtMs = nowMs } = known;
    // If no caller has been sent elsewhere for a long time, there is no traffic to shift back.
    const isForgotten = known.backAtMs === undefined && nowMs - awayAtMs >= this.#durationMs;
    const share = SHARES[Math.floor(((nowMs - backAtMs) / this.#durationMs) * SHARES.length)];
    if (isForgotten || share === undefined) {
      this.#absences.delete(place);
      return 1;
    }
    if (known.backAtMs === undefined) this.#note(place, { awayAtMs, backAtMs });
    return share;
  }

  #note(place: string, absence: Absence): void {
    this.#absences.set(place, absence);
    const [first] = this.#absences.keys();
    if (this.#absences.size > PLACE_COUNT_MAX && first !== undefined) this.#absences.delete(first);
  }
}
