import { ABOVE, EQUAL, type LeafFormat } from './leaf-format.js';

/**
 * A page of a B+ tree. Pages of a committed tree are never changed. Only the editor that made a
 * page, identified by `owner`, may change it.
 */
export interface Page {
  readonly owner: number;
  readonly isLeaf: boolean;
  /** The items of a leaf, or else the child pages, in key order. The array has no spare room. */
  items: unknown[];
  /** Exactly the lowest key below this page, so that no page keeps a deleted key in memory. */
  firstKey: string;
  /** The number of rows below this page. */
  entryCount: number;
  /** The newest log index at which one of these rows was changed; 0: no row has one. */
  newestIndex: number;
}

export const EMPTY_PAGE: Page = {
  owner: 0,
  isLeaf: true,
  items: [],
  firstKey: '',
  entryCount: 0,
  newestIndex: 0,
};

/** The log index at which a value was last changed: the value, or its `modifyIndex` or `index`; else 0. */
export function changeIndexOf(value: unknown): number {
  if (typeof value === 'number') return value;
  if (typeof value !== 'object' || value === null) return 0;
  const row = value as { readonly modifyIndex?: number; readonly index?: number };
  return row.modifyIndex ?? row.index ?? 0;
}

/** The position of the child in which `key` belongs. */
export function childFor({ items }: Page, key: string): number {
  let low = 0;
  let high = items.length - 1;
  while (low < high) {
    const middle = (low + high + 1) >> 1;
    if ((items[middle] as Page).firstKey <= key) low = middle;
    else high = middle - 1;
  }
  return low;
}

/** The position of the last child that may hold a key with this prefix. `first` is the first. */
export function lastChildFor({ items }: Page, prefix: string, first: number): number {
  let low = first;
  let high = items.length - 1;
  while (low < high) {
    const middle = (low + high + 1) >> 1;
    if ((items[middle] as Page).firstKey.startsWith(prefix)) low = middle;
    else high = middle - 1;
  }
  return low;
}

/** The position in a leaf after the last item with this prefix. The search begins at `from`. */
export function endFor<Value>(
  format: LeafFormat<Value>,
  { items }: Page,
  prefix: string,
  from: number,
): number {
  let low = from;
  let high = items.length;
  // Most ranges either fill the leaf or are very short, so try these cases first.
  if (low === 0 && high > 0 && format.compare(items[high - 1], prefix) !== ABOVE) return high;
  while (low < high) {
    const middle = low < from + 2 ? low : (low + high) >> 1;
    if (format.compare(items[middle], prefix) === ABOVE) high = middle;
    else low = middle + 1;
  }
  return low;
}

/** The leaf in which `key` belongs. */
export function leafFor(root: Page, key: string): Page {
  let page = root;
  while (!page.isLeaf) page = page.items[childFor(page, key)] as Page;
  return page;
}

/** The value of `key` below `root`. */
export function findValue<Value>(
  format: LeafFormat<Value>,
  root: Page,
  key: string,
): Value | undefined {
  const { items } = leafFor(root, key);
  const item = items[format.search(items, key)];
  return item !== undefined && format.compare(item, key) === EQUAL ? format.rowOf(item) : undefined;
}

/** The value of the last key with this prefix. */
export function lastValue<Value>(
  format: LeafFormat<Value>,
  root: Page,
  prefix: string,
): Value | undefined {
  let page = root;
  while (!page.isLeaf)
    page = page.items[lastChildFor(page, prefix, childFor(page, prefix))] as Page;
  const from = format.search(page.items, prefix);
  const end = endFor(format, page, prefix, from);
  return end > from ? format.rowOf(page.items[end - 1]) : undefined;
}

/** Receives the rows of a range: as whole pages, and at both ends as parts of leaves. */
export interface RangeVisitor {
  page(page: Page): void;
  part(leaf: Page, from: number, to: number): void;
}

/** @param isEndInside whether the key that follows this page is known to have the prefix. */
export function visitRange<Value>(
  format: LeafFormat<Value>,
  page: Page,
  prefix: string,
  visitor: RangeVisitor,
  isEndInside: boolean = prefix === '',
): void {
  if (isEndInside && page.firstKey.startsWith(prefix)) {
    visitor.page(page);
  } else if (page.isLeaf) {
    const from = format.search(page.items, prefix);
    visitor.part(page, from, endFor(format, page, prefix, from));
  } else {
    const first = childFor(page, prefix);
    const last = lastChildFor(page, prefix, first);
    for (let at = first; at <= last; at += 1) {
      const child = page.items[at] as Page;
      if (at > first && at < last) visitor.page(child);
      else visitRange(format, child, prefix, visitor, at < last || isEndInside);
    }
  }
}

/** The number of keys with this prefix. */
export function countOf<Value>(format: LeafFormat<Value>, root: Page, prefix: string): number {
  let count = 0;
  visitRange(format, root, prefix, {
    page({ entryCount }) {
      count += entryCount;
    },
    part(_leaf, from, to) {
      count += to - from;
    },
  });
  return count;
}

/** The newest log index of the rows with this prefix; 0 if there is none. */
export function newestIndexOf<Value>(
  format: LeafFormat<Value>,
  root: Page,
  prefix: string,
): number {
  let newest = 0;
  visitRange(format, root, prefix, {
    page({ newestIndex }) {
      newest = Math.max(newest, newestIndex);
    },
    part({ items }, from, to) {
      for (let at = from; at < to; at += 1) {
        newest = Math.max(newest, changeIndexOf(format.rowOf(items[at])));
      }
    },
  });
  return newest;
}

/** The rows with this prefix whose log index is above `index`, in order. Older pages are skipped. */
export function* rowsChangedSince<Value>(
  format: LeafFormat<Value>,
  page: Page,
  prefix: string,
  index: number,
): Generator<Value> {
  if (page.newestIndex <= index) return;
  const { items, isLeaf } = page;
  const from = isLeaf ? format.search(items, prefix) : childFor(page, prefix);
  const end = isLeaf ? endFor(format, page, prefix, from) : lastChildFor(page, prefix, from) + 1;
  for (let at = from; at < end; at += 1) {
    if (!isLeaf) yield* rowsChangedSince(format, items[at] as Page, prefix, index);
    else if (changeIndexOf(format.rowOf(items[at])) > index) yield format.rowOf(items[at]);
  }
}
