/** Size of the blocks into which messages are written one after another. */
const SLAB_BYTES = 8 * 1024;
/** Up to this length, a loop copies faster than native code. */
const LOOP_BYTES_MAX = 20;

/** The version of MessagePack to write. */
export interface MsgpackWriterOptions {
  /**
   * `old`: strings and bytes are both raw (fixraw, raw16, raw32), which gossip peers of all releases can
   * read. `new`: also str 8 and bin, as in Serf's command protocol. Default `old`.
   */
  readonly specification?: 'old' | 'new';
}

/**
 * Writes MessagePack, value by value. Messages share blocks of 8 KiB and are returned as views of
 * them, without a copy. Holding on to a message therefore keeps its whole block in memory. A large
 * message has a block of its own.
 *
 * The bytes are the same as those of Go's encoders. So integers take the least space, and
 * non-negative ones are always unsigned. The caller must write the fields of a structure in
 * ascending order of their names.
 *
 * Source: MessagePack specification, before and after str 8 and bin were added in 2013.
 */
export class MsgpackWriter {
  readonly #isNew: boolean;
  #bytes: Buffer = Buffer.allocUnsafeSlow(SLAB_BYTES);
  /** The start of the current message, and the position of its next byte. */
  #start = 0;
  #end = 0;
  /**
   * The last value passed to `writeRecurring`, and its encoded bytes once it was passed twice in a
   * row.
   */
  #recurring: object | undefined;
  #recurringBytes: Uint8Array | undefined;

  constructor(options: MsgpackWriterOptions = {}) {
    this.#isNew = options.specification === 'new';
  }

  /** Bytes written since the last `finish`. */
  get lengthBytes(): number {
    return this.#end - this.#start;
  }

  /** Begins a message. An unfinished one, left by an error, is dropped. */
  reset(): this {
    this.#end = this.#start;
    return this;
  }

