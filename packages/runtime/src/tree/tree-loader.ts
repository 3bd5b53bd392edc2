import { EQUAL, type LeafFormat } from './leaf-format.js';
import { findValue, leafFor } from './page.js';
import { PageEditor, type TreeShape } from './page-editor.js';
import { Tree } from './tree.js';

/**
 * Builds a tree that nobody watches yet, so no keys are noted. Rows in ascending order fill whole
 * leaves without a search; all others are inserted one by one.
 */
export class TreeLoader<Value> {
  readonly #shape: TreeShape<Value>;
  readonly #format: LeafFormat<Value>;
  readonly #editor: PageEditor<Value>;
  /** The ascending items that wait for their leaf. They are above all keys in the editor. */
  #pending: unknown[] = [];
  #highest: unknown;
  /** The place after the last lookup. Keys are mostly asked for in their order. */
  #next: { readonly items: readonly unknown[]; at: number } | undefined;

  /** @param empty a tree without rows. */
  constructor(empty: Tree<Value>) {
    this.#shape = empty.shape;
    this.#format = empty.shape.format;
    this.#editor = new PageEditor(empty.shape, empty.root);
  }

  /**
   * Sets the value of a key, and returns the value that it replaces.
   *
   * @param key is ignored by a tree that reads keys from its rows.
   */
  put(key: string, value: Value): Value | undefined {
    this.#next = undefined;
    const item = this.#format.itemOf(key, value);
    if (this.#isHighest(item)) {
      this.#highest = item;
      if (this.#pending.push(item) === this.#shape.pageSize) this.#flush();
      return undefined;
    }
    this.#flush();
    const ownKey = this.#format.keyOf(item);
    const former = findValue(this.#format, this.#editor.root, ownKey);
    this.#editor.put(ownKey, item);
    return former;
  }

  delete(key: string): void {
    this.#next = undefined;
    this.#flush();
    if (findValue(this.#format, this.#editor.root, key) !== undefined) this.#editor.remove(key);
  }

  /** The value of a key. Call it only when the rows are complete, since it ends the present leaf. */
  get(key: string): Value | undefined {
    const expected = this.#takeNext(key);
    if (expected !== undefined) return expected;
    this.#flush();
    const { items } = leafFor(this.#editor.root, key);
    this.#next = { items, at: this.#format.search(items, key) };
    return this.#takeNext(key);
  }

  finish(): Tree<Value> {
    this.#flush();
    return new Tree(this.#shape, this.#editor.freeze());
  }

  #takeNext(key: string): Value | undefined {
    const next = this.#next;
    if (next === undefined || next.at === next.items.length) return undefined;
    if (this.#format.compare(next.items[next.at], key) !== EQUAL) return undefined;
    return this.#format.rowOf(next.items[next.at++]);
  }

  #isHighest(item: unknown): boolean {
    const format = this.#format;
    const highest = this.#highest;
    if (highest === undefined) return true;
    return format.precedes?.(highest, item) ?? format.keyOf(highest) < format.keyOf(item);
  }

  #flush(): void {
    const items = this.#pending;
    if (items.length === 0) return;
    this.#pending = [];
    if (items.length === this.#shape.pageSize) this.#editor.append(items.slice());
    else for (const item of items) this.#editor.put(this.#format.keyOf(item), item);
  }
}
