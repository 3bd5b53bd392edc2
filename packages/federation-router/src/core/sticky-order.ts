import { type Rng, randomRatio } from '@konsul/runtime/core';
import { distanceScale } from './route-selection.js';
import type { RouterServer } from './router-server.js';

/** A server's distance is the mean of its first estimates, and then a moving average of this length. */
const AVERAGED_COUNT = 4;
/**
 * A server becomes far when it is this much farther than the nearest one, on the scale of
 * `distanceScale`: 0.8 ms against 0.2 ms, or 15 ms against 10 ms.
 */
const FAR_EXCESS = 0.55;
/** A far server becomes near again below this excess. The gap absorbs the noise of the estimates. */
const NEAR_EXCESS = 0.25;

interface ServerScore {
  /** Drawn once. Each caller draws its own, so each near server is first for an equal share of them. */
  readonly rank: number;
  estimateCount: number;
  /** The average of the estimates; undefined until there is one. */
  distance: number | undefined;
  isFar: boolean;
}

/**
 * Orders the servers of one list for a caller to which a move is costly. The near servers come
 * first, always in the same order, so a new server takes only its own share of the callers. A server
 * without an estimate counts as near: in a large pool, the first estimate can take hours.
 */
export class StickyOrder {
  readonly #rng: Rng;
  #scores = new Map<string, ServerScore>();

  constructor(rng: Rng) {
    this.#rng = rng;
  }

  /** Takes one new estimate for each server, and forgets the servers that are not given. */
  next(
    servers: readonly RouterServer[],
    secondsTo: (server: RouterServer) => number,
  ): RouterServer[] {
    const rated = servers.map((server) => ({
      server,
      score: this.#measure(server.name, secondsTo(server)),
    }));
    this.#scores = new Map(rated.map(({ server, score }) => [server.name, score]));
    const nearest = Math.min(...rated.flatMap(({ score }) => score.distance ?? []));
    for (const { score } of rated) {
      if (score.distance === undefined) continue;
      // A verdict from the first few estimates is too uncertain to be held on to.
      const wasFar = score.isFar && score.estimateCount > AVERAGED_COUNT;
      score.isFar = score.distance - nearest > (wasFar ? NEAR_EXCESS : FAR_EXCESS);
    }
    return rated.sort((a, b) => compare(a.score, b.score)).map(({ server }) => server);
  }

  #measure(name: string, seconds: number): ServerScore {
    const score = this.#scores.get(name) ?? {
      rank: randomRatio(this.#rng),
      estimateCount: 0,
      distance: undefined,
      isFar: false,
    };
    if (!Number.isFinite(seconds)) return score;
    const { distance = 0 } = score;
    score.estimateCount += 1;
    const weight = 1 / Math.min(score.estimateCount, AVERAGED_COUNT);
    score.distance = distance + weight * (distanceScale(seconds) - distance);
    return score;
  }
}

/** Far servers are ordered by their bands of distance, so that a fallback is a near one, too. */
function compare(a: ServerScore, b: ServerScore): number {
  const bandOf = ({ isFar, distance = 0 }: ServerScore): number =>
    isFar ? Math.floor(distance) : -1;
  return bandOf(a) - bandOf(b) || a.rank - b.rank;
}
