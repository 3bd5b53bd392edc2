/**
 * The checks whose new output is held back from the catalogue, because their status is the same.
 * All are released when the first one is due, so that one write carries them.
 */
export class HeldOutputs {
  readonly #waiting = new Set<string>();
  /** Released, to be sent together. */
  readonly #due = new Set<string>();
  /** Released, but the servers have not taken them in a batch. */
  readonly #unbatched = new Set<string>();
  #releaseAtMs = 0;

  /** When the waiting outputs must be released; undefined: there are none. */
  get deadlineMs(): number | undefined {
    return this.#waiting.size === 0 ? undefined : this.#releaseAtMs;
  }

  get due(): ReadonlySet<string> {
    return this.#due;
  }

  get hasReleased(): boolean {
    return this.#due.size + this.#unbatched.size > 0;
  }

  has(id: string): boolean {
    return this.#waiting.has(id) || this.#due.has(id) || this.#unbatched.has(id);
  }

  ids(): Set<string> {
    return new Set([...this.#waiting, ...this.#due, ...this.#unbatched]);
  }

  /**
   * Only the first waiting output sets the deadline. The earliest of many random ones would always
   * be near the least delay, and so double the writes.
   */
  hold(id: string, untilMs: number): void {
    if (this.has(id)) return;
    if (this.#waiting.size === 0) this.#releaseAtMs = untilMs;
    this.#waiting.add(id);
  }

  release(): void {
    for (const id of this.#waiting) this.#due.add(id);
    this.#waiting.clear();
  }

  /** Holds back all outputs that are due, since the servers have no time for them. */
  postpone(untilMs: number): void {
    const ids = [...this.#due];
    this.#due.clear();
    for (const id of ids) this.hold(id, untilMs);
  }

  /** Notes an output that must be sent with a registration of its own. */
  unbatch(id: string): void {
    this.delete(id);
    this.#unbatched.add(id);
  }

  /** Notes an output whose batch has failed, and must be sent again. */
  putBack(id: string): void {
    this.delete(id);
    this.#due.add(id);
  }

  /** Removes one output that needs a registration of its own, or gains nothing from a batch. */
  takeSingle(): string | undefined {
    const [id] = this.#due.size === 1 ? this.#due : this.#unbatched;
    if (id !== undefined) this.delete(id);
    return id;
  }

  delete(id: string): void {
    this.#waiting.delete(id);
    this.#due.delete(id);
    this.#unbatched.delete(id);
  }
}
