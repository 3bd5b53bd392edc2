import type { Codec } from './codec.js';
import { beginPart, demand, type Field, partOf, tagOf } from './message-fields.js';
import type { Reader } from './safe-reader.js';
import type { Writer } from './safe-writer.js';

const NAME_TAG = tagOf(1, 2);
const VALUE_TAG = tagOf(2, 2);

/**
 * A field that maps names to texts. The entries keep the order that they have in the message.
 *
 * @throws RangeError for the name `__proto__`, which has a special meaning in objects.
 */
export function textMap(number: number): Field<Readonly<Record<string, string>>> {
  return mapOf(number, textEntry);
}

/** A field that maps names to values encoded by another codec. See {@link textMap}. */
export function messageMap<Value>(
  number: number,
  codec: Codec<Value>,
): Field<Readonly<Record<string, Value>>> {
  const absent = demand(codec.decode(new Uint8Array(0)));
  return mapOf(number, { absent, ...partOf(2, codec), set: setPlain });
}

/**
 * A field that maps user-chosen names to texts. The entries are written in sorted order, so that
 * equal maps always give the same bytes. Any name is allowed, even `__proto__`.
 */
export function textsByName(number: number): Field<Readonly<Record<string, string>>> {
  return {
    ...mapOf(number, { ...textEntry, set: setOwn }),
    write(writer, values) {
      for (const name of Object.keys(values).sort()) {
        const value = values[name] ?? '';
        writer.uint32(tagOf(number, 2)).fork();
        if (name !== '') writer.uint32(NAME_TAG).string(name);
        if (value !== '') writer.uint32(VALUE_TAG).string(value);
        writer.ldelim();
      }
    },
  };
}

interface MapEntry<Value> {
  readonly absent: Value;
  /** Writes the value with its tag. */
  write(writer: Writer, value: Value): void;
  /** Reads the value after its tag. */
  read(reader: Reader): Value;
  set(values: Record<string, Value>, name: string, value: Value): void;
}

const textEntry: MapEntry<string> = {
  absent: '',
  write: (writer, value) => void writer.uint32(VALUE_TAG).string(value),
  read: (reader) => reader.string(),
  set: setPlain,
};

function setPlain<Value>(values: Record<string, Value>, name: string, value: Value): void {
  if (name === '__proto__') throw new RangeError('__proto__ cannot be the name of a map entry');
  values[name] = value;
}

/** Defines the property, since an assignment to `__proto__` would set the prototype. */
function setOwn<Value>(values: Record<string, Value>, name: string, value: Value): void {
  const own = { value, enumerable: true, configurable: true, writable: true };
  Object.defineProperty(values, name, own);
}

function mapOf<Value>(
  number: number,
  entry: MapEntry<Value>,
): Field<Readonly<Record<string, Value>>> {
  const none: Readonly<Record<string, Value>> = {};
  return {
    number,
    wireType: 2,
    absent: none,
    write(writer, values) {
      for (const name of Object.keys(values)) {
        writer.uint32(tagOf(number, 2)).fork().uint32(NAME_TAG).string(name);
        entry.write(writer, values[name] as Value);
        writer.ldelim();
      }
    },
    read(reader, before) {
      const end = beginPart(reader);
      let name = '';
      let value = entry.absent;
      while (reader.pos < reader.len) {
        const tag = reader.tag();
        if (tag === NAME_TAG) name = reader.string();
        else if (tag === VALUE_TAG) value = entry.read(reader);
        else reader.skipType(tag & 7, 0, tag >>> 3);
      }
      reader.len = end;
      const values: Record<string, Value> = before === none ? {} : before;
      entry.set(values, name, value);
      return values;
    },
  };
}
