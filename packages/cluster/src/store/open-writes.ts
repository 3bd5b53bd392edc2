/** The writes of this process that have no answer yet, by their keys. */
export class OpenWrites {
  readonly #ends = new Map<string, Promise<void>>();

  /** Resolves when all writes of the key that are open at this moment have succeeded or failed. */
  endOf(key: string): Promise<void> | undefined {
    return this.#ends.get(key);
  }

  /** Returns `write`. */
  add<Result>(key: string, write: Promise<Result>): Promise<Result> {
    const forget = (): void => {
      if (this.#ends.get(key) === end) this.#ends.delete(key);
    };
    const earlier = this.#ends.get(key);
    const onAnswer = earlier === undefined ? forget : () => earlier.then(forget);
    const end: Promise<void> = write.then(onAnswer, onAnswer);
    this.#ends.set(key, end);
    return write;
  }
}
