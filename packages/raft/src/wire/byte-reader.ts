const TWO_POWER_32 = 2 ** 32;
const HIGH_WORD_MAX = 2 ** 21 - 1;
const decoder = new TextDecoder('utf-8', { fatal: true });

/**
 * Reads little-endian fields from untrusted bytes. It never throws: the first field that does not
 * fit sets `failed`, and every later read gives zero or an empty value. A decoder therefore checks
 * once, at its end.
 */
export class ByteReader {
  readonly #bytes: Uint8Array;
  readonly #view: DataView;
  #position: number;
  #failed = false;

  constructor(bytes: Uint8Array, position = 0) {
    // Wrap the bytes in a plain Uint8Array: views of a Node Buffer behave differently, for example
    // in `slice`.
    this.#bytes = new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.length);
    this.#view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
    this.#position = position;
  }

  get failed(): boolean {
    return this.#failed;
  }

  get position(): number {
    return this.#position;
  }

  /** The number of bytes left. */
  get remaining(): number {
    return this.#bytes.length - this.#position;
  }

  /** Marks the input as malformed. Decoders call this when one of their own checks fails. */
  fail(): void {
    this.#failed = true;
    this.#position = this.#bytes.length;
  }

  u8(): number {
    const at = this.#take(1);
    return at < 0 ? 0 : this.#view.getUint8(at);
  }

  u16(): number {
    const at = this.#take(2);
    return at < 0 ? 0 : this.#view.getUint16(at, true);
  }

  u32(): number {
    const at = this.#take(4);
    return at < 0 ? 0 : this.#view.getUint32(at, true);
  }

  /** Reads eight bytes that must hold a safe integer. */
  u64(): number {
    const at = this.#take(8);
    if (at < 0) return 0;
    const high = this.#view.getUint32(at + 4, true);
    if (high > HIGH_WORD_MAX) {
      this.fail();
      return 0;
    }
    return high * TWO_POWER_32 + this.#view.getUint32(at, true);
  }

  /** Returns a view of the next bytes; it shares memory with the input. */
  bytes(count: number): Uint8Array {
    const at = this.#take(count);
    // Constructing the view directly takes half the time of `subarray`, which first looks up the
    // type of array to create.
    const { buffer, byteOffset } = this.#bytes;
    return at < 0 ? new Uint8Array(0) : new Uint8Array(buffer, byteOffset + at, count);
  }

  /** Reads a 4-byte length and then that many bytes. */
  bytes32(): Uint8Array {
    return this.bytes(this.u32());
  }

  /** Reads a 2-byte length and then that many bytes of UTF-8 text. */
  text16(): string {
    const encoded = this.bytes(this.u16());
    try {
      return decoder.decode(encoded);
    } catch {
      this.fail();
      return '';
    }
  }

  #take(count: number): number {
    const at = this.#position;
    if (count > this.#bytes.length - at) {
      this.fail();
      return -1;
    }
    this.#position = at + count;
    return at;
  }
}
