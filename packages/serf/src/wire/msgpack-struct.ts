import { MsgpackFields, type MsgpackReader, type MsgpackWriter } from '@konsul/swim/internal';
import type { Tags } from '../core/messages.js';

/** Reads one type of value. */
export interface ValueReader<Value> {
  readonly read: (reader: MsgpackReader) => Value;
  /** The value of a field that was not sent. */
  readonly none: Value;
}

/** Reads and writes one type of value. */
export interface ValueCodec<Value> extends ValueReader<Value> {
  write(writer: MsgpackWriter, value: Value): void;
}

/** A field of a structure: its name on the wire and the reader of its value. */
export interface FieldReader<Value> extends ValueReader<Value> {
  readonly wireName: string;
}

type Shape = Readonly<Record<string, FieldReader<unknown>>>;

/** The type of the object that results from reading a structure with these fields. */
export type StructOf<Fields extends Shape> = {
  readonly [Key in keyof Fields]: Fields[Key]['none'];
};

export const text: ValueCodec<string> = {
  read: (reader) => reader.readString(),
  write: (writer, value) => writer.writeString(value),
  none: '',
};
export const flag: ValueCodec<boolean> = {
  read: (reader) => reader.readBool(),
  write: (writer, value) => writer.writeBool(value),
  none: false,
};
export const int: ValueReader<number> = { read: (reader) => reader.readInt(), none: 0 };
export const float: ValueReader<number> = { read: (reader) => reader.readFloat64(), none: 0 };
export const bytes: ValueCodec<Uint8Array> = {
  read: (reader) => reader.readBytes(),
  write: (writer, value) => writer.writeBytes(value),
  none: new Uint8Array(0),
};
/** Bytes that are written as nil if there are none, as Go does. */
export const bytesOrNil: ValueCodec<Uint8Array> = {
  ...bytes,
  write: (writer, value) => writer.writeBytesOrNil(value),
};

/** An integer from 0 to `valueMax`. */
export function uint(valueMax: number = Number.MAX_SAFE_INTEGER): ValueCodec<number> {
  return {
    read: (reader) => reader.readUint(valueMax),
    write: (writer, value) => writer.writeUint(value),
    none: 0,
  };
}

/**
 * Reads a list of values. The declared length is checked against the available bytes, so a false
 * length allocates no memory.
 */
export function listOf<Value>(item: ValueReader<Value>): ValueReader<readonly Value[]> {
  const read = (reader: MsgpackReader): readonly Value[] => {
    const values: Value[] = [];
    const count = reader.readArrayHeader();
    for (let index = 0; index < count && reader.failure === undefined; index += 1) {
      values.push(item.read(reader));
    }
    return values;
  };
  return { read, none: [] };
}

/** A list that is written as nil if it is empty, as Go does. */
export function listOrNil<Value>(item: ValueCodec<Value>): ValueCodec<readonly Value[]> {
  return {
    ...listOf(item),
    write(writer, values) {
      if (values.length === 0) writer.writeNil();
      else writeList(writer, values, (value) => item.write(writer, value));
    },
  };
}

/** A map from names to values. */
export function mapOf<Value>(value: ValueReader<Value>): ValueReader<ReadonlyMap<string, Value>> {
  const read = (reader: MsgpackReader): ReadonlyMap<string, Value> => {
    const map = new Map<string, Value>();
    const count = reader.readMapHeader();
    for (let index = 0; index < count && reader.failure === undefined; index += 1) {
      map.set(reader.readString(), value.read(reader));
    }
    return map;
  };
  return { read, none: new Map() };
}

/** A map from names to values, as an object. A name such as `__proto__` is a normal key. */
export function recordOf<Value>(
  value: ValueReader<Value>,
): ValueReader<Readonly<Record<string, Value>>> {
  const { read } = mapOf(value);
  return { read: (reader) => Object.fromEntries(read(reader)), none: {} };
}

/** A structure inside a structure. */
export function nested<Fields extends Shape>(
  struct: StructReader<Fields>,
): ValueReader<StructOf<Fields>> {
  return { read: (reader) => struct.read(reader), none: struct.none };
}

export function field<Kind extends ValueReader<unknown>>(
  wireName: string,
  value: Kind,
): Kind & { readonly wireName: string } {
  return { wireName, ...value };
}

/** Reads structures with these fields, given in the order in which Serf declares them. */
export class StructReader<Fields extends Shape> {
  readonly none: StructOf<Fields>;
  readonly #wireNames: MsgpackFields<string>;
  readonly #byWireName: ReadonlyMap<string, readonly [string, FieldReader<unknown>]>;

  constructor(fields: Fields) {
    const entries = Object.entries(fields);
    this.#wireNames = new MsgpackFields(entries.map(([, { wireName }]) => wireName));
    this.#byWireName = new Map(entries.map((entry) => [entry[1].wireName, entry]));
    this.none = Object.fromEntries(
      entries.map(([name, { none }]) => [name, none]),
    ) as StructOf<Fields>;
  }

  /** Reads one structure. The caller checks the reader's `failure`. */
  read(reader: MsgpackReader): StructOf<Fields> {
    const values: Record<string, unknown> = { ...this.none };
    const header = reader.readStructHeader();
    for (let index = 0; reader.hasField(header, index); index += 1) {
      const wireName = reader.readField(this.#wireNames, header, index);
      const known = wireName === undefined ? undefined : this.#byWireName.get(wireName);
      if (known !== undefined) values[known[0]] = known[1].read(reader);
    }
    return values as StructOf<Fields>;
  }
}

type CodecShape = Readonly<Record<string, FieldReader<unknown> & ValueCodec<unknown>>>;

/** Reads like {@link StructReader}, and writes the fields in ascending order of their names, as Go does. */
export function struct<Fields extends CodecShape>(fields: Fields): ValueCodec<StructOf<Fields>> {
  const sorted = Object.entries(fields).sort(([, a], [, b]) => (a.wireName < b.wireName ? -1 : 1));
  return {
    ...nested(new StructReader(fields)),
    write(writer, values) {
      writer.writeMapHeader(sorted.length);
      for (const [name, { wireName, write }] of sorted) {
        writer.writeString(wireName);
        write(writer, values[name]);
      }
    },
  };
}

/** Writes a structure. Give its fields in ascending order of their names, as Go writes them. */
export function writeStruct(
  writer: MsgpackWriter,
  fields: Readonly<Record<string, () => void>>,
): void {
  const entries = Object.entries(fields);
  writer.writeMapHeader(entries.length);
  for (const [name, write] of entries) {
    writer.writeString(name);
    write();
  }
}

export function writeList<Item>(
  writer: MsgpackWriter,
  items: readonly Item[],
  writeItem: (item: Item) => void,
): void {
  writer.writeArrayHeader(items.length);
  for (const item of items) writeItem(item);
}

/** Writes a map in ascending order of its names. */
export function writeMap<Value>(
  writer: MsgpackWriter,
  map: ReadonlyMap<string, Value>,
  writeValue: (value: Value) => void,
): void {
  writer.writeMapHeader(map.size);
  for (const name of [...map.keys()].sort()) {
    writer.writeString(name);
    writeValue(map.get(name) as Value);
  }
}

export function writeTags(writer: MsgpackWriter, tags: Tags): void {
  writeMap(writer, new Map(Object.entries(tags)), (value) => writer.writeString(value));
}
