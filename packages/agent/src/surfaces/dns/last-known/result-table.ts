import { LOCAL_NAME } from '../../../features/data/catalog/local-name.js';
import { weightOf } from '../../../request/weight.js';
import {
  datacenterOf,
  FAMILIES,
  type Item,
  keyOf,
  otherSpelling,
  type Question,
  type Result,
} from './question.js';

export const ENTRY_COUNT_MAX = 4096;
export const TABLE_WEIGHT_MAX = 8_388_608;
/** A larger result keeps only its first items, which are more than a DNS message has room for. */
const RESULT_WEIGHT_MAX = 262_144;
/** A name counts as in regular use if it is asked for again after this time. */
const REGULAR_AFTER_MS = 10_000;

/** The last result of one question. */
export interface KnownResult {
  readonly question: Question;
  readonly result: Result;
  /** The hash of the tokens and settings with which it was found. */
  readonly binding: string;
  readonly confirmedAtMs: number;
  readonly firstUsedAtMs: number;
  readonly usedAtMs: number;
}

export interface Entry extends KnownResult {
  readonly key: string;
  readonly weight: number;
  result: Result;
  usedAtMs: number;
  /** The start of the last lookup; -Infinity if the result is in doubt. */
  checkedAtMs: number;
}

/**
 * The last results of DNS lookups, limited in number and size. A full table first drops the names
 * that are not in regular use, so a flood of random names leaves the others alone. Each method that
 * removes something returns whether it did.
 */
export class ResultTable {
  readonly #own: string;
  readonly #entries = new Map<string, Entry>();
  /** In both sets, the least recently used entry comes first. */
  readonly #casual = new Set<Entry>();
  readonly #regular = new Set<Entry>();
  readonly #bySubject = new Map<string, Set<Entry>>();
  #weight = 0;

  constructor(ownDatacenter: string, known: Iterable<KnownResult> = []) {
    this.#own = ownDatacenter;
    for (const one of known) this.keep(one);
  }

  get size(): number {
    return this.#entries.size;
  }

