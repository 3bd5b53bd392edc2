import protobuf from 'protobufjs/minimal.js';

/**
 * protobufjs declares that these methods return Long objects; this class returns numbers instead.
 */
type Read64Bits = 'uint64' | 'int64' | 'sint64' | 'fixed64' | 'sfixed64';

interface ReaderBase {
  new (bytes: Uint8Array): Omit<protobuf.Reader, Read64Bits | 'string'> & { string(): string };
  readonly recursionLimit: number;
}

const readerBase: ReaderBase = protobuf.Reader as unknown as ReaderBase;

const WORD = 2 ** 32;
const VARINT_BYTES_MAX = 10;

/**
 * Reads protobuf with 64-bit fields as numbers. A value that a number cannot hold exactly throws a
 * RangeError, as truncated bytes do; codecs turn both into a rejection.
 */
export class Reader extends readerBase {
  #low = 0;
  #high = 0;

  /** Generated code calls this factory. */
  static create(bytes: Uint8Array): Reader {
    return new Reader(bytes);
  }

  override string(): string {
    return readShortAscii(this) ?? super.string();
  }

  uint64(): number {
    this.#readVarint();
    return toUnsigned(this.#low, this.#high);
  }

  int64(): number {
    this.#readVarint();
    return toSigned(this.#low, this.#high);
  }

  sint64(): number {
    this.#readVarint();
    const sign = -(this.#low & 1);
    const low = ((this.#low >>> 1) | (this.#high << 31)) ^ sign;
    const high = (this.#high >>> 1) ^ sign;
    return toSigned(low >>> 0, high >>> 0);
  }

  fixed64(): number {
    this.#readFixed();
    return toUnsigned(this.#low, this.#high);
  }

  sfixed64(): number {
    this.#readFixed();
    return toSigned(this.#low, this.#high);
  }

  #readVarint(): void {
    let low = 0;
    let high = 0;
    for (let index = 0; index < VARINT_BYTES_MAX; index += 1) {
      if (this.pos >= this.len) throw new RangeError(`varint is cut off at byte ${this.pos}`);
      const byte = this.buf[this.pos] ?? 0;
      this.pos += 1;
      const bits = byte & 0x7f;
      if (index < 4) low |= bits << (7 * index);
      else if (index === 4) {
        low |= bits << 28;
        high = bits >>> 4;
      } else high |= bits << (7 * index - 32);
      if (byte < 0x80) {
        this.#low = low >>> 0;
        this.#high = high >>> 0;
        return;
      }
    }
    throw new RangeError(`varint is longer than ${VARINT_BYTES_MAX} bytes`);
  }

  #readFixed(): void {
    this.#low = this.fixed32();
    this.#high = this.fixed32();
  }
}

/** Throws for a text with invalid UTF-8. */
export class StrictReader extends Reader {
  override string(): string {
    return readShortAscii(this) ?? this.stringVerify();
  }
}

/** For each length below that from which protobufjs uses a decoder, a list for character codes. */
const codesByLength = Array.from({ length: 64 }, (_, length) => new Array<number>(length).fill(0));

/**
 * Reads a short ASCII text in one piece; reads nothing if the next text is of another kind.
 * protobufjs joins short texts with `+=`, and V8 keeps such a text as a chain of pieces that takes
 * several times the memory.
 */
function readShortAscii(reader: Reader): string | undefined {
  const { buf, pos, len } = reader;
  const length = pos < len ? (buf[pos] as number) : codesByLength.length;
  if (length >= codesByLength.length || pos + length >= len) return undefined;
  const codes = codesByLength[length] as number[];
  let bits = 0;
  for (let at = 0; at < length; at += 1) {
    const byte = buf[pos + 1 + at] as number;
    codes[at] = byte;
    bits |= byte;
  }
  if (bits > 0x7f) return undefined;
  reader.pos = pos + 1 + length;
  return length === 0 ? '' : String.fromCharCode.apply(null, codes);
}

function toUnsigned(low: number, high: number): number {
  // A product is a boxed number to V8. One such value makes it box that field in all like objects.
  return high === 0 && low <= 0x7fffffff ? low | 0 : checkSafe(high * WORD + low);
}

function toSigned(low: number, high: number): number {
  if (high < 0x80000000) return checkSafe(high * WORD + low);
  const magnitude = (~high >>> 0) * WORD + (~low >>> 0) + 1;
  return checkSafe(-magnitude);
}

function checkSafe(value: number): number {
  if (!Number.isSafeInteger(value)) throw new RangeError(`64-bit value ${value} is not safe`);
  return value;
}
