import { type Codec, isMalformed, type Malformed } from './codec.js';
import type { Reader } from './safe-reader.js';
import type { Writer } from './safe-writer.js';

/** Methods that both protobuf readers and writers have. Compiled messages call them directly. */
export type PlainMethod = 'string' | 'uint64' | 'uint32' | 'int32' | 'fixed32' | 'bool' | 'double';

/** Writes and reads one field of a message. */
export interface Field<Value> {
  /** The field's number in the message. Never use a number again. */
  readonly number: number;
  readonly wireType: 0 | 1 | 2 | 5;
  /** The value that is used if the field is missing from a message. */
  readonly absent: Value;
  /** If true, the decoded message has no property for this field when the field is missing. */
  readonly isOptional?: true;
  /**
   * The reader's and writer's method for this field. Set only if one call of that method reads or
   * writes the whole field.
   */
  readonly plain?: PlainMethod;
  /**
   * Further protobuf fields that hold the same value, or parts of it. Each is read into this
   * field's value, and this field's `write` writes them all.
   */
  readonly others?: readonly Field<Value>[];
  /**
   * Checks or converts the value once the whole message is read, also if the field was missing.
   * Until then, `absent` and `read` deal in the unconverted value.
   *
   * @throws RangeError to refuse the message.
   */
  finish?(value: Value): Value;
  /**
   * Writes the field with its tag. Most kinds of fields write nothing if the value is the default
   * (`absent`).
   */
  write(writer: Writer, value: Value): void;
  /** Reads the field. @param before The value so far, for fields that occur more than once. */
  read(reader: Reader, before: Value): Value;
}

/**
 * A codec that writes directly into a larger message and reads directly from one, without a copy.
 */
export interface NestableCodec<Value> extends Codec<Value> {
  write(writer: Writer, value: Value): void;
  /** Reads up to `reader.len`. @throws RangeError if the bytes are cut off or invalid. */
  read(reader: Reader): Value;
}

/** A text. */
export function text(number: number): Field<string> {
  return plain(number, { wireType: 2, absent: '', method: 'string' });
}

/** A whole number of 0 or more. */
export function count(number: number): Field<number> {
  return plain(number, { wireType: 0, absent: 0, method: 'uint64' });
}

/** A whole number of 0 or more, below 2^32: protobuf's `uint32`. */
export function small(number: number): Field<number> {
  return plain(number, { wireType: 0, absent: 0, method: 'uint32' });
}

/** A whole number of 32 bits with a sign: protobuf's `int32`, and its enums. */
export function signed(number: number): Field<number> {
  return plain(number, { wireType: 0, absent: 0, method: 'int32' });
}

/**
 * A whole number below 2^32, always in four bytes. For numbers that are usually large, this is
 * shorter than a varint.
 */
export function fixed(number: number): Field<number> {
  return plain(number, { wireType: 5, absent: 0, method: 'fixed32' });
}

/** A boolean. */
export function flag(number: number): Field<boolean> {
  return plain(number, { wireType: 0, absent: false, method: 'bool' });
}

/** A number with a fraction. */
export function decimal(number: number): Field<number> {
  return plain(number, { wireType: 1, absent: 0, method: 'double' });
}

/**
 * An unsigned 64-bit number, stored as its low and its high 32 bits in two fields. JavaScript reads
 * two 32-bit numbers faster than one 64-bit number.
 */
export function wide(lowNumber: number, highNumber: number): Field<bigint> {
  const half = (number: number, shift: bigint): Field<bigint> => ({
    number,
    wireType: 5,
    absent: 0n,
    write(writer, value) {
      const bits = Number(BigInt.asUintN(32, value >> shift));
      if (bits !== 0) writer.uint32(tagOf(number, 5)).fixed32(bits);
    },
    read(reader, before) {
      const bits = reader.fixed32();
      return bits === 0 ? before : before | (BigInt(bits) << shift);
    },
  });
  const low = half(lowNumber, 0n);
  const high = half(highNumber, 32n);
  return {
    ...low,
    others: [high],
    write(writer, value) {
      if (value === 0n) return;
      low.write(writer, value);
      high.write(writer, value);
    },
  };
}

const NO_BYTES = new Uint8Array(0);

/** Bytes, read as a copy, so that a stored record does not keep the whole message in memory. */
export function bytes(number: number): Field<Uint8Array> {
  return { ...passingBytes(number), read: (reader) => new Uint8Array(reader.bytes()) };
}

/**
 * A bytes field that is read without a copy. Use it for bytes that are processed at once and not
 * stored.
 */
export function passingBytes(number: number): Field<Uint8Array> {
  return {
    number,
    wireType: 2,
    absent: NO_BYTES,
    write(writer, value) {
      if (value.length > 0) writer.uint32(tagOf(number, 2)).bytes(value);
    },
    read: (reader) => reader.bytes(),
  };
}

/**
 * A field that holds a value encoded by another codec. If the field is missing, the codec decodes
 * an empty byte array.
 */
