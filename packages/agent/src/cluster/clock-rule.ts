/**
 * The smallest difference between clocks that is reported. A smaller one may be caused by the delay
 * of the server's answer.
 */
const APART_MS_MIN = 3000;

/** A machine whose clock differs from those of the others. */
export interface DeviantClock {
  readonly node: string;
  /** How far the clock is ahead. Negative if it is behind. */
  readonly aheadMs: number;
  /**
   * Whether the majority of clocks disagrees with this one. With only two clocks, it is unknown
   * which one is wrong.
   */
  readonly isOutvoted: boolean;
}

/**
 * Finds clocks that are wrong.
 *
 * @param ownNode - the node whose clock the differences are measured against.
 * @param aheadMs - how far the clock of each server is ahead of that clock, by server name.
 */
export function deviantClocks(
  ownNode: string,
  aheadMs: ReadonlyMap<string, number>,
): readonly DeviantClock[] {
  const clocks = [...aheadMs, [ownNode, 0] as const];
  if (clocks.length === 2) {
    return [...aheadMs]
      .filter(([, ms]) => Math.abs(ms) >= APART_MS_MIN)
      .map(([node, ms]) => ({ node, aheadMs: ms, isOutvoted: false }));
  }
  const sorted = clocks.map(([, ms]) => ms).sort((left, right) => left - right);
  const middle = sorted[Math.floor(sorted.length / 2)] ?? 0;
  const agreeingCount = sorted.filter((ms) => Math.abs(ms - middle) < APART_MS_MIN).length;
  const isOutvoted = agreeingCount > sorted.length / 2;
  return clocks
    .filter(([, ms]) => Math.abs(ms - middle) >= APART_MS_MIN)
    .map(([node, ms]) => ({ node, aheadMs: ms - middle, isOutvoted }));
}
