/**
 * A statement about which datacenter is the primary of a federation. When claims conflict, every
 * datacenter that learns of them accepts the highest one.
 */
export interface Claim {
  /**
   * The number of removals of a datacenter, and of promotions without a majority, so far. Claims
   * are compared by this number first. A datacenter that was left out has not counted that, so its
   * claims always lose.
   */
  readonly cuts: number;
  /** How often the primary has changed. */
  readonly epoch: number;
  /** Name of the primary datacenter. */
  readonly primary: string;
}

/**
 * Compares two claims by `cuts`, then `epoch`, then the primary's name, so that all datacenters
 * come to the same result. The result is negative if `one` is lower.
 */
export function compareClaims(one: Claim, other: Claim): number {
  return (
    one.cuts - other.cuts || one.epoch - other.epoch || compareTexts(one.primary, other.primary)
  );
}

export function isSameClaim(one: Claim, other: Claim): boolean {
  return compareClaims(one, other) === 0;
}

/** Copies only the fields of a claim from an object with more fields. */
export function claimOf({ cuts, epoch, primary }: Claim): Claim {
  return { cuts, epoch, primary };
}

/**
 * Compares strings by UTF-16 code units, which gives the same order on every machine, whatever its
 * locale.
 */
export function compareTexts(one: string, other: string): number {
  if (one === other) return 0;
  return one < other ? -1 : 1;
}
