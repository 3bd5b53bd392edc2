import { bufferView } from './buffer-view.js';
import { ByteCache } from './byte-cache.js';
import type { MsgpackFields } from './msgpack-fields.js';
import { type MsgpackFailure, skippedValue } from './msgpack-skip.js';
import { sameBytes } from './recurring-bytes.js';
import { StringCache } from './string-cache.js';

const EMPTY = Buffer.alloc(0);
/** Up to this length, a loop copies faster than native code. */
const COPY_LOOP_BYTES_MAX = 16;
const NOT_RAW = -1;

/**
 * Reads MessagePack of the old and of the new specification directly into fields.
 *
 * No method throws. The first failure stays: from then on every read returns zero, empty or false, and
 * `failure` has the reason. So a decoder reads all its fields and checks once at the end. Every length is
 * compared with the available bytes before memory is allocated for it.
 *
 * The reader accepts the same variants as Go's typed decoders, because real peers rely on them: nil stands
 * for the zero value of any type, an integer may have any width and sign that holds its value, bytes may come
 * as str, bin or an array of small integers, and structures as maps or arrays.
 *
 * Source: MessagePack specification; go-msgpack 0.5.5 and 2.x for the variants.
 *
 * @example
 * ```ts
 * const header = reader.readStructHeader();
 * for (let index = 0; reader.hasField(header, index); index += 1) {
 *   switch (reader.readField(PAIR, header, index)) {
 *     case 'Key': key = reader.readString(); break;
 *     case 'Value': value = reader.readUint(0xffff); break;
 *     case undefined: break; // An unknown field, already skipped.
 *   }
 * }
 * if (reader.failure !== undefined) return reader.failure;
 * ```
 */
export class MsgpackReader {
  readonly #strings: StringCache;
  readonly #shared = new ByteCache();
  #bytes: Buffer = EMPTY;
  /** The ArrayBuffer that backs `#bytes`, cached when the first view of it is requested. */
  #memory: ArrayBufferLike | undefined;
  #offset = 0;
  #end = 0;
  #failure: MsgpackFailure | undefined;

  /** @param strings - remembers repeated strings; share one among readers of the same traffic. */
  constructor(strings: StringCache = new StringCache()) {
    this.#strings = strings;
  }

  /** Starts reading a new input at `start`, and clears the failure. */
  reset(bytes: Uint8Array, start = 0, end: number = bytes.length): this {
    if (bytes !== this.#bytes) {
      this.#bytes = bufferView(bytes);
      this.#memory = undefined;
    }
    this.#offset = start;
    this.#end = end;
    this.#failure = undefined;
    return this;
  }

  /** The position of the next value; after a failure, the end. */
  get offset(): number {
    return this.#offset;
  }

  get remainingBytes(): number {
    return this.#end - this.#offset;
  }

  get failure(): MsgpackFailure | undefined {
    return this.#failure;
  }

  /**
   * Marks the read as failed. Decoders call it for a value that is well formed but not allowed
   * here.
   */
  fail(failure: MsgpackFailure): 0 {
    this.#failure ??= failure;
    this.#offset = this.#end;
    return 0;
  }

