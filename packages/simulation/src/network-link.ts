import type { Rng } from '@konsul/runtime';
import { randomBetween, randomRatio } from '@konsul/runtime/core';
import { requireOption, requireWithin } from './simulation-error.js';

/** The time that bytes take in one direction. */
export type Latency =
  | { readonly type: 'fixed'; readonly ms: number }
  | { readonly type: 'uniform'; readonly minMs: number; readonly maxMs: number }
  /** At least `minMs`, `meanMs` on average, and sometimes much longer. */
  | { readonly type: 'exponential'; readonly minMs: number; readonly meanMs: number };

/** Options of a link in one direction. Ratios are probabilities from 0 to 1. */
export interface LinkOptions {
  /**
   * Default uniform, 0.2 to 1 ms, as between racks of one site. Different latencies may reorder datagrams.
   */
  readonly latency?: Latency;
  /** Share of datagrams that are lost. Lost segments of a stream are sent again later. Default 0. */
  readonly lossRatio?: number;
  /** Share of datagrams that arrive twice. Default 0. */
  readonly duplicateRatio?: number;
  /**
   * Share of datagrams that are delayed by up to `reorderDelayMs` more, so that later ones
   * overtake them. Default 0.
   */
  readonly reorderRatio?: number;
  /** Default 50. */
  readonly reorderDelayMs?: number;
  /** Share of datagrams in which one bit is flipped. Streams are never corrupted. Default 0. */
  readonly corruptRatio?: number;
  /** Bytes that the link carries per millisecond. Default unlimited. */
  readonly bandwidthBytesPerMs?: number;
  /**
   * On a link with a limited bandwidth, datagrams are dropped while this many bytes are
   * waiting. Default 256 KiB.
   */
  readonly queueBytesMax?: number;
}

/** Link options with all defaults filled in. */
export type ResolvedLink = Required<LinkOptions>;

const DEFAULT_LINK: ResolvedLink = {
  latency: { type: 'uniform', minMs: 0.2, maxMs: 1 },
  lossRatio: 0,
  duplicateRatio: 0,
  reorderRatio: 0,
  reorderDelayMs: 50,
  corruptRatio: 0,
  bandwidthBytesPerMs: Number.POSITIVE_INFINITY,
  queueBytesMax: 256 * 1024,
};

/** The link from a host to itself, without latency and faults. */
export const LOOPBACK_LINK: ResolvedLink = { ...DEFAULT_LINK, latency: { type: 'fixed', ms: 0 } };

const RATIO_KEYS = ['lossRatio', 'duplicateRatio', 'reorderRatio', 'corruptRatio'] as const;

/**
 * Merges options, later ones over earlier ones, and checks the result.
 *
 * @throws SimulationError `OPTION_INVALID`.
 */
export function resolveLink(layers: readonly LinkOptions[]): ResolvedLink {
  const link = Object.assign({}, DEFAULT_LINK, ...layers) as ResolvedLink;
  for (const key of RATIO_KEYS) requireWithin(key, link[key], [0, 1]);
  const positive = [Number.MIN_VALUE, Number.POSITIVE_INFINITY] as const;
  requireWithin('bandwidthBytesPerMs', link.bandwidthBytesPerMs, positive);
  requireWithin('reorderDelayMs', link.reorderDelayMs, [0, Number.MAX_VALUE]);
  requireWithin('queueBytesMax', link.queueBytesMax, [0, Number.POSITIVE_INFINITY]);
  requireLatency(link.latency);
  return link;
}

/** Draws the time that one packet takes. */
export function drawLatencyMs(latency: Latency, rng: Rng): number {
  switch (latency.type) {
    case 'fixed':
      return latency.ms;
    case 'uniform':
      return randomBetween(rng, latency.minMs, latency.maxMs);
    case 'exponential':
      return latency.minMs - Math.log(1 - randomRatio(rng)) * (latency.meanMs - latency.minMs);
  }
}

/** Returns true with the given probability. Draws no random number for probability 0. */
export function happens(ratio: number, rng: Rng): boolean {
  return ratio > 0 && randomRatio(rng) < ratio;
}

function requireLatency(latency: Latency): void {
  switch (latency.type) {
    case 'fixed':
      requireWithin('latency.ms', latency.ms, [0, Number.MAX_VALUE]);
      break;
    case 'uniform':
      requireWithin('latency.minMs', latency.minMs, [0, Number.MAX_VALUE]);
      requireWithin('latency.maxMs', latency.maxMs, [latency.minMs, Number.MAX_VALUE]);
      break;
    case 'exponential':
      requireWithin('latency.minMs', latency.minMs, [0, Number.MAX_VALUE]);
      requireWithin('latency.meanMs', latency.meanMs, [latency.minMs, Number.MAX_VALUE]);
      break;
    default: {
      const { type } = latency as { readonly type: unknown };
      requireOption('fixed, uniform or exponential', ['latency.type', type], false);
    }
  }
}
