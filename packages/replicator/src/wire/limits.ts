import {
  type Codec,
  checked,
  codecOf,
  demand,
  type Field,
  mappedField,
  type NestableCodec,
  Reader,
  signed,
  strictCodec,
  text,
  texts,
} from '@konsul/rpc/protobuf/internal';

/**
 * Maximum size of one message: the largest answer that any configuration allows, plus space for the
 * fields other than items.
 */
export const MESSAGE_BYTES_MAX = 34_603_008;
/** Maximum number of parts in one message. No answer has that many items. */
const PART_COUNT_MAX = 262_144;
/** Maximum length of a name, id or token. */
const NAME_LENGTH_MAX = 512;
/** Maximum number of datacenters in a federation. */
export const DATACENTER_COUNT_MAX = 4_096;
/** Maximum number of versions that a message may contain to describe a datacenter's data. */
export const SEEN_COUNT_MAX = 16;

const LENGTH_DELIMITED = 2;

/** Stops decoding because of an invalid value. */
export function reject(reason: string): never {
  throw new RangeError(reason);
}

/** The codec of a whole message. It checks the size first, and refuses invalid UTF-8. */
export function boundedCodec<Value>(codec: NestableCodec<Value>): Codec<Value> {
  const { encode, decode } = strictCodec(codec);
  return codecOf({
    encode,
    decode(bytes) {
      checkSize(bytes);
      return demand(decode(bytes));
    },
  });
}

/**
 * Refuses a message that would need far more memory than its own size, because it has very many
 * very small parts. The parts are counted in the bytes, before any object is created.
 */
function checkSize(bytes: Uint8Array): void {
  if (bytes.length > MESSAGE_BYTES_MAX) {
    reject(`a message of ${bytes.length} bytes; ${MESSAGE_BYTES_MAX} are the most`);
  }
  // Skip the count for short messages: each part has at least one byte, so they cannot have too
  // many. Counting is slow, since it throws an exception for every string field.
  if (bytes.length <= PART_COUNT_MAX) return;
  const reader = Reader.create(bytes);
  let count = 0;
  while (reader.pos < reader.len) {
    const wireType = reader.uint32() & 7;
    count += 1;
    if (wireType === LENGTH_DELIMITED) count += countFields(reader.bytes());
    else reader.skipType(wireType);
    if (count > PART_COUNT_MAX) reject(`a message of more than ${PART_COUNT_MAX} parts`);
  }
}

/** The number of protobuf fields in a nested part of a message; 0 for a string, which has none. */
function countFields(bytes: Uint8Array): number {
  const reader = Reader.create(bytes);
  let count = 0;
  try {
    for (; reader.pos < reader.len; count += 1) reader.skipType(reader.uint32() & 7);
  } catch {
    return 0;
  }
  return count;
}

/** Returns a text, unless it is too long for a name, id or token. */
export function checkText(read: string): string {
  if (read.length <= NAME_LENGTH_MAX) return read;
  return reject(`a string of ${read.length} characters; ${NAME_LENGTH_MAX} are the most`);
}

function checkName(read: string): string {
  return checkText(read) || reject('a name is missing');
}

/** A text of limited length. */
export function shortText(number: number): Field<string> {
  return checked(text(number), checkText);
}

/** A text of limited length that must not be empty. */
export function name(number: number): Field<string> {
  return checked(text(number), checkName);
}

export function names(
  number: number,
  countMax: number = DATACENTER_COUNT_MAX,
): Field<readonly string[]> {
  return checked(atMost(countMax, texts(number)), (list) => list.map(checkName));
}

/** A list of limited length. */
export function atMost<Item>(
  countMax: number,
  field: Field<readonly Item[]>,
): Field<readonly Item[]> {
  return checked(field, (list) =>
    list.length > countMax ? reject(`a list of ${list.length}; ${countMax} are the most`) : list,
  );
}

/** An enum whose numbers are the places in `values`. Other numbers are refused with `reason`. */
export function choice<Value>(
  number: number,
  values: readonly Value[],
  reason: string,
): Field<Value> {
  return mappedField(signed(number), {
    toInner: (value: Value) => values.indexOf(value),
    toOuter: (place) => values[place] ?? reject(reason),
  });
}
