import { Cursor, type Page, type Tree } from '@konsul/runtime/tree';
import { filteredOut } from './filtered.js';

/** The most entries in one digest, and so the most that a change to one key makes obsolete. */
export const DIGEST_COUNT_MAX = 128;

/**
 * Condenses a tree run by run, and caches the digest of each run. A read of a whole table then
 * visits only the runs that have changed since the last read.
 *
 * A run is a subtree, and its digest is stored under the subtree's root. Pages never change, and a
 * write replaces all pages above its key. So a digest needs no invalidation: it is right for every
 * version of the tree that contains its page, and is collected together with the page.
 */
export class SubtreeDigests<Value, Digest extends object> {
  readonly #digests: WeakMap<Page, Digest> = new WeakMap();
  readonly #condense: (values: readonly Value[]) => Digest;

  /** @param condense must depend on nothing but the values, which come in key order. */
  constructor(condense: (values: readonly Value[]) => Digest) {
    this.#condense = condense;
  }

  /** The digests of all runs in key order, with a {@link filteredOut} for each visited entry. */
  *of(tree: Tree<Value>): Generator<Digest | typeof filteredOut> {
    const stack = [tree.root];
    for (let page = stack.pop(); page !== undefined; page = stack.pop()) {
      if (page.isLeaf || page.entryCount <= DIGEST_COUNT_MAX) {
        const digest = this.#digests.get(page);
        // The CommonJS build turns the right side of `??` into a function, which cannot yield.
        yield digest === undefined ? yield* this.#digest(tree, page) : digest;
        continue;
      }
      for (let at = page.items.length - 1; at >= 0; at -= 1) stack.push(page.items[at] as Page);
    }
  }

  *#digest(tree: Tree<Value>, page: Page): Generator<typeof filteredOut, Digest> {
    const values: Value[] = [];
    for (const { value } of new Cursor(tree.shape.format, page, '', '')) {
      values.push(value);
      yield filteredOut;
    }
    const digest = this.#condense(values);
    this.#digests.set(page, digest);
    return digest;
  }
}
