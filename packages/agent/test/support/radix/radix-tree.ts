// The tree of release 0.3. Properties compare the present tree with it.
import type { DroppedKeys } from '@konsul/runtime/tree';
import type { ByteString } from '../../../src/store/byte-string.js';
import type { WatchSet } from '../../../src/store/watch-set.js';
import { droppedKeys } from './dropped-keys.js';
import {
  changeIndexOf,
  entriesFrom,
  entriesOf,
  findEntry,
  findPrefix,
  NO_CHILDREN,
  type RadixEntry,
  RadixNode,
} from './radix-node.js';

/**
 * An immutable, sorted map from byte strings to values. An old version can be kept without a copy:
 * a change to a key only copies the path to that key, and both versions share all other nodes.
 *
 * Source: the persistent radix tree idea of "The Adaptive Radix Tree" (Leis et al., 2013, section
 * III, path compression) with path copying (Driscoll et al., 1989).
 */
export class RadixTree<Value> {
  /** The name of the table that the tree belongs to. Watches refer to the tree by this name. */
  readonly name: string;
  /** The number of keys. */
  readonly size: number;
  readonly #root: RadixNode<Value>;

  /** Use {@link emptyTree}. All other trees are made by transactions. */
  constructor(name: string, root: RadixNode<Value>, size: number) {
    this.name = name;
    this.size = size;
    this.#root = root;
  }

  /** For caches that recognise unchanged subtrees by the identity of their nodes. */
  get root(): RadixNode<Value> {
    return this.#root;
  }

