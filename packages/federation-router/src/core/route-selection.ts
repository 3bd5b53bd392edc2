import { type Rng, shuffle } from '@konsul/runtime/core/internal';
import type { RouterServer } from './router-server.js';

/** Estimated round trip to a server through an area, in seconds; infinity when unknown. */
export type DistanceOf = (areaId: string, server: RouterServer) => number;

/**
 * Orders servers for calling, nearest first. Servers at about the same distance are shuffled, so that callers
 * in one place spread over them.
 */
export function orderByDistance(
  rng: Rng,
  servers: readonly RouterServer[],
  secondsTo: (server: RouterServer) => number,
): RouterServer[] {
  return shuffle(rng, servers)
    .map((server) => ({ server, band: Math.floor(distanceScale(secondsTo(server))) }))
    .sort((a, b) => compareNumbers(a.band, b.band))
    .map(({ server }) => server);
}

/**
 * Puts a round-trip time on a logarithmic scale, whose whole numbers are the bands of distance. Times
 * below 1 ms are in band 0; each further band is about twice as far away.
 */
export function distanceScale(seconds: number): number {
  return Math.log2(1 + seconds * 1000);
}

/** The upper median: the middle value, or the greater of the two in the middle. */
export function upperMedian(values: readonly number[]): number | undefined {
  const sorted = [...values].sort(compareNumbers);
  return sorted[Math.floor(sorted.length / 2)];
}

/** Compares for ascending order. A subtraction would give NaN for two infinities. */
export function compareNumbers(a: number, b: number): number {
  if (a === b) return 0;
  return a < b ? -1 : 1;
}
