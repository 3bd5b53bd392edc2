import { Reader } from '@konsul/rpc/protobuf';
import { reject } from './malformed.js';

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

/**
 * Refuses a message that would need far more memory than its own size, because it has very many
 * very small parts. The parts are counted in the bytes, before any object is created.
 */
export function checkSize(bytes: Uint8Array): void {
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

/** Reads a text of limited length. */
export function readText(
  text: string | null | undefined,
  lengthMax: number = NAME_LENGTH_MAX,
): string {
  const read = text ?? '';
  if (read.length > lengthMax)
    reject(`a text of ${read.length} characters; ${lengthMax} are the most`);
  return read;
}

/** Reads a list of limited length. */
export function readList<Raw, Read>(
  list: readonly Raw[] | null | undefined,
  countMax: number,
  read: (raw: Raw) => Read,
): Read[] {
  const raw = list ?? [];
  if (raw.length > countMax) reject(`a list of ${raw.length}; ${countMax} are the most`);
  return raw.map(read);
}
