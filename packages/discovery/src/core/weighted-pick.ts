import { type Rng, randomRatio } from '@konsul/runtime/core';

/**
 * A random item, each with a chance in proportion to its weight; undefined if there is none. Weights
 * must be above 0.
 */
export function weightedPick<Item>(
  rng: Rng,
  items: readonly Item[],
  weightOf: (item: Item) => number,
): Item | undefined {
  let rest = randomRatio(rng) * items.reduce((sum, item) => sum + weightOf(item), 0);
  for (const item of items) {
    rest -= weightOf(item);
    if (rest < 0) return item;
  }
  return items.at(-1);
}
