// Encodes and decodes the few fields of the agents' messages that stand-ins use.
import { Reader, Writer } from '@konsul/rpc/protobuf';

export const NO_BYTES = new Uint8Array(0);

/**
 * @param numbers - the number of each field, by its name.
 * @param fields - counts, strings and bytes. Empty strings and bytes are left out.
 */
export function encode(numbers, fields) {
  const writer = Writer.create();
  for (const [name, value] of Object.entries(fields)) {
    if (typeof value === 'number') writer.uint32(numbers[name] * 8).uint32(value);
    else if (value.length > 0) writer.uint32(numbers[name] * 8 + 2).bytes(Buffer.from(value));
  }
  return writer.finish();
}

/** @returns {any} */
export function decode(numbers, bytes = NO_BYTES) {
  const values = Object.fromEntries(fieldsOf(bytes));
  return Object.fromEntries(
    Object.entries(numbers).map(([name, number]) => [name, values[number]]),
  );
}

/** @returns {Generator<[number, any]>} the fields that are counts or bytes, with their numbers. */
export function* fieldsOf(bytes) {
  for (const reader = Reader.create(bytes); reader.pos < reader.len;) {
    const tag = reader.uint32();
    if (tag % 8 === 0) yield [tag >>> 3, reader.uint32()];
    else if (tag % 8 === 2) yield [tag >>> 3, reader.bytes()];
    else reader.skipType(tag % 8);
  }
}
