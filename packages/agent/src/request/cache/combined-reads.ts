/** The memory for the keys of large answers. When it is full, all are forgotten. */
const KEY_BYTES_MAX = 1_048_576;
const KEY_OVERHEAD_BYTES = 100;

/** The ways in which one request can get its result. */
export interface Ways<Result, Shared> {
  /** Gives the cached answer if it is valid. */
  readonly fromCache: () => Promise<Result | undefined>;
  /** Gives the answer of another request's read. */
  readonly fromOther: (shared: Shared) => Result | Promise<Result>;
  /** Reads. `shared` is only set for a large answer that equal requests may use, too. */
  readonly read: () => Promise<{ readonly result: Result; readonly shared?: Shared | undefined }>;
}

/**
 * Combines equal reads whose last answer was large. Reads of small answers never wait for each other,
 * since that would cost them more time than it saves.
 */
export class CombinedReads<Shared> {
  readonly #large = new Set<string>();
  readonly #running = new Map<string, Promise<Shared | undefined>>();
  #keyBytes = 0;

  async run<Result>(key: string, ways: Ways<Result, Shared>): Promise<Result> {
    if (this.#running.has(key)) {
      // This read began before the request arrived, and may lack a write that its sender knows of.
      // So its answer must be validated like any cached one. The next read needs no validation.
      await this.#running.get(key);
      const cached = await ways.fromCache();
      if (cached !== undefined) return cached;
      const next = this.#running.get(key);
      const shared = next === undefined ? undefined : await next;
      if (shared !== undefined) return await ways.fromOther(shared);
    }
    const reading = ways.read();
    if (this.#large.has(key) && !this.#running.has(key)) {
      const end = (shared?: Shared): Shared | undefined => {
        this.#running.delete(key);
        return shared;
      };
      // After a failure, each waiting request reads by itself, and so gets its own error.
      const sharing = reading.then(
        ({ shared }) => end(shared),
        () => end(),
      );
      this.#running.set(key, sharing);
    }
    const { result, shared } = await reading;
    if (shared === undefined) this.#large.delete(key);
    else this.#noteLarge(key);
    return result;
  }

  #noteLarge(key: string): void {
    if (this.#large.has(key)) return;
    if (this.#keyBytes > KEY_BYTES_MAX) {
      this.#large.clear();
      this.#keyBytes = 0;
    }
    this.#large.add(key);
    this.#keyBytes += KEY_OVERHEAD_BYTES + key.length;
  }
}
