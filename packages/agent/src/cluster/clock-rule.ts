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
   * Whether a majority of the clocks agrees on another time than this clock. It is false if there
   * are only two clocks, since it is then unknown which one is wrong.
   */
  readonly isOutvoted: boolean;
}

/**
 * Finds the clocks that differ from the median clock by at least `APART_MS_MIN`. With only two
 * clocks, a difference is attributed to the other server.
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
