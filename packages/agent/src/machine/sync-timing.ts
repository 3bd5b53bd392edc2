import type { Rng } from '@konsul/runtime';
import { randomRatio } from '@konsul/runtime/core';

const FULL_SYNC_INTERVAL_MS = 60_000;
const RETRY_INTERVAL_MS = 15_000;
const PROBE_INTERVAL_MS = 2000;
/** Bounds the probes of a whole pool, and the syncs that follow them, to about 400 a second. */
const PROBE_SPAN_MS_PER_NODE = 5;
const SERVER_APPEARED_STAGGER_MS = 3000;
const UNSCALED_NODE_COUNT = 128;
/**
 * A comparison costs a server up to 9 ms, so doublings alone are not enough for a very large
 * datacenter. These spans bound its regular comparisons, and those after a server has appeared, to
 * about 100 a second, and those after a restore to 500.
 */
const FULL_SYNC_SPAN_MS_PER_NODE = 20;
const RECHECK_SPAN_MS_PER_NODE = 10;
const RESTORED_SPAN_MS_PER_NODE = 2;
/** Anti-entropy goes on, whatever size the agent is told. */
const SPAN_MS_MAX = 30 * 60_000;

/**
 * The pauses of anti-entropy. They have random lengths, so that the agents of a large cluster do
 * not all send at the same time.
 *
 * Source: Consul's documentation of anti-entropy. Beyond 128 nodes, the random delay before a
 * comparison grows with the cluster; see {@link scaleFactor}.
 */
export interface SyncTiming {
  /** Time from one full comparison to the next. */
  fullSyncDelayMs(): number;
  /** Time from a failed attempt to the next one. */
  retryDelayMs(): number;
  /** Time between two cheap tests of whether a failed attempt is worth repeating early. */
  probeDelayMs(): number;
  /** Time from an update without an answer to its repetition. An overload causes many at once. */
  lostUpdateDelayMs(): number;
  /** Time from the appearance of a server to a comparison. */
  serverAppearedDelayMs(): number;
  /** The same for an agent that is in sync, whose comparison is only a precaution. */
  recheckDelayMs(): number;
  /** Time from a restore to a comparison; 0 up to 128 nodes, since services may be missing. */
  restoredDelayMs(): number;
  /** How long new outputs are held back if the status of their checks stays the same. */
  outputDelayMs(): number;
}

/**
 * Creates the timing of anti-entropy.
 * @param options.outputIntervalMs - with 0, changed check outputs are sent at once.
 */
export function createSyncTiming(options: {
  readonly rng: Rng;
  readonly clusterSize: () => number;
  readonly outputIntervalMs: number;
}): SyncTiming {
  const { rng, clusterSize, outputIntervalMs } = options;
  const staggerMs = (spanMs: number, spanMsPerNode = 0): number => {
    const size = clusterSize();
    const loadMs = Math.min(size * spanMsPerNode, SPAN_MS_MAX);
    return randomRatio(rng) * Math.max(spanMs * scaleFactor(size), loadMs);
  };
  return {
    fullSyncDelayMs: () =>
      FULL_SYNC_INTERVAL_MS + staggerMs(FULL_SYNC_INTERVAL_MS, FULL_SYNC_SPAN_MS_PER_NODE),
    retryDelayMs: () => RETRY_INTERVAL_MS + staggerMs(RETRY_INTERVAL_MS),
    probeDelayMs: () =>
      PROBE_INTERVAL_MS +
      randomRatio(rng) * Math.max(PROBE_INTERVAL_MS, clusterSize() * PROBE_SPAN_MS_PER_NODE),
    lostUpdateDelayMs: () => randomRatio(rng) * clusterSize() * PROBE_SPAN_MS_PER_NODE,
    serverAppearedDelayMs: () => staggerMs(SERVER_APPEARED_STAGGER_MS),
    recheckDelayMs: () => staggerMs(SERVER_APPEARED_STAGGER_MS, RECHECK_SPAN_MS_PER_NODE),
    restoredDelayMs: () =>
      clusterSize() <= UNSCALED_NODE_COUNT
        ? 0
        : staggerMs(SERVER_APPEARED_STAGGER_MS, RESTORED_SPAN_MS_PER_NODE),
    outputDelayMs: () => outputIntervalMs / 2 + randomRatio(rng) * outputIntervalMs,
  };
}

/**
 * The factor by which the random part of a pause grows with the cluster: 1 for up to 128 nodes, 2
 * for up to 256, and one more for each further doubling.
 */
export function scaleFactor(nodeCount: number): number {
  if (nodeCount <= UNSCALED_NODE_COUNT) return 1;
  return Math.ceil(Math.log2(nodeCount) - Math.log2(UNSCALED_NODE_COUNT)) + 1;
}
