/** An answer that can be kept. */
export interface Keepable {
  /** The memory that it takes. */
  readonly bytes: number;
  /** Ends its watches. */
  release(): void;
}

interface Entry<Answer> {
  readonly answer: Answer;
  /** Whether it was found since the search for room last passed it. */
  isUsed: boolean;
}

/** How many answers the search for room looks at, for one new answer. */
const SEARCH_COUNT_MAX = 256;
/** How many questions are remembered as asked before. */
const ASKED_COUNT_MAX = 65_536;

/**
 * Answers by their questions, within a limit of bytes. Room is made by dropping the oldest answers
 * that were not used lately. Each answer is released when it is neither kept nor held.
 */
export class KeptAnswers<Answer extends Keepable> {
  readonly #bytesMax: number;
  /** The oldest entry comes first. */
  readonly #entries = new Map<string, Entry<Answer>>();
  /** How many holders each answer has. Its entry counts as one. */
  readonly #holdCounts = new Map<Answer, number>();
  /** Hashes of the questions that were asked lately. */
  readonly #asked = new Set<number>();
  #bytes = 0;

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax;
  }

  /**
   * Whether a question was asked before, so that keeping its answer is worth the watches. A program
   * that reads many keys once then displaces nothing.
   */
  isRepeated(key: string): boolean {
    let hash = 0;
    for (let at = 0; at < key.length; at += 1)
      hash = (Math.imul(hash, 31) + key.charCodeAt(at)) | 0;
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

  /** Keeps an answer in the place of an earlier one. @returns false if there is no room for it. */
  keep(key: string, answer: Answer): boolean {
    this.#remove(key);
    if (!this.#makeRoom(answer.bytes)) {
      answer.release();
      return false;
    }
    this.#entries.set(key, { answer, isUsed: false });
    this.hold(answer);
    return true;
  }

  /** Drops an answer, unless another one has taken its place. */
  drop(key: string, answer: Answer): void {
    if (this.#entries.get(key)?.answer === answer) this.#remove(key);
  }

  /** Keeps the watches of an answer until `letGo`, even if it is dropped. Its bytes still count. */
  hold(answer: Answer): void {
    const count = this.#holdCounts.get(answer) ?? 0;
    if (count === 0) this.#bytes += answer.bytes;
    this.#holdCounts.set(answer, count + 1);
  }

  letGo(answer: Answer): void {
    const count = (this.#holdCounts.get(answer) ?? 1) - 1;
    if (count > 0) {
      this.#holdCounts.set(answer, count);
      return;
    }
    this.#holdCounts.delete(answer);
    this.#bytes -= answer.bytes;
    answer.release();
  }

  clear(): void {
    for (const key of this.#entries.keys()) this.#remove(key);
  }

  #remove(key: string): void {
    const entry = this.#entries.get(key);
    if (entry === undefined) return;
    this.#entries.delete(key);
    this.letGo(entry.answer);
  }

  #makeRoom(bytes: number): boolean {
    const hasRoom = (): boolean => this.#bytes + bytes <= this.#bytesMax;
    if (hasRoom()) return true;
    let searchedCount = 0;
    for (const [key, entry] of this.#entries) {
      if (entry.isUsed || this.#holdCounts.get(entry.answer) !== 1) {
        entry.isUsed = false;
        this.#entries.delete(key);
        this.#entries.set(key, entry);
      } else this.#remove(key);
      searchedCount += 1;
      if (hasRoom() || searchedCount === SEARCH_COUNT_MAX) break;
    }
    return hasRoom();
  }
}
