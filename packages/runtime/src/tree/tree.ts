import { Cursor } from './cursor.js';
import { type DroppedKeys, droppedKeys } from './dropped-keys.js';
import { type LeafFormat, StoredKeys, type TreeEntry } from './leaf-format.js';
import {
  countOf,
  EMPTY_PAGE,
  findValue,
  lastValue,
  newestIndexOf,
  type Page,
  rowsChangedSince,
} from './page.js';
import { PageEditor, type TreeShape } from './page-editor.js';

/** The most items in a leaf. Larger leaves take less memory for each row, and longer to copy. */
export const PAGE_SIZE = 64;

/** Collects the keys and prefixes that a reader depends on, by the name of their tree. */
export interface TreeWatch {
  addKey(tree: string, key: string): void;
  addPrefix(tree: string, prefix: string): void;
}

/**
 * An immutable, sorted map from texts to values. An old version can be kept without a copy:
 * a change to a key only copies the pages above that key, and both versions share all other pages.
 *
 * Source: the B+ tree ("The Ubiquitous B-Tree", Comer, 1979) with path copying (Driscoll et al.,
 * 1989).
 */
export class Tree<Value> {
  /** The name of the table that the tree belongs to. Watches refer to the tree by this name. */
  readonly name: string;
  /** The number of keys. */
  readonly size: number;
  readonly #shape: TreeShape<Value>;
  readonly #root: Page;

  /** Use {@link emptyTree}. All other trees are made by transactions and loaders. */
  constructor(shape: TreeShape<Value>, root: Page) {
    this.name = shape.name;
    this.size = root.entryCount;
    this.#shape = shape;
    this.#root = root;
  }

  get shape(): TreeShape<Value> {
    return this.#shape;
  }

  /** For caches that recognise unchanged parts of the tree by the identity of their pages. */
  get root(): Page {
    return this.#root;
  }

