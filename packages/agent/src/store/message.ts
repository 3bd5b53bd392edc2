import { Reader, Writer } from '@konsul/rpc/protobuf';
import type { Codec } from './codec.js';
import { compileReader, compileWriter } from './compile-message.js';
import { type Field, many, maybeNested, type NestableCodec } from './message-fields.js';

export * from './message-fields.js';
export * from './message-maps.js';

/**
 * The field definitions of a message, by property name. The type requires one for every property.
 */
export type Fields<Message> = { readonly [Name in keyof Message]-?: Field<Message[Name]> };

/**
 * Makes a codec for messages with these fields. Its bytes are protobuf, with the same numbers and
 * types.
 */
export function messageCodec<Message extends object>(
  fields: Fields<Message>,
): NestableCodec<Message> {
  const named = Object.entries<Field<unknown>>(fields)
    .map(([name, field]) => ({ name, field }))
    .sort((left, right) => left.field.number - right.field.number);
  return nestable({ write: compileWriter<Message>(named), read: compileReader<Message>(named) });
}

/** A codec that converts values, and writes them with another codec. */
export function mappedCodec<Outer, Inner>(
  inner: NestableCodec<Inner>,
  map: { toInner(outer: Outer): Inner; toOuter(inner: Inner): Outer },
): NestableCodec<Outer> {
  return nestable({
    write: (writer, value) => inner.write(writer, map.toInner(value)),
    read: (reader) => map.toOuter(inner.read(reader)),
  });
}

/** Makes a codec for a message with a single field, which returns the value of that field. */
export function fieldCodec<Value>(field: Field<Value>): NestableCodec<Value> {
  return mappedCodec(messageCodec<{ readonly value: Value }>({ value: field }), {
    toInner: (value: Value) => ({ value }),
    toOuter: ({ value }) => value,
  });
}

/** A codec of lists: a message that has field 1 once for each item. */
export function listCodec<Item>(item: Codec<Item>): NestableCodec<readonly Item[]> {
  return fieldCodec(many(1, item));
}

/** Makes a codec for a value that may be missing: a message with the value in field 1. */
export function maybeCodec<Value>(codec: Codec<Value>): NestableCodec<Value | undefined> {
  return fieldCodec(maybeNested(1, codec));
}

function nestable<Value>({
  write,
  read,
}: Pick<NestableCodec<Value>, 'write' | 'read'>): NestableCodec<Value> {
  return {
    write,
    read,
    encode(value) {
      const writer = Writer.create();
      write(writer, value);
      return writer.finish();
    },
    decode(bytes) {
      try {
        return read(Reader.create(bytes));
      } catch (error) {
        return { type: 'malformed', reason: error instanceof Error ? error.message : 'unreadable' };
      }
    },
  };
}