  /** Returns the value of a key. */
  get(key: ByteString): Value | undefined {
    return findEntry(this.#root, key)?.value;
  }

  /**
   * Returns the value of a key, and adds the key to a watch. The watch fires when the key is
   * written or deleted, even if it does not exist yet.
   */
  getWatched(key: ByteString, watch: WatchSet): Value | undefined {
    watch.addKey(this.name, key);
    return this.get(key);
  }

  /**
   * The entries whose keys begin with `prefix`, in byte order. An empty prefix gives all entries.
   */
  entries(prefix: ByteString = ''): Iterable<RadixEntry<Value>> {
    const node = findPrefix(this.#root, prefix);
    return node === undefined ? [] : entriesOf(node);
  }

  /**
   * The same as {@link entries}. Transactions have a method of this name, too; see {@link
   * RadixTransaction.scan}.
   */
  scan(prefix: ByteString): Iterable<RadixEntry<Value>> {
    return this.entries(prefix);
  }

  /**
   * Like {@link entries}, and adds the prefix to a watch. The watch fires when a key with that
   * prefix is written or deleted.
   */
  entriesWatched(prefix: ByteString, watch: WatchSet): Iterable<RadixEntry<Value>> {
    watch.addPrefix(this.name, prefix);
    return this.entries(prefix);
  }

  /**
   * The newest log index at which a value below `prefix` was changed; 0 if there is none. This
   * costs no more than finding one key.
   */
  newestIndex(prefix: ByteString = ''): number {
    return findPrefix(this.#root, prefix)?.newestIndex ?? 0;
  }

  /** The number of keys that begin with `prefix`. This costs no more than finding one key. */
  count(prefix: ByteString): number {
    return findPrefix(this.#root, prefix)?.entryCount ?? 0;
  }

  /** The entries whose keys are `from` or above, in byte order. */
  entriesFrom(from: ByteString): Iterable<RadixEntry<Value>> {
    return entriesFrom(this.#root, from);
  }

  /** Begins a transaction. This version of the tree does not change. */
  begin(): RadixTransaction<Value> {
    return new RadixTransaction<Value>(this, this.#root);
  }
}

/** A tree without keys. */
export function emptyTree<Value>(name: string): RadixTree<Value> {
  return new RadixTree(name, new RadixNode<Value>(undefined, ''), 0);
}

/** The result of a transaction: the next version of the tree, and the keys that have changed. */
export interface RadixCommit<Value> {
  readonly tree: RadixTree<Value>;
  /** Every key that was written or deleted individually. A key may occur twice. */
  readonly keys: readonly ByteString[];
  /**
   * The keys that were deleted by prefix. They are not listed one by one, so recording them takes
   * constant time.
   */
  readonly dropped: readonly DroppedKeys[];
}

/**
 * A transaction on a tree. Its changes are invisible to others until it commits. A node is copied
 * when it is first changed, and changed in place from then on. One transaction with many changes is
 * therefore far faster than one transaction per change.
 */
export class RadixTransaction<Value> {
  readonly #base: RadixTree<Value>;
  #root: RadixNode<Value>;
  #size: number;
  #keys: ByteString[] = [];
  #dropped: DroppedKeys[] = [];
  /** Identifies the nodes that this transaction has made. */
  #owner: object = {};

  /** Use {@link RadixTree.begin}. */
  constructor(base: RadixTree<Value>, root: RadixNode<Value>) {
    this.#base = base;
    this.#root = root;
    this.#size = base.size;
  }

  /** The value of a key, including this transaction's own changes. */
  get(key: ByteString): Value | undefined {
    return findEntry(this.#root, key)?.value;
  }

  /**
   * The entries whose keys begin with `prefix`, including this transaction's own changes.
   *
   * @remarks The result is a copy: later changes would alter the nodes while they are being read.
   */
  entries(prefix: ByteString = ''): readonly RadixEntry<Value>[] {
    const node = findPrefix(this.#root, prefix);
    return node === undefined ? [] : [...entriesOf(node)];
  }

  /** The number of keys that begin with `prefix`, including this transaction's own changes. */
  count(prefix: ByteString): number {
    return findPrefix(this.#root, prefix)?.entryCount ?? 0;
  }

  /**
   * Like {@link entries}, but without a copy. The caller must not change the tree until it has read
   * the last entry.
   */
  scan(prefix: ByteString): Iterable<RadixEntry<Value>> {
    const node = findPrefix(this.#root, prefix);
    return node === undefined ? [] : entriesOf(node);
  }

  /** Sets the value of a key. */
  put(key: ByteString, value: Value): void {
    this.#keys.push(key);
    // The value's log index becomes the `newestIndex` of every subtree that contains the key, since
    // log indexes only grow.
    const index = changeIndexOf(value);
    let node = this.#ownRoot();
    let depth = 0;
    while (depth < key.length) {
      if (index > node.newestIndex) node.newestIndex = index;
      // Count the key as new. If it turns out to exist already, a second walk down the tree undoes
      // the increment.
      node.entryCount += 1;
      const position = node.childPosition(key.charCodeAt(depth));
      if (position < 0) {
        const leaf = new RadixNode<Value>(this.#owner, key.slice(depth));
        node.insertChild(-1 - position, leaf);
        node = leaf;
        break;
      }
      const child = this.#ownChild(node, position);
      const shared = sharedLength(child.edge, key, depth);
      depth += shared;
      node = shared === child.edge.length ? child : this.#split(node, position, shared);
    }
    if (index > node.newestIndex) node.newestIndex = index;
    node.entryCount += 1;
    if (node.entry === undefined) this.#size += 1;
    else for (const passed of this.#ownPath(key)) passed.entryCount -= 1;
    node.entry = { key, value };
  }

  /** Deletes a key. @returns whether it existed. */
  delete(key: ByteString): boolean {
    if (findEntry(this.#root, key) === undefined) return false;
    this.#keys.push(key);
    this.#size -= 1;
    const path = this.#ownPath(key);
    const node = path[path.length - 1] as RadixNode<Value>;
    node.entry = undefined;
    this.#contract(path);
    return true;
  }

  /** Deletes every key that begins with `prefix`. @returns the number of deleted keys. */
  deletePrefix(prefix: ByteString): number {
    const doomed = findPrefix(this.#root, prefix);
    if (doomed === undefined) return 0;
    const count = doomed.entryCount;
    if (count === 0) return 0;
    this.#dropped.push(droppedKeys(this.#root, prefix));
    this.#size -= count;
    if (doomed === this.#root) {
      this.#root = new RadixNode<Value>(this.#owner, '');
      return count;
    }
    const path = this.#ownPath(prefix);
    const node = path[path.length - 1] as RadixNode<Value>;
    node.entry = undefined;
    node.children = NO_CHILDREN;
    this.#contract(path);
    return count;
  }

  /**
   * Ends the transaction and returns the new tree. Later changes through this object do not affect
   * that tree.
   */
  commit(): RadixCommit<Value> {
    const keys = this.#keys;
    const dropped = this.#dropped;
    if (keys.length === 0 && dropped.length === 0) return { tree: this.#base, keys, dropped };
    this.#owner = {};
    this.#keys = [];
    this.#dropped = [];
    return { tree: new RadixTree(this.#base.name, this.#root, this.#size), keys, dropped };
  }

  #ownRoot(): RadixNode<Value> {
    if (this.#root.owner !== this.#owner) this.#root = this.#root.copyFor(this.#owner);
    return this.#root;
  }

  #ownChild(parent: RadixNode<Value>, position: number): RadixNode<Value> {
    const child = parent.children[position] as RadixNode<Value>;
    if (child.owner === this.#owner) return child;
    const copy = child.copyFor(this.#owner);
    parent.setChild(position, copy);
    return copy;
  }

  /**
   * Makes all nodes from the root to the end of `prefix` changeable by this transaction. Some key
   * must begin with `prefix`. If `prefix` ends inside an edge, the path ends at the node below that
   * edge.
   */
  #ownPath(prefix: ByteString): RadixNode<Value>[] {
    let node = this.#ownRoot();
    const path = [node];
    for (let depth = 0; depth < prefix.length; depth += node.edge.length) {
      node = this.#ownChild(node, node.childPosition(prefix.charCodeAt(depth)));
      path.push(node);
    }
    return path;
  }

  /** Inserts a node between a parent and its child, after `shared` bytes of the child's edge. */
  #split(parent: RadixNode<Value>, position: number, shared: number): RadixNode<Value> {
    const child = parent.children[position] as RadixNode<Value>;
    const fork = new RadixNode<Value>(this.#owner, child.edge.slice(0, shared));
    fork.newestIndex = child.newestIndex;
    fork.entryCount = child.entryCount;
    child.setEdge(child.edge.slice(shared));
    fork.insertChild(0, child);
    parent.setChild(position, fork);
    return fork;
  }

  /**
   * Tidies a path after a removal at its end: removes useless nodes, and updates the index and
   * entry count of the others.
   */
  #contract(path: readonly RadixNode<Value>[]): void {
    this.#removeUseless(path);
    for (let at = path.length - 1; at >= 0; at -= 1) path[at]?.sumUp();
  }

  #removeUseless(path: readonly RadixNode<Value>[]): void {
    let node = path[path.length - 1] as RadixNode<Value>;
    const parent = path[path.length - 2];
    if (parent === undefined) return;
    if (node.entry === undefined && node.children.length === 0) {
      parent.children = parent.children.filter((child) => child !== node);
      node = parent;
    }
    const isRoot = node === path[0];
    if (isRoot || node.entry !== undefined || node.children.length !== 1) return;
    const only = this.#ownChild(node, 0);
    node.edge += only.edge;
    node.entry = only.entry;
    node.children = only.children;
  }
}

/**
 * The length of the common prefix of `edge` and the part of `key` that starts at `depth`. Their
 * first bytes must be equal.
 */
function sharedLength(edge: ByteString, key: ByteString, depth: number): number {
  const length = Math.min(edge.length, key.length - depth);
  let shared = 1;
  while (shared < length && edge.charCodeAt(shared) === key.charCodeAt(depth + shared)) shared += 1;
  return shared;
}
