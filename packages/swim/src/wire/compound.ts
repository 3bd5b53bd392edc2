import { invariant } from '@konsul/runtime/core/internal';
import { MESSAGE_TYPE } from './message-types.js';

/** Most parts of one compound message. */
const COMPOUND_PART_COUNT_MAX = 255;

const PART_BYTES_MAX = 0xffff;
const HEADER_BYTES = 2;
const LENGTH_BYTES = 2;

/** The size of these parts in one packet, before further envelopes. A single part needs no compound. */
export function compoundBytes(parts: readonly Uint8Array[]): number {
  const partCount = parts.length;
  if (partCount < 1 || partCount > COMPOUND_PART_COUNT_MAX) {
    invariant(false, `a packet has 1 to ${COMPOUND_PART_COUNT_MAX} parts, not ${partCount}`);
  }
  const partBytesMax = partCount === 1 ? Number.POSITIVE_INFINITY : PART_BYTES_MAX;
  let totalBytes = partCount === 1 ? 0 : HEADER_BYTES + LENGTH_BYTES * partCount;
  for (const { length } of parts) {
    // Refuse an empty part, which crashes members of old memberlist releases, and a part whose
    // length does not fit into its length field.
    if (length < 1 || length > partBytesMax) {
      invariant(false, `a part of this packet has 1 to ${partBytesMax} bytes, not ${length}`);
    }
    totalBytes += length;
  }
  return totalBytes;
}

/** Writes exactly the number of bytes that {@link compoundBytes} returned. */
export function writeCompound(target: Buffer, start: number, parts: readonly Uint8Array[]): void {
  let offset = start;
  if (parts.length > 1) {
    target[offset] = MESSAGE_TYPE.compound;
    target[offset + 1] = parts.length;
    offset += HEADER_BYTES;
    for (const part of parts) offset = target.writeUInt16BE(part.length, offset);
  }
  for (const part of parts) {
    target.set(part, offset);
    offset += part.length;
  }
}

/** The positions of the parts in a received compound. */
export interface CompoundReading {
  /** The start offset of each complete part, followed by the end offset of the last part. */
  readonly offsets: readonly number[];
  /** Number of announced parts that are missing or incomplete. */
  readonly missingCount: number;
}

/**
 * Reads where each part of a compound message begins. The message's type byte is at `start`.
 * @returns undefined when the message ends inside the list of lengths.
 */
export function readCompound(
  bytes: Buffer,
  start: number,
  end: number,
): CompoundReading | undefined {
  const lengthsStart = start + HEADER_BYTES;
  if (lengthsStart > end) return undefined;
  const count = bytes[start + 1] as number;
  let offset = lengthsStart + count * LENGTH_BYTES;
  if (offset > end) return undefined;
  const offsets = [offset];
  for (let index = 0; index < count; index += 1) {
    offset += bytes.readUInt16BE(lengthsStart + index * LENGTH_BYTES);
    if (offset > end) return { offsets, missingCount: count - index };
    offsets.push(offset);
  }
  return { offsets, missingCount: 0 };
}
