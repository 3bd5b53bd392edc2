/** A placeholder for an item that was examined and filtered out of a {@link Filtered} list. */
export const filteredOut: unique symbol = Symbol('passed over');

/**
 * A lazily filtered list, which can be read only once. Every examined item yields a value: the item
 * itself, or {@link filteredOut} if it was filtered out. The reader can therefore pause after any
 * number of steps to let other work run, even if no item matches for a long time.
 */
export type Filtered<Item> = Iterable<Item | typeof filteredOut>;

/** Converts each item with `pick`, which may also return {@link filteredOut} to leave it out. */
export function* filterMap<Given, Item>(
  given: Filtered<Given>,
  pick: (item: Given) => Item | typeof filteredOut,
): Generator<Item | typeof filteredOut> {
  for (const item of given) yield item === filteredOut ? filteredOut : pick(item);
}

/** Keeps the items that pass the test. Without a test, keeps all items. */
export function keep<Item>(
  given: Filtered<Item>,
  isWanted: ((item: Item) => boolean) | undefined,
): Filtered<Item> {
  if (isWanted === undefined) return given;
  return filterMap(given, (item) => (isWanted(item) ? item : filteredOut));
}

/** Returns all items as an array. Only use this for short lists. */
export function allOf<Item>(list: Filtered<Item>): readonly Item[] {
  const items: Item[] = [];
  for (const item of list) if (item !== filteredOut) items.push(item);
  return items;
}
