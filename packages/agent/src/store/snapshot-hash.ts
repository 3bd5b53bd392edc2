/**
 * Computes a 64-bit hash of the bytes of a snapshot. The hash shows whether servers have the same
 * state, and whether a snapshot is damaged. It does not protect against attackers; encrypted
 * connections do.
 *
 * Source: the low 32 bits are FNV-1a (Fowler, Noll, Vo). The high 32 bits are a variant with
 * another multiplier and start value.
 */
export class SnapshotHash {
  #low = 0x811c9dc5;
  #high = 0x9747b28c;

  /** Adds bytes to the hash. */
  update(bytes: Uint8Array): void {
    // `| 0` lets V8 keep both in integer registers, instead of converting them for each byte.
    let low = this.#low | 0;
    let high = this.#high | 0;
    for (let at = 0; at < bytes.length; at += 1) {
      const byte = bytes[at] as number;
      low = Math.imul(low ^ byte, 0x01000193);
      high = Math.imul((high ^ byte) + (low >>> 15), 0x85ebca6b);
    }
    this.#low = low;
    this.#high = high;
  }

  /** The low and the high 32 bits of the hash so far, as unsigned numbers. */
  halves(): { readonly hashLow: number; readonly hashHigh: number } {
    return { hashLow: this.#low >>> 0, hashHigh: this.#high >>> 0 };
  }
}