  /** All entries, in the order in which a full table drops them. */
  entries(): readonly Entry[] {
    return [...this.#casual, ...this.#regular];
  }

  get(question: Question): Entry | undefined {
    return this.#entries.get(keyOf(question));
  }

  /** The entries of a name for all address families, the one for the question's own first. */
  ofName(question: Question): readonly Entry[] {
    const families = new Set([question.family, ...FAMILIES]);
    return [...families].flatMap((one) => this.#entries.get(keyOf(question, one ?? '')) ?? []);
  }

  /** The entries of the name's other spelling that may stand in for it. */
  standIns(question: Question): readonly Entry[] {
    const other = otherSpelling(question, this.#own);
    return other === undefined ? [] : this.ofName(other).filter(({ result }) => result.isDirect);
  }

  /** Keeps the name's other spelling from standing in for it, if that has an item which is gone. */
  removeStandIns(question: Question, isGone: (item: Item) => boolean): boolean {
    const outdated = this.standIns(question).filter(({ result }) => result.items.some(isGone));
    for (const entry of outdated) entry.result = { ...entry.result, isDirect: undefined };
    return outdated.length > 0;
  }

  use(entry: Entry, nowMs: number): void {
    entry.usedAtMs = nowMs;
    this.#casual.delete(entry);
    this.#regular.delete(entry);
    this.#lineOf(entry).add(entry);
  }

  keep({ question, result, binding, confirmedAtMs, firstUsedAtMs, usedAtMs }: KnownResult): void {
    const key = keyOf(question);
    this.#delete(this.#entries.get(key));
    let weight = weightOf(question) + weightOf(result.service);
    let count = 0;
    for (const item of result.items) {
      const more = weightOf(item);
      if (weight + more > RESULT_WEIGHT_MAX) break;
      weight += more;
      count += 1;
    }
    if (count === 0) return;
    while (this.size >= ENTRY_COUNT_MAX || this.#weight + weight > TABLE_WEIGHT_MAX) {
      const [oldest] = this.#casual.size > 0 ? this.#casual : this.#regular;
      this.#delete(oldest);
    }
    const kept =
      count < result.items.length ? withItems(result, result.items.slice(0, count)) : result;
    const times = { confirmedAtMs, firstUsedAtMs, usedAtMs, checkedAtMs: confirmedAtMs };
    const entry: Entry = { key, question, result: kept, binding, weight, ...times };
    this.#entries.set(key, entry);
    this.#lineOf(entry).add(entry);
    const subject = subjectOf(entry);
    this.#bySubject.set(subject, (this.#bySubject.get(subject) ?? new Set()).add(entry));
    this.#weight += weight;
  }

  /** Removes items from the result of one question. */
  removeFrom(question: Question, isGone: (item: Item) => boolean): boolean {
    return this.#removeItems([this.get(question) ?? []].flat(), isGone);
  }

  /** Removes items from the results of a name, for all address families. */
  removeFromName(question: Question, isGone: (item: Item) => boolean): boolean {
    const hadStandIn = this.removeStandIns(question, isGone);
    return this.#removeItems(this.ofName(question), isGone) || hadStandIn;
  }

  removeEverywhere(isGone: (item: Item, entry: Entry) => boolean): boolean {
    return this.#removeItems(this.entries(), isGone);
  }

  /**
   * Removes a name that is denied or has no answer. If it stands for a whole service or node, the
   * other names of that one lose their items in the same datacenter.
   */
  removeName(question: Question): boolean {
    const wasKnown = this.removeFromName(question, () => true);
    const { kind, datacenter, tag, port, isConnect } = question;
    const isWhole = tag === undefined && port === undefined;
    if (!isWhole || (kind !== 'service' && kind !== 'node')) return wasKnown;
    const place = datacenter === undefined || datacenter === LOCAL_NAME ? this.#own : datacenter;
    const isGone = (item: Item, { question: other }: Entry): boolean =>
      other.kind === kind &&
      other.isConnect === isConnect &&
      (other.datacenter === datacenter || datacenterOf(item) === place);
    return this.#removeItems(this.related(question), isGone) || wasKnown;
  }

  /** The entries about the service or node that a question names, its prepared queries included. */
  related({ kind, name }: Question): readonly Entry[] {
    return [...(this.#bySubject.get(`${kind} ${name}`) ?? [])];
  }

  #removeItems(entries: readonly Entry[], isGone: (item: Item, entry: Entry) => boolean): boolean {
    let isChanged = false;
    for (const entry of entries) {
      const items = entry.result.items.filter((item) => !isGone(item, entry));
      if (items.length === entry.result.items.length) continue;
      isChanged = true;
      if (items.length === 0) this.#delete(entry);
      else entry.result = withItems(entry.result, items);
    }
    return isChanged;
  }

  #lineOf({ firstUsedAtMs, usedAtMs }: Entry): Set<Entry> {
    return usedAtMs - firstUsedAtMs >= REGULAR_AFTER_MS ? this.#regular : this.#casual;
  }

  #delete(entry: Entry | undefined): void {
    if (entry === undefined) return;
    this.#entries.delete(entry.key);
    this.#casual.delete(entry);
    this.#regular.delete(entry);
    const related = this.#bySubject.get(subjectOf(entry));
    related?.delete(entry);
    if (related?.size === 0) this.#bySubject.delete(subjectOf(entry));
    this.#weight -= entry.weight;
  }
}

function withItems(result: Result, items: readonly Item[]): Result {
  const { service, ttlMs, usesCallerToken, isDirect, negative } = result;
  return { service, ttlMs, usesCallerToken, isDirect, negative, items };
}

function subjectOf({ question, result: { service } }: Entry): string {
  return service === undefined
    ? `${question.kind} ${question.name}`
    : `service ${service.toLowerCase()}`;
}
