import { EQUAL, type LeafFormat } from './leaf-format.js';
import { changeIndexOf, childFor, EMPTY_PAGE, endFor, lastChildFor, type Page } from './page.js';

/** The properties that all versions of a tree have in common. */
export interface TreeShape<Value> {
  readonly name: string;
  readonly format: LeafFormat<Value>;
  /** The most items in a leaf; at least 4. */
  readonly pageSize: number;
}

/** The most children of a page above the leaves. Every write copies several such pages. */
const CHILD_COUNT_MAX = 24;

/** The most items in a page. */
export function mostItemsOf(pageSize: number, { isLeaf }: Page): number {
  return isLeaf ? pageSize : Math.min(pageSize, CHILD_COUNT_MAX);
}

/** The fewest items in any page but the root. */
export function leastItemsOf(pageSize: number, page: Page): number {
  return Math.max(2, mostItemsOf(pageSize, page) >> 2);
}

let lastOwner = 0;

/**
 * Changes a tree, and keeps it balanced. A page is copied when it is first changed, and changed in
 * place from then on.
 */
export class PageEditor<Value> {
  root: Page;
  readonly #format: LeafFormat<Value>;
  readonly #pageSize: number;
  #owner = ++lastOwner;

  constructor({ format, pageSize }: TreeShape<Value>, root: Page) {
    this.root = root;
    this.#format = format;
    this.#pageSize = pageSize;
  }

  /** Returns the present root, which later changes leave alone. */
  freeze(): Page {
    this.#owner = ++lastOwner;
    return this.root;
  }

  put(key: string, item: unknown): void {
    this.root = this.#own(this.root);
    this.#grow(this.#put(this.root, key, item));
  }

  /** Adds a leaf's worth of items, in order, whose keys are above all keys of the tree. */
  append(items: unknown[]): void {
    const leaf = this.#pageOf(true, items);
    if (!this.root.isLeaf) {
      this.root = this.#own(this.root);
      this.#grow(this.#append(this.root, leaf));
    } else if (this.root.entryCount === 0) {
      this.root = leaf;
    } else {
      this.#grow(leaf);
      this.#mend(this.root);
      this.#shrink();
    }
  }

  /** Removes a key, which must exist. */
  remove(key: string): void {
    this.root = this.#own(this.root);
    this.#remove(this.root, key);
    this.#shrink();
  }

  /** Removes all keys with a prefix. It changes only the pages at both ends of their range. */
  removePrefix(prefix: string): void {
    this.root = this.#without(this.root, prefix, prefix === '');
    this.#shrink();
  }