export function nested<Value>(number: number, codec: Codec<Value>): Field<Value> {
  return {
    number,
    wireType: 2,
    absent: demand(codec.decode(NO_BYTES)),
    ...partOf(number, codec),
  };
}

/** Like {@link nested}, for a value that may be missing. */
export function maybeNested<Value>(number: number, codec: Codec<Value>): Field<Value | undefined> {
  const { write, read } = partOf(number, codec);
  return {
    number,
    wireType: 2,
    absent: undefined,
    write(writer, value) {
      if (value !== undefined) write(writer, value);
    },
    read,
  };
}

/** A repeated field whose values are encoded by another codec. */
export function many<Value>(number: number, codec: Codec<Value>): Field<readonly Value[]> {
  const { write, read } = partOf(number, codec);
  return {
    number,
    wireType: 2,
    absent: [],
    write(writer, values) {
      for (const value of values) write(writer, value);
    },
    read: (reader, before) => appended(before, read(reader)),
  };
}

/** Any number of texts. */
export function texts(number: number): Field<readonly string[]> {
  return {
    number,
    wireType: 2,
    absent: [],
    write(writer, values) {
      for (const value of values) writer.uint32(tagOf(number, 2)).string(value);
    },
    read: (reader, before) => appended(before, reader.string()),
  };
}

/** A list of numbers, packed into one field. */
export function decimals(number: number): Field<readonly number[]> {
  return {
    number,
    wireType: 2,
    absent: [],
    write(writer, values) {
      if (values.length === 0) return;
      writer.uint32(tagOf(number, 2)).fork();
      for (const value of values) writer.double(value);
      writer.ldelim();
    },
    read(reader, before) {
      const values = [...before];
      const end = beginPart(reader);
      while (reader.pos < reader.len) values.push(reader.double());
      reader.len = end;
      return values;
    },
  };
}

/** A list of `uint32`, packed into one field. Protobuf lets a sender write them one by one, too. */
export function smalls(number: number): Field<readonly number[]> {
  const packed: Field<readonly number[]> = {
    number,
    wireType: 2,
    absent: [],
    write(writer, values) {
      if (values.length > 0) writer.uint32(tagOf(number, 2)).uint32s(values as number[]);
    },
    read: (reader, before) => reader.uint32s(before.length === 0 ? [] : (before as number[])),
  };
  const read: typeof packed.read = (reader, before) => appended(before, reader.uint32());
  return { ...packed, others: [{ ...packed, wireType: 0, read }] };
}

/** The tag in front of a field. */
export function tagOf(number: number, wireType: number): number {
  return ((number << 3) | wireType) >>> 0;
}

/**
 * Reads the length of a part of a message, and sets `reader.len` to the end of the part.
 *
 * @returns the end of the whole message. Set `reader.len` to it again after the part.
 */
export function beginPart(reader: Reader): number {
  const end = reader.size() + reader.pos;
  const { len } = reader;
  if (end > len) throw new RangeError(`a part ends at byte ${end} of ${len}`);
  reader.len = end;
  return len;
}

/** Returns a decoded value. @throws RangeError if it is {@link Malformed}. */
export function demand<Value>(decoded: Value | Malformed): Value {
  if (isMalformed(decoded)) throw new RangeError(decoded.reason);
  return decoded;
}

/**
 * Returns two functions for a nested value: one writes the tag and the value, the other reads the
 * value that follows the tag.
 */
export function partOf<Value>(
  number: number,
  codec: Codec<Value> | NestableCodec<Value>,
): { write(writer: Writer, value: Value): void; read(reader: Reader): Value } {
  const tag = tagOf(number, 2);
  if ('write' in codec) {
    return {
      write(writer, value) {
        codec.write(writer.uint32(tag).fork(), value);
        writer.ldelim();
      },
      read(reader) {
        const end = beginPart(reader);
        const value = codec.read(reader);
        reader.len = end;
        return value;
      },
    };
  }
  return {
    write: (writer, value) => writer.uint32(tag).bytes(codec.encode(value)),
    read: (reader) => demand(codec.decode(reader.bytes())),
  };
}

/**
 * Appends an item to a repeated field of the message being decoded. The list is changed in place,
 * because a new list for each item would take quadratic time.
 */
function appended<Value>(before: readonly Value[], value: Value): readonly Value[] {
  if (before.length === 0) return [value];
  (before as Value[]).push(value);
  return before;
}

function plain<Value>(
  number: number,
  {
    wireType,
    absent,
    method,
  }: Pick<Field<Value>, 'wireType' | 'absent'> & { readonly method: PlainMethod },
): Field<Value> {
  const tag = tagOf(number, wireType);
  return {
    number,
    wireType,
    absent,
    plain: method,
    write(writer, value) {
      if (value !== absent) (writer.uint32(tag)[method] as (value: Value) => Writer)(value);
    },
    read: (reader) => reader[method]() as Value,
  };
}
