/** A placeholder for an item that was examined and filtered out of a {@link Sifted} list. */
export const passedOver: unique symbol = Symbol('passed over');

/**
 * A lazily filtered list, which can be read only once. Every examined item yields a value: the item
 * itself, or {@link passedOver} if it was filtered out. The reader can therefore pause after any
 * number of steps to let other work run, even if no item matches for a long time.
 */
export type Sifted<Item> = Iterable<Item | typeof passedOver>;

/** Converts each item with `pick`, which may also return {@link passedOver} to leave it out. */
export function* sift<Given, Item>(
  given: Sifted<Given>,
  pick: (item: Given) => Item | typeof passedOver,
): Generator<Item | typeof passedOver> {
  for (const item of given) yield item === passedOver ? passedOver : pick(item);
}

/** Keeps the items that pass the test. Without a test, keeps all items. */
export function keep<Item>(
  given: Sifted<Item>,
  isWanted: ((item: Item) => boolean) | undefined,
): Sifted<Item> {
  if (isWanted === undefined) return given;
  return sift(given, (item) => (isWanted(item) ? item : passedOver));
}

/** Returns all items as an array. Only use this for short lists. */
export function allOf<Item>(list: Sifted<Item>): readonly Item[] {
  const items: Item[] = [];
  for (const item of list) if (item !== passedOver) items.push(item);
  return items;
}
