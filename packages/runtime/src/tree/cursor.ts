import type { LeafFormat, TreeEntry } from './leaf-format.js';
import { childFor, endFor, type Page } from './page.js';

/** A page above the cursor's leaf, and the child that leads to the leaf. */
interface Ancestor {
  readonly page: Page;
  at: number;
  readonly parent: Ancestor | undefined;
}

/**
 * Iterates over the entries from a key on, as long as they have a prefix. It looks for the end of
 * the prefix once in each leaf, and not at each row.
 */
export class Cursor<Value> implements IterableIterator<TreeEntry<Value>> {
  readonly #format: LeafFormat<Value>;
  readonly #prefix: string;
  #parent: Ancestor | undefined;
  #items: readonly unknown[];
  #at: number;
  #end: number;

  /** @param from must begin with `prefix`. */
  constructor(format: LeafFormat<Value>, root: Page, from: string, prefix: string) {
    let page = root;
    let parent: Ancestor | undefined;
    while (!page.isLeaf) {
      parent = { page, at: childFor(page, from), parent };
      page = page.items[parent.at] as Page;
    }
    this.#format = format;
    this.#prefix = prefix;
    this.#parent = parent;
    this.#items = page.items;
    this.#at = format.search(page.items, from);
    this.#end = endFor(format, page, prefix, this.#at);
  }

  [Symbol.iterator](): this {
    return this;
  }

  next(): IteratorResult<TreeEntry<Value>> {
    const done = this.#at === this.#end && !this.#enterNextLeaf();
    const value = done ? undefined : this.#format.entryOf(this.#items[this.#at++]);
    // One place of allocation lets the engine leave this object out.
    return { done, value } as IteratorResult<TreeEntry<Value>>;
  }

  /** @returns whether there is a further leaf with entries of the range. */
  #enterNextLeaf(): boolean {
    if (this.#end < this.#items.length) return false;
    let parent = this.#parent;
    while (parent !== undefined && parent.at === parent.page.items.length - 1) {
      parent = parent.parent;
    }
    if (parent === undefined) return false;
    let page = parent.page.items[parent.at + 1] as Page;
    if (!page.firstKey.startsWith(this.#prefix)) return false;
    parent.at += 1;
    for (; !page.isLeaf; page = page.items[0] as Page) parent = { page, at: 0, parent };
    this.#parent = parent;
    this.#items = page.items;
    this.#at = 0;
    this.#end = endFor(this.#format, page, this.#prefix, 0);
    return true;
  }
}