  /** Skips a nil if it is the next value. @returns whether it was. */
  tryReadNil(): boolean {
    if (this.#peek() !== 0xc0) return false;
    this.#offset += 1;
    return true;
  }

  /** An integer from 0 to `valueMax`, which is at most 2^53 - 1. */
  readUint(valueMax: number): number {
    const value = this.#integer();
    return value < 0 || value > valueMax ? this.fail('malformed') : value;
  }

  /** An integer whose absolute value is at most 2^53 - 1. */
  readInt(): number {
    return this.#integer();
  }

  readFloat64(): number {
    const head = this.#peek();
    if (head !== 0xcb && head !== 0xca) return this.#integer();
    const width = head === 0xcb ? 8 : 4;
    if (this.remainingBytes < 1 + width) return this.fail('truncated');
    const start = this.#offset + 1;
    this.#offset = start + width;
    return width === 8 ? this.#bytes.readDoubleBE(start) : this.#bytes.readFloatBE(start);
  }

  readBool(): boolean {
    const head = this.#next();
    if (head === 0xc3 || head === 0x01) return true;
    if (head !== 0xc2 && head !== 0x00 && head !== 0xc0) this.fail('malformed');
    return false;
  }

  /** A text in UTF-8. Other bytes are malformed, since they could not be written back unchanged. */
  readString(): string {
    const text = this.tryReadText();
    if (text === undefined) this.fail('malformed');
    return text ?? '';
  }

  /**
   * Like `readString`, but returns undefined for bytes that are not UTF-8, without a failure. So one invalid
   * text does not spoil the whole message.
   */
  tryReadText(): string | undefined {
    const head = this.#next();
    if (head === 0xc0) return '';
    const length = this.#rawLength(head);
    if (length === NOT_RAW) this.fail('malformed');
    const start = this.#take(length);
    return start < 0 ? '' : this.#strings.read(this.#bytes, start, start + length);
  }

  /** Bytes as a copy. */
  readBytes(): Uint8Array {
    const head = this.#next();
    if (head === 0xc0) return EMPTY;
    const length = this.#rawLength(head);
    if (length === NOT_RAW) return this.#byteArray(head);
    const start = this.#take(length);
    return start < 0 ? EMPTY : copyOf(this.#bytes, start, length);
  }

  /**
   * Reads a short byte array that repeats often, such as an address. Equal arrays are often the
   * same cached object, so never write to them. The result is not a view, so it does not keep the
   * input in memory.
   */
  readSharedBytes(): Uint8Array {
    const head = this.#next();
    if (head === 0xc0) return EMPTY;
    const length = this.#rawLength(head);
    if (length === NOT_RAW) return this.#byteArray(head);
    const start = this.#take(length);
    return start < 0 ? EMPTY : this.#shared.read(this.#bytes, start, length);
  }

  /** Bytes as a view, which keeps the input in memory. */
  readBytesView(): Uint8Array {
    const head = this.#next();
    if (head === 0xc0) return EMPTY;
    const length = this.#rawLength(head);
    if (length === NOT_RAW) return this.#byteArray(head);
    const start = this.#take(length);
    if (start < 0) return EMPTY;
    // A plain view is faster than a Buffer's `subarray`, and reading `buffer` only
    // once makes it faster still.
    this.#memory ??= this.#bytes.buffer;
    return new Uint8Array(this.#memory, this.#bytes.byteOffset + start, length);
  }

  /** The number of key and value pairs that follow; 0 for nil. */
  readMapHeader(): number {
    return this.#containerLength(this.#next(), 0x80);
  }

  /** The number of elements that follow; 0 for nil. */
  readArrayHeader(): number {
    return this.#containerLength(this.#next(), 0x90);
  }

  /** Begins a structure. Pass the result to `hasField` and `readField`. */
  readStructHeader(): number {
    const head = this.#next();
    const isArray = (head & 0xf0) === 0x90 || head === 0xdc || head === 0xdd;
    // The result encodes the kind in its sign: a map's length is returned as it is, an array's as
    // `~length` (-1 for an empty array).
    return isArray ? ~this.#containerLength(head, 0x90) : this.#containerLength(head, 0x80);
  }

  hasField(header: number, index: number): boolean {
    return this.#failure === undefined && index < (header < 0 ? ~header : header);
  }

  /** The field of the next value, or undefined for an unknown field, whose value has been skipped. */
  readField<Name extends string>(
    fields: MsgpackFields<Name>,
    header: number,
    index: number,
  ): Name | undefined {
    const field = header < 0 ? fields.declared[index] : this.#keyedField(fields, index);
    if (field === undefined) this.skip();
    return field;
  }

  /** Skips one value of any type. */
  skip(): void {
    const end = skippedValue(this.#bytes, this.#offset, this.#end);
    if (typeof end === 'string') this.fail(end);
    else this.#offset = end;
  }

  /**
   * Reads a map key and returns its field. Peers write fields in ascending order, so the key that
   * is expected at `index` is tried first, and nearly always matches.
   */
  #keyedField<Name extends string>(fields: MsgpackFields<Name>, index: number): Name | undefined {
    const likely = fields.sortedKeys[index];
    if (likely !== undefined && this.#tryTake(likely)) return fields.sorted[index];
    const length = this.#rawLength(this.#next());
    if (length === NOT_RAW) this.fail('malformed');
    const start = this.#take(length);
    return start < 0 ? undefined : fields.find(this.#bytes, start, length);
  }

  /** Skips these bytes if they come next. @returns whether they did. */
  #tryTake(expected: Uint8Array): boolean {
    const bytes = this.#bytes;
    const start = this.#offset;
    const length = expected.length;
    if (length > this.#end - start) return false;
    if (!sameBytes({ bytes, start }, { bytes: expected, start: 0 }, length)) return false;
    this.#offset = start + length;
    return true;
  }

  #peek(): number {
    return this.#offset < this.#end ? (this.#bytes[this.#offset] as number) : 0xc1;
  }

  #next(): number {
    if (this.#offset >= this.#end) {
      this.fail('truncated');
      return 0xc0;
    }
    const head = this.#bytes[this.#offset] as number;
    this.#offset += 1;
    return head;
  }

  /** Skips `length` bytes. @returns their position, or -1 after a failure. */
  #take(length: number): number {
    if (this.#failure !== undefined) return -1;
    const start = this.#offset;
    if (length > this.#end - start) {
      this.fail('truncated');
      return -1;
    }
    this.#offset = start + length;
    return start;
  }

  #rawLength(head: number): number {
    if ((head & 0xe0) === 0xa0) return head & 0x1f;
    if (head === 0xd9 || head === 0xc4) return this.#lengthField(1);
    if (head === 0xda || head === 0xc5) return this.#lengthField(2);
    if (head === 0xdb || head === 0xc6) return this.#lengthField(4);
    return NOT_RAW;
  }

  #lengthField(width: number): number {
    const start = this.#take(width);
    return start < 0 ? 0 : unsignedAt(this.#bytes, start, width);
  }

  #containerLength(head: number, fixed: 0x80 | 0x90): number {
    if (head === 0xc0) return 0;
    const wide = fixed === 0x80 ? 0xde : 0xdc;
    let count = 0;
    if ((head & 0xf0) === fixed) count = head & 0x0f;
    else if (head === wide) count = this.#lengthField(2);
    else if (head === wide + 1) count = this.#lengthField(4);
    else return this.fail('malformed');
    // Each element takes at least one byte. If the count exceeds the remaining bytes, it is wrong
    // or the rest has not arrived yet.
    const bytesMin = fixed === 0x80 ? count * 2 : count;
    return bytesMin > this.#end - this.#offset ? this.fail('truncated') : count;
  }

  #byteArray(head: number): Uint8Array {
    const count = this.#containerLength(head, 0x90);
    const bytes = new Uint8Array(count);
    for (let index = 0; index < count; index += 1) bytes[index] = this.readUint(0xff);
    return this.#failure === undefined ? bytes : EMPTY;
  }