  /** @returns the new right neighbour, if the page was split. */
  #put(page: Page, key: string, item: unknown): Page | undefined {
    if (page.isLeaf) return this.#putInLeaf(page, key, item);
    const at = childFor(page, key);
    const child = this.#ownChild(page, at);
    const { entryCount, newestIndex } = child;
    const right = this.#put(child, key, item);
    if (right !== undefined) return this.#addChild(page, at + 1, right);
    if (at === 0) page.firstKey = child.firstKey;
    page.entryCount += child.entryCount - entryCount;
    this.#replaceIndex(page, newestIndex, child.newestIndex);
    return undefined;
  }

  #putInLeaf(leaf: Page, key: string, item: unknown): Page | undefined {
    const at = this.#format.search(leaf.items, key);
    const former = leaf.items[at];
    const isKnown = former !== undefined && this.#format.compare(former, key) === EQUAL;
    if (isKnown) leaf.items[at] = item;
    else leaf.items = spliced(leaf.items, at, at, [item]);
    if (at === 0) leaf.firstKey = this.#format.keyOf(item);
    leaf.entryCount = leaf.items.length;
    this.#replaceIndex(leaf, isKnown ? this.#indexOf(former) : 0, this.#indexOf(item));
    return this.#splitIfFull(leaf, at);
  }

  #append(page: Page, leaf: Page): Page | undefined {
    const { length } = page.items;
    const isLowest = (page.items[0] as Page).isLeaf;
    const right = isLowest ? leaf : this.#append(this.#ownChild(page, length - 1), leaf);
    if (right !== undefined) return this.#addChild(page, length, right);
    page.entryCount += leaf.entryCount;
    this.#replaceIndex(page, 0, leaf.newestIndex);
    return undefined;
  }

  #addChild(page: Page, at: number, child: Page): Page | undefined {
    page.items = spliced(page.items, at, at, [child]);
    this.#sumUp(page);
    return this.#splitIfFull(page, at);
  }

  /** Ascending keys would leave pages half empty, so a page that grew at its end keeps more. */
  #splitIfFull(page: Page, addedAt: number): Page | undefined {
    const { items } = page;
    const most = mostItemsOf(this.#pageSize, page);
    if (items.length <= most) return undefined;
    const cut =
      addedAt === most ? items.length - leastItemsOf(this.#pageSize, page) : items.length >> 1;
    page.items = items.slice(0, cut);
    this.#sumUp(page);
    return this.#pageOf(page.isLeaf, items.slice(cut));
  }

  #remove(page: Page, key: string): void {
    page.entryCount -= 1;
    if (page.isLeaf) {
      const at = this.#format.search(page.items, key);
      const index = this.#indexOf(page.items[at]);
      page.items = spliced(page.items, at, at + 1, []);
      if (at === 0) page.firstKey = this.#firstKeyOf(page);
      this.#replaceIndex(page, index, 0);
      return;
    }
    const at = childFor(page, key);
    const child = this.#ownChild(page, at);
    const { newestIndex } = child;
    this.#remove(child, key);
    if (at === 0) page.firstKey = child.firstKey;
    this.#replaceIndex(page, newestIndex, child.newestIndex);
    if (this.#isSmall(child)) this.#mend(page);
  }

  /** @param isEndInside whether the key that follows this page is known to have the prefix. */
  #without(page: Page, prefix: string, isEndInside: boolean): Page {
    if (isEndInside && page.firstKey.startsWith(prefix)) return EMPTY_PAGE;
    const { items } = page;
    if (page.isLeaf) {
      const from = this.#format.search(page.items, prefix);
      const to = endFor(this.#format, page, prefix, from);
      return from === to ? page : this.#pageOf(true, spliced(items, from, to, []));
    }
    const first = childFor(page, prefix);
    const last = lastChildFor(page, prefix, first);
    const ends = (first === last ? [first] : [first, last])
      .map((at) => this.#without(items[at] as Page, prefix, at < last || isEndInside))
      .filter(({ entryCount }) => entryCount > 0);
    const rest = this.#pageOf(false, spliced(items, first, last + 1, ends));
    this.#mend(rest);
    return rest;
  }

  /**
   * Joins each child that is too small with a neighbour. An only child stays as it is: the page is
   * then too small itself, and is mended again when it has been joined.
   */
  #mend(page: Page): void {
    while (page.items.length > 1) {
      const children = page.items as Page[];
      const small = children.findIndex((child) => this.#isSmall(child));
      if (small < 0) return;
      const at = Math.max(0, small - 1);
      const left = children[at] as Page;
      const joined = this.#pageOf(left.isLeaf, left.items.concat((children[at + 1] as Page).items));
      if (!joined.isLeaf) this.#mend(joined);
      const right = this.#splitIfFull(joined, 0);
      page.items = spliced(children, at, at + 2, right === undefined ? [joined] : [joined, right]);
    }
  }

  #isSmall(page: Page): boolean {
    return page.items.length < leastItemsOf(this.#pageSize, page);
  }

  #grow(right: Page | undefined): void {
    if (right !== undefined) this.root = this.#pageOf(false, [this.root, right]);
  }

  #shrink(): void {
    while (!this.root.isLeaf && this.root.items.length === 1)
      this.root = this.root.items[0] as Page;
    if (this.root.entryCount === 0) this.root = EMPTY_PAGE;
  }

  /** Updates the page's index after that of one item has changed. */
  #replaceIndex(page: Page, before: number, after: number): void {
    if (after >= page.newestIndex) page.newestIndex = after;
    else if (before === page.newestIndex) page.newestIndex = this.#newestIndexOf(page, before);
  }

  #sumUp(page: Page): void {
    page.firstKey = this.#firstKeyOf(page);
    page.newestIndex = this.#newestIndexOf(page, Number.POSITIVE_INFINITY);
    page.entryCount = page.isLeaf
      ? page.items.length
      : (page.items as Page[]).reduce((sum, { entryCount }) => sum + entryCount, 0);
  }

  /** @param bound no item is newer, so the search ends at an item with this index. */
  #newestIndexOf({ isLeaf, items }: Page, bound: number): number {
    let newest = 0;
    for (let at = 0; at < items.length && newest < bound; at += 1) {
      const index = isLeaf ? this.#indexOf(items[at]) : (items[at] as Page).newestIndex;
      if (index > newest) newest = index;
    }
    return newest;
  }

  #firstKeyOf({ isLeaf, items }: Page): string {
    if (items.length === 0) return '';
    return isLeaf ? this.#format.keyOf(items[0]) : (items[0] as Page).firstKey;
  }

  #indexOf(item: unknown): number {
    return changeIndexOf(this.#format.rowOf(item));
  }

  #pageOf(isLeaf: boolean, items: unknown[]): Page {
    const page = { owner: this.#owner, isLeaf, items, firstKey: '', entryCount: 0, newestIndex: 0 };
    this.#sumUp(page);
    return page;
  }

  #own(page: Page): Page {
    if (page.owner === this.#owner) return page;
    const { isLeaf, items, firstKey, entryCount, newestIndex } = page;
    return { owner: this.#owner, isLeaf, items: items.slice(), firstKey, entryCount, newestIndex };
  }

  #ownChild(parent: Page, at: number): Page {
    const child = this.#own(parent.items[at] as Page);
    parent.items[at] = child;
    return child;
  }
}

/** A copy in which `added` replaces a range. An array that grows in place would get spare room. */
function spliced(
  items: readonly unknown[],
  from: number,
  to: number,
  added: readonly unknown[],
): unknown[] {
  const result = new Array<unknown>(items.length - (to - from) + added.length);
  let length = 0;
  for (let at = 0; at < from; at += 1) result[length++] = items[at];
  for (let at = 0; at < added.length; at += 1) result[length++] = added[at];
  for (let at = to; at < items.length; at += 1) result[length++] = items[at];
  return result;
}
