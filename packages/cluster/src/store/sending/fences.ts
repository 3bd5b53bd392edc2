interface Fence {
  readonly heldKey: string;
  readonly writes: Set<Promise<unknown>>;
  readonly onRefused: (() => void) | undefined;
}

/** Knows the signals of this process's locks and jobs, and the writes that have got one. */
export class Fences {
  /** A signal keeps its fence after the lock's end, so that a late write is refused. */
  readonly #fences = new WeakMap<AbortSignal, Fence>();

  /** @param heldKey - the holder's row in the table `held`. */
  add(signal: AbortSignal, heldKey: string, onRefused?: () => void): void {
    this.#fences.set(signal, { heldKey, writes: new Set(), onRefused });
  }

  of(signal: AbortSignal | undefined): string | undefined {
    return signal && this.#fences.get(signal)?.heldKey;
  }

  /** The log has refused a write with this signal, so its holder is a former one. */
  noteRefusal(signal: AbortSignal): void {
    this.#fences.get(signal)?.onRefused?.();
  }

  /** Returns `write`, and lets `writesEnded` wait for it. */
  track<Result>(signal: AbortSignal | undefined, write: Promise<Result>): Promise<Result> {
    const writes = signal && this.#fences.get(signal)?.writes;
    if (writes === undefined) return write;
    const forget = (): void => void writes.delete(end);
    const end: Promise<void> = write.then(forget, forget);
    writes.add(end);
    return write;
  }

  /** Resolves when the writes that are open at this moment have succeeded or failed. */
  async writesEnded(signal: AbortSignal): Promise<void> {
    await Promise.all(this.#fences.get(signal)?.writes ?? []);
  }
}
