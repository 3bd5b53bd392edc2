import { type Fields, messageCodec } from './message.js';
import { type Field, maybeNested } from './message-fields.js';

/**
 * The variants of a union by their `type`. Each is the number and the fields of a nested message, or
 * else a field that is read as a new object.
 */
export type Variants<Union extends { readonly type: string }> = {
  readonly [One in Union as One['type']]:
    | readonly [number, Fields<Omit<One, 'type'>>]
    | Field<Omit<One, 'type'> | undefined>;
};

/** A union as protobuf's `oneof`. It is undefined if the message has no known variant. */
export function oneOf<Union extends { readonly type: string }>(
  variants: Variants<Union>,
): Field<Union | undefined> {
  const byType = new Map<string, Field<unknown>>();
  const table = variants as Record<string, readonly [number, object] | Field<unknown>>;
  for (const [type, one] of Object.entries(table)) {
    byType.set(type, 'read' in one ? one : maybeNested(one[0], messageCodec<object>(one[1])));
  }
  const [first, ...others] = [...byType].map(
    ([type, field]): Field<Union | undefined> => ({
      number: field.number,
      wireType: field.wireType,
      absent: undefined,
      write: (writer, value) => value && byType.get(value.type)?.write(writer, value),
      read(reader) {
        const read = field.read(reader, field.absent);
        const value = (field.finish ? field.finish(read) : read) as { type: string };
        value.type = type;
        return value as Union;
      },
    }),
  );
  if (first === undefined) throw new RangeError('a oneof needs at least one variant');
  return { ...first, others };
}
