import { filteredOut } from './filtered.js';
import { entriesOf, type RadixNode } from './radix-node.js';
import type { RadixTree } from './radix-tree.js';

/** The most entries in one digest, and so the most that a change to one key makes obsolete. */
export const DIGEST_COUNT_MAX = 128;

/**
 * Condenses a tree run by run, and caches the digest of each run. A read of a whole table then
 * visits only the runs that have changed since the last read.
 *
 * A run is a subtree, and its digest is stored under the subtree's root. Nodes never change, and a
 * write replaces all nodes above its key. So a digest needs no invalidation: it is right for every
 * version of the tree that contains its node, and is collected together with the node.
 */
export class SubtreeDigests<Value, Digest extends object> {
  readonly #digests: WeakMap<RadixNode<Value>, Digest> = new WeakMap();
  readonly #condense: (values: readonly Value[]) => Digest;

  /** @param condense must depend on nothing but the values, which come in key order. */
  constructor(condense: (values: readonly Value[]) => Digest) {
    this.#condense = condense;
  }

  /** The digests of all runs in key order, with a {@link filteredOut} for each visited entry. */
  *of(tree: RadixTree<Value>): Generator<Digest | typeof filteredOut> {
    const stack = [tree.root];
    for (let node = stack.pop(); node !== undefined; node = stack.pop()) {
      if (node.entryCount <= DIGEST_COUNT_MAX) {
        const digest = this.#digests.get(node);
        // The CommonJS build turns the right side of `??` into a function, which cannot yield.
        yield digest === undefined ? yield* this.#digest(node) : digest;
        continue;
      }
      if (node.entry !== undefined) yield this.#condense([node.entry.value]);
      for (let at = node.children.length - 1; at >= 0; at -= 1) {
        stack.push(node.children[at] as RadixNode<Value>);
      }
    }
  }

  *#digest(node: RadixNode<Value>): Generator<typeof filteredOut, Digest> {
    const values: Value[] = [];
    for (const { value } of entriesOf(node)) {
      values.push(value);
      yield filteredOut;
    }
    const digest = this.#condense(values);
    this.#digests.set(node, digest);
    return digest;
  }
}
