/** More segments than the gossip tags of a server can announce. */
const SEGMENT_COUNT_MAX = 64;

/** No larger size is believed, so that a wrong one cannot silence an agent. */
const MEMBER_COUNT_MAX = 500_000;

/**
 * The number of members by which an agent paces its calls to the servers: that of its own pool, or
 * the larger one that a server has told it.
 *
 * A pool counts as at least an even share of the most pools that a datacenter can have. Smaller
 * ones send too little to matter, and a wrong number slows nobody by more than this factor.
 */
export function datacenterSize(poolCount: number, toldCount: number): number {
  const believedCount = Math.min(toldCount, poolCount * (SEGMENT_COUNT_MAX + 1), MEMBER_COUNT_MAX);
  return Math.max(poolCount, believedCount);
}
