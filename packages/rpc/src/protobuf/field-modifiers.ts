import { type Field, tagOf } from './message-fields.js';

/**
 * Makes a field optional. The decoded message has no property for the field if it has its default
 * value: false for `flag`, an empty text for `text`, an empty list for lists.
 */
export function maybe<Value>(field: Field<Value>): Field<Value | undefined> {
  return {
    ...orUndefined(field),
    isOptional: true,
    write(writer, value) {
      if (value !== undefined) field.write(writer, value);
    },
    read(reader, before) {
      const value = field.read(reader, before ?? field.absent);
      return value === field.absent ? undefined : value;
    },
  };
}

/**
 * Protobuf's `optional`, for a single number, flag, text or bytes. Unlike with {@link maybe}, zero
 * and the empty text are written, and differ from a missing value.
 */
export function optional<Value extends number | boolean | string | Uint8Array>(
  field: Field<Value>,
): Field<Value | undefined> {
  const tag = tagOf(field.number, field.wireType);
  const method = field.plain ?? 'bytes';
  return {
    ...orUndefined(field),
    write(writer, value) {
      if (value !== undefined) writer.uint32(tag)[method](value as never);
    },
    read: (reader) => field.read(reader, field.absent),
  };
}

/**
 * Passes the decoded value through `check`, also if the field is missing. `check` returns the value
 * to use, or throws to refuse the message. Writing is not checked.
 */
export function checked<Value>(field: Field<Value>, check: (value: Value) => Value): Field<Value> {
  const { finish } = field;
  return { ...field, finish: finish ? (value) => check(finish(value)) : check };
}

/** Refuses a message that lacks the field, with this reason. */
export function required<Value>(field: Field<Value | undefined>, reason: string): Field<Value> {
  return checked(field, (value) => {
    if (value === undefined) throw new RangeError(reason);
    return value;
  }) as Field<Value>;
}

/** A field that converts values, and writes them as another field. `toOuter` may throw to refuse. */
export function mappedField<Outer, Inner>(
  inner: Field<Inner>,
  map: { toInner(outer: Outer): Inner; toOuter(inner: Inner): Outer },
): Field<Outer> {
  const { plain: _, ...field } = checked<unknown>(inner, (value) => map.toOuter(value as Inner));
  return {
    ...(field as Field<Outer>),
    write: (writer, value) => inner.write(writer, map.toInner(value)),
  };
}

function orUndefined<Value>({
  number,
  wireType,
  finish,
}: Field<Value>): Omit<Field<Value | undefined>, 'write' | 'read'> {
  const field = { number, wireType, absent: undefined };
  if (finish === undefined) return field;
  return { ...field, finish: (value) => (value === undefined ? undefined : finish(value)) };
}
