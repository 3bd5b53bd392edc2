import { type Rng, randomBelow } from '@konsul/runtime/core/internal';

/** Draws one item of a list, which must not be empty. */
export function drawn<Item>(rng: Rng, items: readonly Item[]): Item {
  return items[randomBelow(rng, items.length)] as Item;
}
