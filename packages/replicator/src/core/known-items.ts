import { DIGEST_BYTES, type Digest } from './digest.js';

/**
 * Finds out which items a requester already has, by their digests, so that they are not sent again.
 */
export class KnownItems {
  /** One bit for each digest of the requester, lowest first: 1 if the same item exists here. */
  readonly kept: Uint8Array;
  /**
   * Maps the low 32 bits of each digest to its positions in the request. The high bits are compared
   * on lookup.
   */
  readonly #places: Map<number, number[]> = new Map();
  readonly #view: DataView;

  constructor(digests: Uint8Array) {
    const count = Math.floor(digests.length / DIGEST_BYTES);
    this.kept = new Uint8Array(Math.ceil(count / 8));
    this.#view = new DataView(digests.buffer, digests.byteOffset, digests.byteLength);
    for (let place = 0; place < count; place += 1) {
      const low = this.#view.getUint32(place * DIGEST_BYTES + 4, true);
      const places = this.#places.get(low);
      if (places === undefined) this.#places.set(low, [place]);
      else places.push(place);
    }
  }

  /**
   * Looks for an item's digest.
   *
   * @returns whether the requester has the item, which is then marked in `kept`.
   */
  keep(digest: Digest | undefined): boolean {
    const place = this.#places
      .get(digest?.low ?? -1)
      ?.find((one) => this.#view.getUint32(one * DIGEST_BYTES, true) === digest?.high);
    if (place === undefined) return false;
    const byte = place >>> 3;
    this.kept[byte] = (this.kept[byte] ?? 0) | (1 << (place & 7));
    return true;
  }
}

/** Whether the bit at a place is 1; the lowest bit comes first. */
export function isMarked(bits: Uint8Array, place: number): boolean {
  return ((bits[place >>> 3] ?? 0) & (1 << (place & 7))) !== 0;
}
