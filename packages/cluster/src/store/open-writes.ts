/** The last write of each key that this process has begun, until it has its answer. */
export class OpenWrites {
  readonly #writes = new Map<string, Promise<unknown>>();

  get(key: string): Promise<unknown> | undefined {
    return this.#writes.get(key);
  }

  /** Settles as `write` does. */
  async add<Result>(key: string, write: Promise<Result>): Promise<Result> {
    this.#writes.set(key, write);
    try {
      return await write;
    } finally {
      if (this.#writes.get(key) === write) this.#writes.delete(key);
    }
  }
}