  #integer(): number {
    const head = this.#next();
    if (head < 0x80) return head;
    if (head >= 0xe0) return head - 0x100;
    if (head === 0xc0) return 0;
    const isUnsigned = head >= 0xcc && head <= 0xcf;
    if (!isUnsigned && (head < 0xd0 || head > 0xd3)) return this.fail('malformed');
    const width = 1 << (head - (isUnsigned ? 0xcc : 0xd0));
    const start = this.#take(width);
    if (start < 0) return 0;
    if (width === 8) return this.#wideInteger(start, isUnsigned);
    const value = unsignedAt(this.#bytes, start, width);
    return isUnsigned || value < 2 ** (8 * width - 1) ? value : value - 2 ** (8 * width);
  }

  #wideInteger(start: number, isUnsigned: boolean): number {
    const high = isUnsigned ? this.#bytes.readUInt32BE(start) : this.#bytes.readInt32BE(start);
    const value = high * 2 ** 32 + this.#bytes.readUInt32BE(start + 4);
    return Number.isSafeInteger(value) ? value : this.fail('malformed');
  }
}

/** Reads a big-endian unsigned integer. @param width - its size in bytes, at most 4. */
function unsignedAt(bytes: Buffer, start: number, width: number): number {
  let value = 0;
  for (let index = 0; index < width; index += 1) {
    value = (value << 8) | (bytes[start + index] as number);
  }
  return value >>> 0;
}

function copyOf(bytes: Buffer, start: number, length: number): Uint8Array {
  const copy = new Uint8Array(length);
  if (length > COPY_LOOP_BYTES_MAX) copy.set(bytes.subarray(start, start + length));
  else for (let i = 0; i < length; i += 1) copy[i] = bytes[start + i] as number;
  return copy;
}
