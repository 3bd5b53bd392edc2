import { hashOf, sameBytes } from './recurring-bytes.js';

const CACHED_BYTES_MAX = 16;
const SLOT_COUNT = 256;

/**
 * A cache that interns short byte arrays: equal bytes usually give the same array. Addresses and
 * version vectors repeat in nearly every message, so a hit saves an allocation, and members share
 * equal arrays.
 *
 * @remarks Direct-mapped, with 256 slots of at most 16 bytes. Never write to the returned arrays.
 */
export class ByteCache {
  readonly #slots: (Uint8Array | undefined)[] = new Array<Uint8Array | undefined>(SLOT_COUNT);

  /**
   * @returns an array with these bytes. It is not a view of the input, so the input can be
   * garbage-collected.
   */
  read(bytes: Uint8Array, start: number, length: number): Uint8Array {
    if (length > CACHED_BYTES_MAX) return Uint8Array.from(bytes.subarray(start, start + length));
    const slot = hashOf(bytes, start, start + length) & (SLOT_COUNT - 1);
    const cached = this.#slots[slot];
    if (
      cached?.length === length &&
      sameBytes({ bytes, start }, { bytes: cached, start: 0 }, length)
    ) {
      return cached;
    }
    const copy = new Uint8Array(length);
    for (let index = 0; index < length; index += 1) copy[index] = bytes[start + index] as number;
    this.#slots[slot] = copy;
    return copy;
  }
}