  /** Returns the message and begins a new one. Later writes do not change the returned bytes. */
  finish(): Uint8Array {
    const start = this.#start;
    const message = new Uint8Array(this.#bytes.buffer, start, this.#end - start);
    this.#start = this.#end;
    if (this.#bytes.length > SLAB_BYTES) this.#use(Buffer.allocUnsafeSlow(SLAB_BYTES), 0);
    return message;
  }

  /** Writes one byte without a header, for example a message type. */
  writeByte(byte: number): void {
    const bytes = this.#room(1);
    bytes[this.#end] = byte;
    this.#end += 1;
  }

  /** Writes bytes without a header. */
  writeRaw(raw: Uint8Array): void {
    const bytes = this.#room(raw.length);
    const start = this.#end;
    if (raw.length > LOOP_BYTES_MAX) bytes.set(raw, start);
    else for (let i = 0; i < raw.length; i += 1) bytes[start + i] = raw[i] as number;
    this.#end = start + raw.length;
  }

  /**
   * Writes a value with `write`. If the same object is passed several times in a row, its encoded
   * bytes are cached and reused from the third time on. The object must therefore never change.
   */
  writeRecurring<Value extends object>(
    value: Value,
    write: (writer: MsgpackWriter, value: Value) => void,
  ): void {
    if (value !== this.#recurring) {
      this.#recurring = value;
      this.#recurringBytes = undefined;
      write(this, value);
    } else if (this.#recurringBytes === undefined) {
      const lengthBytes = this.lengthBytes;
      write(this, value);
      this.#recurringBytes = Uint8Array.from(
        this.#bytes.subarray(this.#start + lengthBytes, this.#end),
      );
    } else {
      this.writeRaw(this.#recurringBytes);
    }
  }

  writeNil(): void {
    this.writeByte(0xc0);
  }

  writeBool(value: boolean): void {
    this.writeByte(value ? 0xc3 : 0xc2);
  }

  /** Writes an integer from 0 to 2^53 - 1. */
  writeUint(value: number): void {
    const bytes = this.#room(9);
    const start = this.#end;
    if (value < 0x80) {
      bytes[start] = value;
      this.#end = start + 1;
    } else if (value <= 0xff) {
      this.#head(0xcc, value, 1);
    } else if (value <= 0xffff) {
      this.#head(0xcd, value, 2);
    } else if (value <= 0xffffffff) {
      this.#head(0xce, value, 4);
    } else {
      bytes[start] = 0xcf;
      bytes.writeUInt32BE(Math.floor(value / 2 ** 32), start + 1);
      bytes.writeUInt32BE(value % 2 ** 32, start + 5);
      this.#end = start + 9;
    }
  }

  /** Writes an integer whose absolute value is at most 2^53 - 1. */
  writeInt(value: number): void {
    if (value >= 0) {
      this.writeUint(value);
      return;
    }
    const bytes = this.#room(9);
    if (value >= -0x20) this.writeByte(value + 0x100);
    else if (value >= -0x80) this.#head(0xd0, value + 0x100, 1);
    else if (value >= -0x8000) this.#head(0xd1, value + 0x10000, 2);
    else if (value >= -0x80000000) this.#head(0xd2, value + 2 ** 32, 4);
    else {
      bytes[this.#end] = 0xd3;
      bytes.writeBigInt64BE(BigInt(value), this.#end + 1);
      this.#end += 9;
    }
  }

  writeFloat64(value: number): void {
    const bytes = this.#room(9);
    bytes[this.#end] = 0xcb;
    bytes.writeDoubleBE(value, this.#end + 1);
    this.#end += 9;
  }

  writeString(text: string): void {
    const length = text.length;
    if (length < 0x20 && this.#writeShortAscii(text)) return;
    const lengthBytes = Buffer.byteLength(text);
    this.#rawHeader(lengthBytes, 0xd9);
    const bytes = this.#room(lengthBytes);
    bytes.write(text, this.#end, 'utf8');
    this.#end += lengthBytes;
  }

  writeBytes(raw: Uint8Array): void {
    if (this.#isNew) this.#binaryHeader(raw.length);
    else this.#rawHeader(raw.length, undefined);
    this.writeRaw(raw);
  }

  /** Writes bytes, or nil for empty ones, as Go does for a slice that was never set. */
  writeBytesOrNil(raw: Uint8Array): void {
    if (raw.length === 0) this.writeNil();
    else this.writeBytes(raw);
  }

  /** Begins a map. The caller must write this many pairs of key and value next. */
  writeMapHeader(count: number): void {
    this.#containerHeader(count, 0x80, 0xde);
  }

  /** Begins an array. The caller must write this many elements next. */
  writeArrayHeader(count: number): void {
    this.#containerHeader(count, 0x90, 0xdc);
  }

  /**
   * Fast path of `writeString` for a text of fewer than 32 characters.
   * @returns false, and adds nothing to the message, when the text is not ASCII.
   */
  #writeShortAscii(text: string): boolean {
    const length = text.length;
    const bytes = this.#room(1 + length);
    const start = this.#end;
    bytes[start] = 0xa0 | length;
    for (let index = 0; index < length; index += 1) {
      const code = text.charCodeAt(index);
      if (code > 0x7f) return false;
      bytes[start + 1 + index] = code;
    }
    this.#end = start + 1 + length;
    return true;
  }

  #rawHeader(length: number, head8: number | undefined): void {
    this.#room(5);
    if (length < 0x20) this.writeByte(0xa0 | length);
    else if (length <= 0xff && this.#isNew && head8 !== undefined) this.#head(head8, length, 1);
    else if (length <= 0xffff) this.#head(0xda, length, 2);
    else this.#head(0xdb, length, 4);
  }

  #binaryHeader(length: number): void {
    this.#room(5);
    if (length <= 0xff) this.#head(0xc4, length, 1);
    else if (length <= 0xffff) this.#head(0xc5, length, 2);
    else this.#head(0xc6, length, 4);
  }

  #containerHeader(count: number, fixed: number, wide: number): void {
    this.#room(5);
    if (count < 0x10) this.writeByte(fixed | count);
    else if (count <= 0xffff) this.#head(wide, count, 2);
    else this.#head(wide + 1, count, 4);
  }

  /** Writes a first byte and a number. The caller has made room for both. */
  #head(head: number, value: number, width: 1 | 2 | 4): void {
    const bytes = this.#bytes;
    let offset = this.#end;
    bytes[offset++] = head;
    if (width === 4) {
      bytes[offset++] = value >>> 24;
      bytes[offset++] = value >>> 16;
    }
    if (width !== 1) bytes[offset++] = value >>> 8;
    bytes[offset++] = value;
    this.#end = offset;
  }

  /** Makes room for more bytes of the current message, which may move it to another block. */
  #room(count: number): Buffer {
    if (this.#end + count <= this.#bytes.length) return this.#bytes;
    const length = this.#end - this.#start;
    const slab = Buffer.allocUnsafeSlow(Math.max(SLAB_BYTES, (length + count) * 2));
    slab.set(this.#bytes.subarray(this.#start, this.#end));
    this.#use(slab, length);
    return slab;
  }

  #use(slab: Buffer, length: number): void {
    this.#bytes = slab;
    this.#start = 0;
    this.#end = length;
  }
}
