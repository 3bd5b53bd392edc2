import type { CancelSignal } from '@konsul/runtime';
import { cancelled } from '../local-read.js';
import type { LongAnswer } from '../long-answer.js';
import type { PartOptions } from '../show-answer.js';
import type { TurnSource } from '../turns.js';
import type { Run } from './part.js';

/** Divides one piece of work into turns of the event loop, and ends it when nobody waits for it. */
export class Pace {
  readonly #options: PartOptions;
  readonly #signal: Pick<CancelSignal, 'aborted'> | undefined;
  #work = 0;

  constructor(options: PartOptions, signal?: Pick<CancelSignal, 'aborted'>) {
    this.#options = options;
    this.#signal = signal;
  }

  /** Counts work, as the weight that takes as long to encode. @returns whether to call `next`. */
  isDue(work: number): boolean {
    this.#work += work;
    return this.#work >= this.#options.partWeightMax;
  }

  /** Waits for the next turn. Rejects with RequestError CANCELLED. */
  async next(): Promise<void> {
    this.#work = 0;
    await this.#options.turns.next();
    if (this.#signal?.aborted === true) throw cancelled();
  }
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
    return new Pace({ turns, partWeightMax: options.partWeightMax });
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
