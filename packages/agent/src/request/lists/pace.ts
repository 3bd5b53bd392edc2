import { type CancelSignal, Pace, type TurnSource } from '@konsul/runtime/internal';
import { type LongAnswer, nextTurn } from '../long-answer.js';
import type { PartOptions } from '../show-answer.js';
import type { Run } from './part.js';

/**
 * A pace that counts work as the weight that takes as long to encode, and pauses after that of one
 * part. Its `next` rejects with RequestError CANCELLED once nobody waits for the work.
 */
export function paceByWeight(
  { turns, partWeightMax }: PartOptions,
  signal?: Pick<CancelSignal, 'aborted'>,
): Pace {
  return new Pace({
    bytesMax: partWeightMax,
    itemsMax: Infinity,
    // The weight bounds the time, and reading a clock would cost more than a reused item.
    nowMs: () => 0,
    next: () => nextTurn(turns, signal),
  });
}

/**
 * Gives the items of each part, and as many parts in one turn as their reader can convert. The result
 * refers to nothing but the items, because a cache may keep it.
 *
 * @param job - gives its turns to the first reader of more than one part. Later readers come from a
 * cache, and their time would count as the cost of that one job.
 */
export function valuesInTurns(
  parts: readonly Pick<Run, 'items' | 'weight'>[],
  options: PartOptions,
  job: TurnSource | undefined,
): Required<Pick<LongAnswer, 'values' | 'sharedWeight'>> {
  const runs = parts.map(({ items, weight }) => ({ items, weight }));
  let unusedJob = job;
  const nextPace = (): Pace => {
    const turns = unusedJob ?? options.turns;
    unusedJob = undefined;
    return paceByWeight({ turns, partWeightMax: options.partWeightMax });
  };
  return {
    sharedWeight: runs.reduce((sum, { weight }) => sum + weight, 0),
    async *values() {
      let pace: Pace | undefined;
      for (const { items, weight } of runs) {
        yield items;
        pace ??= nextPace();
        if (pace.isDue(weight)) await pace.next();
      }
    },
  };
}
