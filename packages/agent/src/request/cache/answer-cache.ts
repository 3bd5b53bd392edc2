/** An answer that can be cached. */
export interface Cacheable {
  /** The memory that the answer occupies. */
  readonly bytes: number;
  /** Ends its watches. */
  release(): void;
}

interface Entry<Answer> {
  readonly key: string;
  readonly answer: Answer;
  /** Whether the entry has had a cache hit since the eviction scan last visited it. */
  isUsed: boolean;
}

interface Held<Answer> {
  pinCount: number;
  /** Undefined once the answer has left the cache. */
  entry: Entry<Answer> | undefined;
}

/** The maximum number of entries that the eviction scan visits to make space for one new answer. */
const SEARCH_COUNT_MAX = 256;
/** The maximum number of recently requested keys that `isRepeated` remembers. */
const ASKED_COUNT_MAX = 65_536;

/**
 * A cache of answers by request key, limited to a number of bytes. It evicts by second chance:
 * the oldest answer that was not used since the last scan. An answer is released once it is neither in
 * the cache nor pinned.
 */
export class AnswerCache<Answer extends Cacheable> {
  readonly #bytesMax: number;
  readonly #entries = new Map<string, Entry<Answer>>();
  /** The entries whose answers are not pinned, the oldest first. */
  readonly #evictable = new Set<Entry<Answer>>();
  /** The answers that are in the cache or pinned. */
  readonly #held = new Map<Answer, Held<Answer>>();
  /** Hashes of the recently requested keys. */
  readonly #asked = new Set<number>();
  #bytes = 0;
  #pinnedBytes = 0;

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax;
  }

  get size(): number {
    return this.#entries.size;
  }

  /**
   * Notes a request for a key, and returns whether the key was requested before. An answer is
   * cached only from the second request on, so that a program that reads many keys once each does
   * not evict useful answers.
   */
  isRepeated(key: string): boolean {
    const hash = hashOfKey(key);
    if (this.#asked.has(hash)) return true;
    if (this.#asked.size >= ASKED_COUNT_MAX) this.#asked.clear();
    this.#asked.add(hash);
    return false;
  }

  find(key: string): Answer | undefined {
    const entry = this.#entries.get(key);
    if (entry === undefined) return undefined;
    entry.isUsed = true;
    return entry.answer;
  }

  /** Caches an answer, replacing any earlier one for the key. @returns false if it does not fit. */
  keep(key: string, answer: Answer): boolean {
    this.#remove(key);
    if (!this.#makeRoom(answer.bytes)) {
      answer.release();
      return false;
    }
    const entry = { key, answer, isUsed: false };
    const held = this.#hold(answer);
    held.entry = entry;
    this.#entries.set(key, entry);
    if (held.pinCount === 0) this.#evictable.add(entry);
    return true;
  }

  /** Removes an answer from the cache. Does nothing if the key holds a different answer by now. */
  drop(key: string, answer: Answer): void {
    if (this.#entries.get(key)?.answer === answer) this.#remove(key);
  }

  /**
   * Pins an answer: its watches stay active until `unpin`, even if it is dropped from the cache.
   * Its bytes still count towards the limit.
   */
  pin(answer: Answer): void {
    const held = this.#hold(answer);
    held.pinCount += 1;
    if (held.pinCount > 1) return;
    this.#pinnedBytes += answer.bytes;
    if (held.entry !== undefined) this.#evictable.delete(held.entry);
  }

  unpin(answer: Answer): void {
    const held = this.#hold(answer);
    held.pinCount -= 1;
    if (held.pinCount > 0) return;
    this.#pinnedBytes -= answer.bytes;
    if (held.entry === undefined) this.#release(answer);
    else this.#evictable.add(held.entry);
  }

  clear(): void {
    for (const key of this.#entries.keys()) this.#remove(key);
  }

  #hold(answer: Answer): Held<Answer> {
    const known = this.#held.get(answer);
    if (known !== undefined) return known;
    const held = { pinCount: 0, entry: undefined };
    this.#held.set(answer, held);
    this.#bytes += answer.bytes;
    return held;
  }

  #release(answer: Answer): void {
    this.#held.delete(answer);
    this.#bytes -= answer.bytes;
    answer.release();
  }

  #remove(key: string): void {
    const entry = this.#entries.get(key);
    if (entry === undefined) return;
    this.#entries.delete(key);
    this.#evictable.delete(entry);
    const held = this.#hold(entry.answer);
    held.entry = undefined;
    if (held.pinCount === 0) this.#release(entry.answer);
  }

  #makeRoom(bytes: number): boolean {
    const hasRoom = (): boolean => this.#bytes + bytes <= this.#bytesMax;
    if (hasRoom()) return true;
    if (this.#pinnedBytes + bytes > this.#bytesMax) return false;
    let searchedCount = 0;
    for (const entry of this.#evictable) {
      if (entry.isUsed) {
        entry.isUsed = false;
        this.#evictable.delete(entry);
        this.#evictable.add(entry);
      } else this.#remove(entry.key);
      searchedCount += 1;
      if (hasRoom() || searchedCount === SEARCH_COUNT_MAX) break;
    }
    return hasRoom();
  }
}

/** A cheap hash of 32 bits, for uses in which a collision does no harm. */
export function hashOfKey(key: string): number {
  let hash = 0;
  for (let at = 0; at < key.length; at += 1) hash = (Math.imul(hash, 31) + key.charCodeAt(at)) | 0;
  return hash;
}
