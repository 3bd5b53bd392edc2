import { Buffer } from 'node:buffer';

/**
 * A value in msgpack. Consul's files do not distinguish text from bytes, so both are read as bytes.
 */
export type Packed =
  null | boolean | number | bigint | Uint8Array | readonly Packed[] | ReadonlyMap<string, Packed>;

/**
 * Maximum depth of nested values. Consul writes no deeper ones, so a file that has them is damaged.
 */
const DEPTH_MAX = 64;

/**
 * Reads msgpack values one after the other. Integers that a number cannot hold exactly become
 * bigints.
 *
 * Source: the msgpack specification.
 */
export class MsgpackReader {
  readonly #bytes: Buffer;
  #at = 0;

  constructor(bytes: Uint8Array) {
    this.#bytes = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
  }

  /** The number of bytes that were read. */
  get offset(): number {
    return this.#at;
  }

  get isAtEnd(): boolean {
    return this.#at >= this.#bytes.length;
  }

  /**
   * Reads the next value.
   * @throws RangeError if the bytes are not valid msgpack, or are truncated.
   */
  next(depth = 0): Packed {
    if (depth > DEPTH_MAX)
      throw new RangeError(`a value is nested deeper than ${DEPTH_MAX} levels`);
    const type = this.#uint(1);
    if (type < 0x80) return type;
    if (type < 0x90) return this.#map(type & 0x0f, depth);
    if (type < 0xa0) return this.#list(type & 0x0f, depth);
    if (type < 0xc0) return this.#raw(type & 0x1f);
    if (type >= 0xe0) return type - 0x100;
    return this.#long(type, depth);
  }

  #long(type: number, depth: number): Packed {
    switch (type) {
      case 0xc0:
        return null;
      case 0xc2:
      case 0xc3:
        return type === 0xc3;
      case 0xc4:
      case 0xc5:
      case 0xc6:
        return this.#raw(this.#uint(2 ** (type - 0xc4)));
      case 0xca:
        return this.#take(4).readFloatBE();
      case 0xcb:
        return this.#take(8).readDoubleBE();
      case 0xcc:
      case 0xcd:
      case 0xce:
        return this.#uint(2 ** (type - 0xcc));
      case 0xcf:
        return exact(this.#take(8).readBigUInt64BE());
      case 0xd0:
      case 0xd1:
      case 0xd2: {
        const byteCount = 2 ** (type - 0xd0);
        return this.#take(byteCount).readIntBE(0, byteCount);
      }
      case 0xd3:
        return exact(this.#take(8).readBigInt64BE());
      case 0xd9:
      case 0xda:
      case 0xdb:
        return this.#raw(this.#uint(2 ** (type - 0xd9)));
      case 0xdc:
      case 0xdd:
        return this.#list(this.#uint(type === 0xdc ? 2 : 4), depth);
      case 0xde:
      case 0xdf:
        return this.#map(this.#uint(type === 0xde ? 2 : 4), depth);
      default:
        throw new RangeError(
          `type 0x${type.toString(16)} at byte ${this.#at - 1} is not written by Consul`,
        );
    }
  }

  #list(count: number, depth: number): readonly Packed[] {
    const items: Packed[] = [];
    for (let at = 0; at < count; at += 1) items.push(this.next(depth + 1));
    return items;
  }

  #map(count: number, depth: number): ReadonlyMap<string, Packed> {
    const entries = new Map<string, Packed>();
    for (let at = 0; at < count; at += 1) {
      const key = this.next(depth + 1);
      const name = key instanceof Uint8Array ? Buffer.from(key).toString('utf8') : String(key);
      entries.set(name, this.next(depth + 1));
    }
    return entries;
  }

  #raw(byteCount: number): Uint8Array {
    return this.#take(byteCount);
  }

  #uint(byteCount: number): number {
    return this.#take(byteCount).readUIntBE(0, byteCount);
  }

  #take(byteCount: number): Buffer {
    const end = this.#at + byteCount;
    if (end > this.#bytes.length)
      throw new RangeError(`it breaks off at byte ${this.#bytes.length}`);
    const taken = this.#bytes.subarray(this.#at, end);
    this.#at = end;
    return taken;
  }
}

function exact(value: bigint): number | bigint {
  const number = Number(value);
  return Number.isSafeInteger(number) ? number : value;
}
