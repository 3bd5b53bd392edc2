/**
 * An index has the seconds since 1970 in its upper bits and a hash of the list in its lower ones.
 * Together they fit into the 53 bits of a JSON number until the year 2106.
 */
const HASH_RANGE = 2 ** 21;

/** The number of queries whose last index is remembered. */
const QUERIES_MAX = 10_000;

/** A list that answers a query. */
export interface ListVersion {
  /** Identifies the query, including the caller's token. */
  readonly query: string;
  /** A hash of the list, of up to 48 bits. */
  readonly hash: number;
  readonly wallMs: number;
}

interface Remembered {
  readonly hash: number;
  readonly index: number;
  /** The index of the list before this one, which may have the same lower bits by chance. */
  readonly formerIndex: number;
}

/**
 * Gives indexes to lists that span datacenters, which have no common log. The index of a query
 * rises whenever its list changes, and never falls. Another agent, or this one after a restart,
 * recognises an unchanged list by the hash in the caller's index.
 */
export class ListIndexes {
  /** The least recently used query comes first. */
  readonly #queries: Map<string, Remembered> = new Map();
  /** The highest index of a forgotten query. */
  #floor = 0;

  /**
   * @param minIndex the index that the caller knows; 0: none.
   * @returns an index of at least `minIndex`, and whether the caller lacks this list.
   */
  indexOf(list: ListVersion, minIndex: number): { index: number; isNew: boolean } {
    const { hash, index, formerIndex } = this.#remember(list);
    const isKnown =
      minIndex > 0 && minIndex !== formerIndex && minIndex % HASH_RANGE === hash % HASH_RANGE;
    if (isKnown) return { index: Math.max(index, minIndex), isNew: false };
    const above = indexAbove(minIndex, hash);
    return { index: index > minIndex || !Number.isSafeInteger(above) ? index : above, isNew: true };
  }

  #remember({ query, hash, wallMs }: ListVersion): Remembered {
    const last = this.#queries.get(query);
    const timed = Math.floor(wallMs / 1000) * HASH_RANGE + (hash % HASH_RANGE);
    const index = Math.max(timed, indexAbove(last?.index ?? this.#floor, hash));
    const next = last?.hash === hash ? last : { hash, index, formerIndex: last?.index ?? 0 };
    this.#queries.delete(query);
    this.#queries.set(query, next);
    for (const [oldest, { index: forgotten }] of this.#queries) {
      if (this.#queries.size <= QUERIES_MAX) break;
      this.#queries.delete(oldest);
      this.#floor = Math.max(this.#floor, forgotten);
    }
    return next;
  }
}

/** The lowest index above another one whose lower bits are those of the hash. */
function indexAbove(other: number, hash: number): number {
  const index = other - (other % HASH_RANGE) + (hash % HASH_RANGE);
  return index > other ? index : index + HASH_RANGE;
}
