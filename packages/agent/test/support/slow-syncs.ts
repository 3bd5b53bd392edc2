import type { SimulatedFederation } from '../../src/testing/index.js';

export interface SlowSyncs {
  /** The syncs of the disk wait for this long, and then end together. */
  readonly stallMs: number;
  /** The time between two stalls in which the disk is fast. Default 0. */
  readonly fastMs?: number;
}

/**
 * Slows down the disk of a simulated agent. A follower applies only what it has synced, so it then lags
 * behind the writes. After several long stalls in a row, it no longer counts as serving.
 *
 * @returns a function that ends the fault, and resolves after the last stall.
 */
export function slowSyncs(
  { world, sleep }: SimulatedFederation,
  name: string,
  { stallMs, fastMs = 0 }: SlowSyncs,
): () => Promise<void> {
  let isSlow = true;
  const stalling = (async () => {
    while (isSlow) {
      const resume = world.disk(name).stallSyncs();
      await sleep(stallMs);
      resume();
      if (fastMs > 0) await sleep(fastMs);
    }
  })();
  return () => {
    isSlow = false;
    return stalling;
  };
}