  /** Returns the value of a key. */
  get(key: string): Value | undefined {
    return findValue(this.#shape.format, this.#root, key);
  }

  /**
   * Returns the value of a key, and adds the key to a watch. The watch fires when the key is
   * written or deleted, even if it does not exist yet.
   */
  getWatched(key: string, watch: TreeWatch): Value | undefined {
    watch.addKey(this.name, key);
    return this.get(key);
  }

  /**
   * The entries whose keys begin with `prefix`, in order. An empty prefix gives all entries.
   */
  entries(prefix: string = ''): Iterable<TreeEntry<Value>> {
    return new Cursor(this.#shape.format, this.#root, prefix, prefix);
  }

  /**
   * The same as {@link entries}. Transactions have a method of this name, too; see {@link
   * TreeTransaction.scan}.
   */
  scan(prefix: string): Iterable<TreeEntry<Value>> {
    return this.entries(prefix);
  }

  /**
   * Like {@link entries}, and adds the prefix to a watch. The watch fires when a key with that
   * prefix is written or deleted.
   */
  entriesWatched(prefix: string, watch: TreeWatch): Iterable<TreeEntry<Value>> {
    watch.addPrefix(this.name, prefix);
    return this.entries(prefix);
  }

  /**
   * The newest log index at which a value below `prefix` was changed; 0 if there is none. This
   * visits only the pages at both ends of the range.
   */
  newestIndex(prefix: string = ''): number {
    return newestIndexOf(this.#shape.format, this.#root, prefix);
  }

  /**
   * The values below `prefix` that were changed after a log index, in the order of their keys. This
   * visits only the pages that hold such a value.
   */
  changedSince(prefix: string, index: number): Iterable<Value> {
    return rowsChangedSince(this.#shape.format, this.#root, prefix, index);
  }

  /** The number of keys that begin with `prefix`. They are not visited for this. */
  count(prefix: string): number {
    return countOf(this.#shape.format, this.#root, prefix);
  }

  /** The value of the last key that begins with `prefix`. */
  last(prefix: string): Value | undefined {
    return lastValue(this.#shape.format, this.#root, prefix);
  }

  /** The entries whose keys are `from` or above, in order. */
  entriesFrom(from: string): Iterable<TreeEntry<Value>> {
    return new Cursor(this.#shape.format, this.#root, from, '');
  }

  /** Begins a transaction. This version of the tree does not change. */
  begin(): TreeTransaction<Value> {
    return new TreeTransaction<Value>(this);
  }
}

/** A tree without keys. */
export function emptyTree<Value>(
  name: string,
  format: LeafFormat<Value> = new StoredKeys(),
  pageSize: number = PAGE_SIZE,
): Tree<Value> {
  return new Tree({ name, format, pageSize }, EMPTY_PAGE);
}

/** The result of a transaction: the next version of the tree, and the keys that have changed. */
export interface TreeCommit<Value> {
  readonly tree: Tree<Value>;
  /** Every key that was written or deleted individually. A key may occur twice. */
  readonly keys: readonly string[];
  /**
   * The keys that were deleted by prefix. They are not listed one by one, so recording them takes
   * constant time.
   */
  readonly dropped: readonly DroppedKeys[];
}

/**
 * A transaction on a tree. Its changes are invisible to others until it commits. A page is copied
 * when it is first changed, and changed in place from then on. One transaction with many changes is
 * therefore far faster than one transaction per change.
 */
export class TreeTransaction<Value> {
  readonly #base: Tree<Value>;
  readonly #format: LeafFormat<Value>;
  readonly #editor: PageEditor<Value>;
  #keys: string[] = [];
  #dropped: DroppedKeys[] = [];

  /** Use {@link Tree.begin}. */
  constructor(base: Tree<Value>) {
    this.#base = base;
    this.#format = base.shape.format;
    this.#editor = new PageEditor(base.shape, base.root);
  }

  /** The value of a key, including this transaction's own changes. */
  get(key: string): Value | undefined {
    return findValue(this.#format, this.#editor.root, key);
  }

  /**
   * The entries whose keys begin with `prefix`, including this transaction's own changes.
   *
   * @remarks The result is a copy: later changes would alter the pages while they are being read.
   */
  entries(prefix: string = ''): readonly TreeEntry<Value>[] {
    return [...new Cursor(this.#format, this.#editor.root, prefix, prefix)];
  }

  /** The number of keys that begin with `prefix`, including this transaction's own changes. */
  count(prefix: string): number {
    return countOf(this.#format, this.#editor.root, prefix);
  }

  /** Like {@link Tree.last}, including this transaction's own changes. */
  last(prefix: string): Value | undefined {
    return lastValue(this.#format, this.#editor.root, prefix);
  }

  /** Like {@link Tree.newestIndex}, including this transaction's own changes. */
  newestIndex(prefix: string): number {
    return newestIndexOf(this.#format, this.#editor.root, prefix);
  }

  /**
   * Like {@link entries}, but without a copy. The caller must not change the tree until it has read
   * the last entry.
   */
  scan(prefix: string): Iterable<TreeEntry<Value>> {
    return new Cursor(this.#format, this.#editor.root, prefix, prefix);
  }

  /** Like {@link scan}, for the entries whose keys are `from` or above. */
  scanFrom(from: string): Iterable<TreeEntry<Value>> {
    return new Cursor(this.#format, this.#editor.root, from, '');
  }

  /** Sets the value of a key. If the tree reads keys from its rows, `key` must be the row's. */
  put(key: string, value: Value): void {
    this.#keys.push(key);
    this.#editor.put(key, this.#format.itemOf(key, value));
  }

  /** Deletes a key. @returns whether it existed. */
  delete(key: string): boolean {
    if (this.get(key) === undefined) return false;
    this.#keys.push(key);
    this.#editor.remove(key);
    return true;
  }

  /** Deletes every key that begins with `prefix`. @returns the number of deleted keys. */
  deletePrefix(prefix: string): number {
    const count = this.count(prefix);
    if (count === 0) return 0;
    this.#dropped.push(droppedKeys(this.#format, this.#editor.freeze(), prefix));
    this.#editor.removePrefix(prefix);
    return count;
  }

  /**
   * Ends the transaction and returns the new tree. Later changes through this object do not affect
   * that tree.
   */
  commit(): TreeCommit<Value> {
    const keys = this.#keys;
    const dropped = this.#dropped;
    if (keys.length === 0 && dropped.length === 0) return { tree: this.#base, keys, dropped };
    this.#keys = [];
    this.#dropped = [];
    return { tree: new Tree(this.#base.shape, this.#editor.freeze()), keys, dropped };
  }
}
