import { isSame } from '../../store/structural-equality.js';
import { PASSED_OVER_WEIGHT } from '../long-answer.js';
import { weightOf } from '../weight.js';
import { Part, type PartKind } from './part.js';

/** The most work for one item. Chunking does not look into long texts and values. */
const ITEM_WORK_MAX = 2048;
/** The work for an item or a part that is taken over unchanged. */
export const REUSE_WORK = 8;

export interface ChunkerOptions extends PartKind {
  /** A part has at least an eighth of this weight, and a quarter on average. */
  readonly partWeightMax: number;
}

/**
 * Content-defined chunking of a list: the boundary after a part depends only on the names and weights
 * of its own items. So a change moves only the boundaries next to it, and all servers chunk a list alike.
 * Releases must keep the rule, or agents would fetch whole lists again whenever they change their server.
 */
export class Chunker {
  /** The weight and the number of all items so far. */
  weight = 0;
  itemCount = 0;
  readonly #kind: PartKind;
  readonly #weightMax: number;
  readonly #parts: Part[] = [];
  /** Former parts, by the name of their first item. */
  readonly #offered = new Map<string, Part>();
  /** For a part that was added whole, the former part with equal items whose place it takes. */
  readonly #replaced = new Map<Part, Part>();
  /** The former part that begins with the items since the last boundary. */
  #same: Part | undefined;
  #items: unknown[] = [];
  #weights: number[] = [];
  #runWeight = 0;

  constructor({ endpoint, encoded, partWeightMax }: ChunkerOptions) {
    this.#kind = { endpoint, encoded };
    this.#weightMax = partWeightMax;
  }

  get isShort(): boolean {
    return this.weight < this.#weightMax;
  }

  /** Lets the list use a former part, with its bytes and hash, if the same items come again. */
  offer(part: Part): void {
    this.#offered.set(this.#nameOf(part.items[0]), part);
  }

  /** Adds an item. @returns the work that it took. */
  add(item: unknown, knownWeight?: number): number {
    const at = this.#items.length;
    if (at === 0) this.#same = this.#offered.get(this.#nameOf(item));
    const former = this.#same?.items[at];
    if (!isSame(item, former)) this.#same = undefined;
    const same = this.#same;
    const weight = same?.weights[at] ?? knownWeight ?? weightOf(item);
    this.#items.push(item);
    this.#weights.push(weight);
    this.#runWeight += weight;
    this.weight += weight;
    this.itemCount += 1;
    const isLast = same
      ? same.isClosed && at + 1 === same.items.length
      : this.#isBoundary(item, weight);
    if (isLast) this.#endPart(true);
    return workOf(item, former, weight);
  }

  /** Adds all items of a part. @returns the work that it took. */
  addPart(part: Part): number {
    if (this.#items.length > 0 || !part.isClosed) return this.addItems(part, 0, part.items.length);
    this.#parts.push(part);
    this.weight += part.weight;
    this.itemCount += part.items.length;
    return REUSE_WORK + this.#compareWithFormer(part);
  }

  /** Adds the items of a part from `start` to before `end`. @returns the work that it took. */
  addItems(part: Part, start: number, end: number): number {
    if (start === 0 && !this.#offered.has(this.#nameOf(part.items[0]))) this.offer(part);
    let work = 0;
    for (let at = start; at < end; at += 1) work += this.add(part.items[at], part.weights[at]);
    return work;
  }

  finish(): readonly Part[] {
    if (this.#items.length > 0) this.#endPart(false);
    return this.#parts;
  }

  /** Whether a part of this list is a former part, or has taken its place with equal items. */
  isUnchanged(part: Part, former: Part | undefined): boolean {
    return (this.#replaced.get(part) ?? part) === former;
  }

  /**
   * A selection can get the same items in another part, when the items that it leaves out change. It
   * takes the new part, to share its bytes with the whole list. @returns the work that it took.
   */
  #compareWithFormer(part: Part): number {
    const { items, weights } = part;
    const former = this.#offered.get(this.#nameOf(items[0]));
    if (former === part || former?.items.length !== items.length) return 0;
    let work = 0;
    for (const [at, item] of items.entries()) {
      work += workOf(item, former.items[at], weights[at] as number);
      if (!isSame(item, former.items[at])) return work;
    }
    this.#replaced.set(part, former);
    return work;
  }

  #isBoundary(item: unknown, weight: number): boolean {
    const weightMin = this.#weightMax / 8;
    if (this.#runWeight < weightMin) return false;
    if (this.#runWeight >= this.#weightMax) return true;
    return fractionOf(this.#nameOf(item)) * weightMin < weight;
  }

  #endPart(isClosed: boolean): void {
    const same = this.#same;
    if (same?.items.length === this.#items.length) {
      this.#parts.push(same);
    } else {
      // Copy the arrays, since growing has left unused room in them.
      const [items, weights] = [this.#items.slice(), this.#weights.slice()];
      this.#parts.push(new Part({ items, weights, weight: this.#runWeight, isClosed }, this.#kind));
    }
    this.#items = [];
    this.#weights = [];
    this.#runWeight = 0;
  }

  #nameOf(item: unknown): string {
    return this.#kind.endpoint.sharing.nameOf(item);
  }
}

/** The work for an item that is compared with the one that was in its place. */
function workOf(item: unknown, former: unknown, weight: number): number {
  return item === former ? REUSE_WORK : PASSED_OVER_WEIGHT + Math.min(weight / 4, ITEM_WORK_MAX);
}

/** Spreads names evenly from 0 to 1: FNV-1a, mixed again since names often differ only at the end. */
function fractionOf(name: string): number {
  let hash = 0x811c9dc5;
  for (let at = 0; at < name.length; at += 1) {
    hash = Math.imul(hash ^ name.charCodeAt(at), 0x01000193);
  }
  return (Math.imul(hash ^ (hash >>> 15), 0x85ebca6b) >>> 0) / 2 ** 32;
}
