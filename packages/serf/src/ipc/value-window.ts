/** Why no value could be taken from the buffer. Only with `incomplete` can more bytes help. */
export type WindowState = 'incomplete' | 'malformed' | 'too-large';

const INITIAL_BYTES = 1024;
/**
 * A buffer that has grown beyond this size for a large value is released once it is no longer
 * needed.
 */
const KEPT_BYTES_MAX = 64 * 1024;

/**
 * The layout of MessagePack values whose type byte is 0xc0 to 0xdf. Each entry has three numbers:
 * the bytes of the length field, the fixed extra bytes, and the nested values per element (1 for
 * arrays, 2 for maps).
 */
const EXTENTS: readonly (readonly [number, number, number] | undefined)[] = [
  ...[[0, 0, 0] as const, undefined, [0, 0, 0] as const, [0, 0, 0] as const],
  ...([1, 2, 4] as const).map((width) => [width, 0, 0] as const),
  ...([1, 2, 4] as const).map((width) => [width, 1, 0] as const),
  ...([4, 8, 1, 2, 4, 8, 1, 2, 4, 8] as const).map((bytes) => [0, bytes, 0] as const),
  ...([2, 3, 5, 9, 17] as const).map((bytes) => [0, bytes, 0] as const),
  ...([1, 2, 4] as const).map((width) => [width, 0, 0] as const),
  ...([2, 4] as const).map((width) => [width, 0, 1] as const),
  ...([2, 4] as const).map((width) => [width, 0, 2] as const),
];

/**
 * Splits a byte stream into whole MessagePack values, however the stream is chunked. Each byte is
 * read once, and nested values need no recursion. A value that declares more than the allowed size
 * is refused before its bytes arrive.
 *
 * Source: MessagePack specification.
 */
export class ValueWindow {
  #bytes: Uint8Array = new Uint8Array(INITIAL_BYTES);
  #start = 0;
  #end = 0;
  /**
   * `#scanned` is the position up to which the value at `#start` has been scanned. `#lacking` is
   * the number of values, nested ones included, that must still follow to complete it.
   */
  #scanned = 0;
  #lacking = 1;

  /** Bytes that were not taken yet. */
  get bufferedBytes(): number {
    return this.#end - this.#start;
  }

  push(chunk: Uint8Array): void {
    const waiting = this.#bytes.subarray(this.#start, this.#end);
    const wanted = waiting.length + chunk.length;
    const isTooLarge = wanted <= KEPT_BYTES_MAX && this.#bytes.length > KEPT_BYTES_MAX;
    if (wanted > this.#bytes.length || isTooLarge) {
      const room = Math.max(wanted, isTooLarge ? INITIAL_BYTES : this.#bytes.length * 2);
      const other = new Uint8Array(room);
      other.set(waiting);
      this.#bytes = other;
    } else if (this.#start > 0) {
      this.#bytes.copyWithin(0, this.#start, this.#end);
    }
    this.#scanned -= this.#start;
    this.#start = 0;
    this.#bytes.set(chunk, waiting.length);
    this.#end = wanted;
  }

  /**
   * Takes the next whole value, whose bytes are valid until the next `push`. If there is none,
   * returns the reason.
   */
  take(bytesMax: number): Uint8Array | WindowState {
    while (this.#lacking > 0) {
      const problem = this.#scanOne(bytesMax);
      if (problem !== undefined) return problem;
    }
    const value = this.#bytes.subarray(this.#start, this.#scanned);
    this.#start = this.#scanned;
    this.#lacking = 1;
    return value;
  }

  #scanOne(bytesMax: number): WindowState | undefined {
    const at = this.#scanned;
    if (at >= this.#end) return 'incomplete';
    const head = this.#bytes[at] as number;
    const extent = extentOf(head);
    if (extent === undefined) return 'malformed';
    const [lengthWidth, fixedBytes, valuesPerCount] = extent;
    if (at + 1 + lengthWidth > this.#end) return 'incomplete';
    const count = lengthWidth === 0 ? fixedCount(head) : this.#numberAt(at + 1, lengthWidth);
    const size = 1 + lengthWidth + fixedBytes + (valuesPerCount === 0 ? count : 0);
    const lacking = this.#lacking - 1 + count * valuesPerCount;
    // Each nested value that is still to come takes at least one byte, so count it toward the size
    // limit.
    if (at + size - this.#start + lacking > bytesMax) return 'too-large';
    if (at + size > this.#end) return 'incomplete';
    this.#scanned = at + size;
    this.#lacking = lacking;
    return undefined;
  }

  #numberAt(start: number, width: number): number {
    let value = 0;
    for (let index = start; index < start + width; index += 1) {
      value = value * 256 + (this.#bytes[index] as number);
    }
    return value;
  }
}

function extentOf(head: number): readonly [number, number, number] | undefined {
  if (head < 0x80 || head >= 0xe0) return [0, 0, 0];
  if (head < 0x90) return [0, 0, 2];
  if (head < 0xa0) return [0, 0, 1];
  if (head < 0xc0) return [0, 0, 0];
  return EXTENTS[head - 0xc0];
}

/**
 * The length that is encoded in the type byte of a fixmap, fixarray or fixstr; 0 for other types.
 */
function fixedCount(head: number): number {
  if (head < 0x80 || head >= 0xc0) return 0;
  return head < 0xa0 ? head & 0x0f : head & 0x1f;
}
