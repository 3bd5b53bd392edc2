/** The place in which a part keeps its bytes. */
export interface BytesSlot {
  bytes: Uint8Array | undefined;
}

/** The memory of an entry besides its bytes. */
const OVERHEAD_BYTES = 200;

/**
 * Bounds the bytes that parts keep, so that many callers share one encoding. The oldest go first. The
 * slots are held weakly, so the bytes of a part that no list has are freed at once.
 */
export class EncodedParts {
  readonly #bytesMax: number;
  readonly #sizes = new Map<WeakRef<BytesSlot>, number>();
  #bytes = 0;

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax;
  }

  keep(slot: BytesSlot, bytes: Uint8Array): void {
    slot.bytes = bytes;
    this.#sizes.set(new WeakRef(slot), bytes.length + OVERHEAD_BYTES);
    this.#bytes += bytes.length + OVERHEAD_BYTES;
    if (this.#bytes <= this.#bytesMax) return;
    // Free an eighth at a time, since each new walk of a map first skips its deleted entries.
    for (const [oldest, size] of this.#sizes) {
      if (this.#bytes <= (7 / 8) * this.#bytesMax) break;
      this.#sizes.delete(oldest);
      this.#bytes -= size;
      const evicted = oldest.deref();
      if (evicted !== undefined) evicted.bytes = undefined;
    }
  }
}
