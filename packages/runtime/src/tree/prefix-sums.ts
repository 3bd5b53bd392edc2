import { type Page, visitRange } from './page.js';
import type { Tree } from './tree.js';

/**
 * Adds up a number over the rows below a prefix. It remembers the sum of each page, so a later version
 * of the tree costs only its changed pages.
 */
export class PrefixSums<Value> {
  readonly #sums = new WeakMap<Page, number>();

  /**
   * Yields after each leaf that it has read.
   *
   * @param amountOf - must give the same number for a row in all calls.
   */
  *of(
    tree: Tree<Value>,
    prefix: string,
    amountOf: (row: Value) => number,
  ): Generator<undefined, number> {
    const { format } = tree.shape;
    const sumOf = (items: readonly unknown[]): number =>
      items.reduce<number>((sum, item) => sum + amountOf(format.rowOf(item)), 0);
    const pages: Page[] = [];
    let sum = 0;
    visitRange(format, tree.root, prefix, {
      page: (page) => void pages.push(page),
      part({ items }, from, to) {
        sum += sumOf(items.slice(from, to));
      },
    });
    yield;
    for (const page of pages) sum += yield* this.#ofPage(page, sumOf);
    return sum;
  }

  *#ofPage(page: Page, sumOf: (items: readonly unknown[]) => number): Generator<undefined, number> {
    const known = this.#sums.get(page);
    if (known !== undefined) return known;
    let sum = 0;
    if (page.isLeaf) sum = sumOf(page.items);
    else for (const child of page.items) sum += yield* this.#ofPage(child as Page, sumOf);
    this.#sums.set(page, sum);
    if (page.isLeaf) yield;
    return sum;
  }
}
