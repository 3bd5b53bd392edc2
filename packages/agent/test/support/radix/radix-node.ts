import type { ByteString } from '../../../src/store/byte-string.js';

/**
 * A key and its value. All versions of a tree share this object until one of them changes the key.
 */
export interface RadixEntry<Value> {
  readonly key: ByteString;
  readonly value: Value;
}

/**
 * The empty array of children that all leaves share. Most nodes are leaves, and an array for each
 * would waste memory.
 */
export const NO_CHILDREN: readonly never[] = [];

/**
 * One node of a radix tree. Nodes of a committed tree are never changed. Only the transaction that
 * made a node, identified by `owner`, may change it, and only until it commits.
 */
export class RadixNode<Value> {
  owner: object | undefined;
  /** The key bytes on the edge from the parent to this node; empty only at the root. */
  edge: ByteString;
  /** The first byte of the edge. A search reads it here, without loading the string. */
  first: number;
  entry: RadixEntry<Value> | undefined;
  /** The child nodes, sorted by the first byte of their edges, which all differ. */
  children: readonly RadixNode<Value>[];
  /** The newest log index at which a value in this subtree was changed; 0: no value has one. */
  newestIndex: number;
  /** The number of entries in this subtree. */
  entryCount: number;

  constructor(owner: object | undefined, edge: ByteString) {
    this.owner = owner;
    this.edge = edge;
    this.first = edge === '' ? 0 : edge.charCodeAt(0);
    this.entry = undefined;
    this.children = NO_CHILDREN;
    this.newestIndex = 0;
    this.entryCount = 0;
  }

  /** A copy that `owner` may change. The children are shared. */
  copyFor(owner: object): RadixNode<Value> {
    const copy = new RadixNode<Value>(owner, this.edge);
    copy.entry = this.entry;
    if (this.children.length > 0) copy.children = this.children.slice();
    copy.newestIndex = this.newestIndex;
    copy.entryCount = this.entryCount;
    return copy;
  }

  /**
   * Updates the index and the entry count of this node from its children, after something was
   * removed.
   */
  sumUp(): void {
    let newest = this.entry === undefined ? 0 : changeIndexOf(this.entry.value);
    let count = this.entry === undefined ? 0 : 1;
    for (const child of this.children) {
      newest = Math.max(newest, child.newestIndex);
      count += child.entryCount;
    }
    this.newestIndex = newest;
    this.entryCount = count;
  }

  /** Replaces the edge. The new edge may begin with a different byte. */
  setEdge(edge: ByteString): void {
    this.edge = edge;
    this.first = edge.charCodeAt(0);
  }

  /** Replaces the child at a position. */
  setChild(position: number, child: RadixNode<Value>): void {
    (this.children as RadixNode<Value>[])[position] = child;
  }

  /**
   * Adds a child. The array is replaced by a new one, because the JavaScript engine reserves space
   * for 17 children when an array grows in place.
   */
  insertChild(position: number, child: RadixNode<Value>): void {
    const before = this.children;
    const children = new Array<RadixNode<Value>>(before.length + 1);
    for (let at = 0; at < children.length; at += 1) {
      children[at] =
        at === position ? child : (before[at < position ? at : at - 1] as typeof child);
    }
    this.children = children;
  }

  /** The child whose edge begins with `code`. */
  child(code: number): RadixNode<Value> | undefined {
    const at = this.childPosition(code);
    return at < 0 ? undefined : this.children[at];
  }

  /**
   * The position of the child whose edge begins with `code`. If there is none, returns `-1 - p`,
   * where p is the position at which it would be inserted.
   */
  childPosition(code: number): number {
    const children = this.children;
    let low = 0;
    let high = children.length - 1;
    while (low <= high) {
      const middle = (low + high) >> 1;
      const found = (children[middle] as RadixNode<Value>).first;
      if (found === code) return middle;
      if (found < code) low = middle + 1;
      else high = middle - 1;
    }
    return -1 - low;
  }
}

/** The log index at which a value was last changed; 0 if it has none. */
export function changeIndexOf(value: unknown): number {
  if (typeof value === 'number') return value;
  if (typeof value !== 'object' || value === null) return 0;
  const { modifyIndex, index } = value as {
    readonly modifyIndex?: number;
    readonly index?: number;
  };
  return modifyIndex ?? index ?? 0;
}

/** The entry of `key` under `root`. */
export function findEntry<Value>(
  root: RadixNode<Value>,
  key: ByteString,
): RadixEntry<Value> | undefined {
  let node = root;
  let depth = 0;
  while (depth < key.length) {
    const child = node.child(key.charCodeAt(depth));
    if (child === undefined || !key.startsWith(child.edge, depth)) return undefined;
    node = child;
    depth += child.edge.length;
  }
  return node.entry;
}

/** The node whose subtree contains exactly the keys that begin with `prefix`. */
export function findPrefix<Value>(
  root: RadixNode<Value>,
  prefix: ByteString,
): RadixNode<Value> | undefined {
  let node = root;
  let depth = 0;
  while (depth < prefix.length) {
    const child = node.child(prefix.charCodeAt(depth));
    if (child === undefined) return undefined;
    const wanted = prefix.length - depth;
    const isMatch =
      wanted < child.edge.length
        ? child.edge.startsWith(prefix.slice(depth))
        : prefix.startsWith(child.edge, depth);
    if (!isMatch) return undefined;
    node = child;
    depth += child.edge.length;
  }
  return node;
}

/** The entries of a subtree in key order. */
export function* entriesOf<Value>(root: RadixNode<Value>): Generator<RadixEntry<Value>> {
  yield* drain([root]);
}

/** The entries of a subtree whose keys are `from` or above, in key order. */
export function* entriesFrom<Value>(
  root: RadixNode<Value>,
  from: ByteString,
): Generator<RadixEntry<Value>> {
  const stack: RadixNode<Value>[] = [];
  let node = root;
  let depth = 0;
  for (;;) {
    if (depth >= from.length) {
      stack.push(node);
      break;
    }
    const position = node.childPosition(from.charCodeAt(depth));
    const above = position < 0 ? -1 - position : position + 1;
    for (let at = node.children.length - 1; at >= above; at -= 1) {
      stack.push(node.children[at] as RadixNode<Value>);
    }
    if (position < 0) break;
    const child = node.children[position] as RadixNode<Value>;
    const wanted = from.slice(depth, depth + child.edge.length);
    if (child.edge !== wanted) {
      // The edge differs from `from`, so the keys of this child are either all above or all below
      // `from`. Comparing the edge shows which.
      if (child.edge > wanted) stack.push(child);
      break;
    }
    node = child;
    depth += child.edge.length;
  }
  yield* drain(stack);
}

/**
 * Yields the entries of all subtrees on the stack, beginning with the last subtree. Empties the
 * stack.
 */
function* drain<Value>(stack: RadixNode<Value>[]): Generator<RadixEntry<Value>> {
  for (let node = stack.pop(); node !== undefined; node = stack.pop()) {
    const children = node.children;
    for (let at = children.length - 1; at >= 0; at -= 1) {
      stack.push(children[at] as RadixNode<Value>);
    }
    if (node.entry !== undefined) yield node.entry;
  }
}
