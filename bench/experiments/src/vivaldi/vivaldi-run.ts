import { randomBelow, seededRng } from '@konsul/runtime/internal';
import { distanceSeconds, VivaldiClient } from '@konsul/serf/internal';
import { quantile } from '@konsul/simulation/report';

/**
 * Round trips between places in seconds. A 0 off the diagonal means that the pair was not measured.
 */
export type RttMatrix = readonly (readonly number[])[];

/** The errors of the round trips that the coordinates predict, over all measured pairs. */
export interface EmbeddingQuality {
  readonly relativeP50: number;
  readonly relativeP90: number;
  readonly absoluteP50Ms: number;
  readonly absoluteP90Ms: number;
}

export interface Embedding {
  readonly clients: readonly VivaldiClient[];
  /** The quality after each requested number of cycles. */
  readonly quality: ReadonlyMap<number, EmbeddingQuality>;
  /** The relative errors of all pairs after the last cycle. */
  readonly relativeErrors: readonly number[];
}

/**
 * Computes Vivaldi coordinates for a matrix of round trips. In every cycle each node measures its
 * round trip to one random other node. The quality of the coordinates is computed after the given
 * numbers of cycles.
 */
export function embed(matrix: RttMatrix, cycleCounts: readonly number[], seed: number): Embedding {
  const rng = seededRng(seed);
  const clients = matrix.map((_, index) => new VivaldiClient(seededRng(seed * 1_000 + index)));
  const quality = new Map<number, EmbeddingQuality>();
  const last = Math.max(...cycleCounts);
  for (let cycle = 1; cycle <= last; cycle += 1) {
    for (const [index, client] of clients.entries()) {
      const other = (index + 1 + randomBelow(rng, matrix.length - 1)) % matrix.length;
      const rtt = matrix[index]?.[other] ?? 0;
      const peer = clients[other];
      if (rtt > 0 && peer !== undefined) client.observe(`${other}`, peer.coordinate, rtt);
    }
    if (cycleCounts.includes(cycle)) quality.set(cycle, judge(matrix, clients));
  }
  return { clients, quality, relativeErrors: errors(matrix, clients).relative };
}

/**
 * Measures how well coordinates choose the nearest peer. Compares three round-trip times, each
 * averaged over all nodes: to the peer that the coordinates predict to be nearest, to the peer that
 * really is nearest, and to a random peer.
 */
export function nearestChoice(matrix: RttMatrix, clients: readonly VivaldiClient[]): NearestChoice {
  let [best, chosen, random, count] = [0, 0, 0, 0];
  for (const [index, row] of matrix.entries()) {
    const own = clients[index];
    const peers = row.map((_, other) => other).filter((other) => (row[other] ?? 0) > 0);
    if (own === undefined || peers.length === 0) continue;
    const rtts = peers.map((other) => row[other] ?? 0);
    const estimates = peers.map((other) =>
      distanceSeconds(own.coordinate, clients[other]?.coordinate ?? own.coordinate),
    );
    best += Math.min(...rtts);
    chosen += rtts[estimates.indexOf(Math.min(...estimates))] ?? 0;
    random += rtts.reduce((sum, rtt) => sum + rtt, 0) / rtts.length;
    count += 1;
  }
  const ms = (sum: number): number => (1000 * sum) / count;
  return { bestMs: ms(best), chosenMs: ms(chosen), randomMs: ms(random) };
}

export interface NearestChoice {
  readonly bestMs: number;
  readonly chosenMs: number;
  readonly randomMs: number;
}

function judge(matrix: RttMatrix, clients: readonly VivaldiClient[]): EmbeddingQuality {
  const { relative, absolute } = errors(matrix, clients);
  return {
    relativeP50: quantile(relative, 0.5),
    relativeP90: quantile(relative, 0.9),
    absoluteP50Ms: 1000 * quantile(absolute, 0.5),
    absoluteP90Ms: 1000 * quantile(absolute, 0.9),
  };
}

function errors(
  matrix: RttMatrix,
  clients: readonly VivaldiClient[],
): { relative: number[]; absolute: number[] } {
  const relative: number[] = [];
  const absolute: number[] = [];
  for (const [index, row] of matrix.entries()) {
    for (const [other, rtt] of row.entries()) {
      const [from, to] = [clients[index], clients[other]];
      if (rtt <= 0 || index === other || from === undefined || to === undefined) continue;
      const error = Math.abs(distanceSeconds(from.coordinate, to.coordinate) - rtt);
      absolute.push(error);
      relative.push(error / rtt);
    }
  }
  return { relative, absolute };
}
