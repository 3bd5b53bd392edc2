import { type Page, visitRange } from './page.js';
import type { Tree } from './tree.js';

export interface PrefixSumsOptions {
  /** Sums are taken modulo this number, so that a checksum stays exact. Default: none. */
  readonly modulus?: number;
  /** Whether {@link PrefixSums.of} also yields after each row, for amounts that take long to compute. */
  readonly yieldsEachRow?: boolean;
}

type ItemAmount = (item: unknown) => number;

/**
 * Adds up a number over the rows below a prefix. It remembers the sum of each page, so a later version
 * of the tree costs only its changed pages.
 */
export class PrefixSums<Value> {
  readonly #sums = new WeakMap<Page, number>();
  readonly #add: (sum: number, amount: number) => number;
  readonly #yieldsEachRow: boolean;

  constructor({ modulus, yieldsEachRow = false }: PrefixSumsOptions = {}) {
    this.#add = (sum, amount) => (modulus === undefined ? sum + amount : (sum + amount) % modulus);
    this.#yieldsEachRow = yieldsEachRow;
  }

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
    const itemAmount: ItemAmount = (item) => amountOf(format.rowOf(item));
    const pages: Page[] = [];
    const ends: unknown[] = [];
    visitRange(format, tree.root, prefix, {
      page: (page) => void pages.push(page),
      part: ({ items }, from, to) => void ends.push(...items.slice(from, to)),
    });
    let sum = yield* this.#ofRows(ends, itemAmount);
    for (const page of pages) sum = this.#add(sum, yield* this.#ofPage(page, itemAmount));
    return sum;
  }

  *#ofPage(page: Page, amountOf: ItemAmount): Generator<undefined, number> {
    const known = this.#sums.get(page);
    if (known !== undefined) return known;
    let sum = page.isLeaf ? yield* this.#ofRows(page.items, amountOf) : 0;
    for (const child of page.isLeaf ? [] : (page.items as Page[])) {
      sum = this.#add(sum, yield* this.#ofPage(child, amountOf));
    }
    this.#sums.set(page, sum);
    return sum;
  }

  *#ofRows(items: readonly unknown[], amountOf: ItemAmount): Generator<undefined, number> {
    let sum = 0;
    for (const item of items) {
      sum = this.#add(sum, amountOf(item));
      if (this.#yieldsEachRow) yield;
    }
    yield;
    return sum;
  }
}
