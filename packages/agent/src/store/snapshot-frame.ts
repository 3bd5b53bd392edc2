import { Reader, Writer } from '@konsul/rpc/protobuf';
import type { Codec } from './codec.js';
import { codecOf } from './codec.js';
import { count, fixed, messageCodec } from './message.js';

/** The numbers of the first and the last record of a snapshot. Tables use the other numbers. */
export const HEADER_NUMBER = 1;
export const TRAILER_NUMBER = 15;

/** The first record of a snapshot. */
export interface SnapshotHeader {
  readonly formatVersion: number;
  /**
   * The log index of the last change to each table, in the order in which the tables are written.
   */
  readonly tableIndexes: Readonly<Record<string, number>>;
}

/** The last record of a snapshot. Its hash covers all bytes before this record. */
export interface SnapshotTrailer {
  readonly recordCount: number;
  readonly hashLow: number;
  readonly hashHigh: number;
}

/** Codec of {@link SnapshotHeader}: a number, and a map of names to numbers. */
export const headerCodec: Codec<SnapshotHeader> = codecOf({
  encode({ formatVersion, tableIndexes }) {
    const writer = Writer.create().uint32(8).uint32(formatVersion);
    for (const [name, index] of Object.entries(tableIndexes)) {
      writer.uint32(18).fork().uint32(10).string(name).uint32(16).uint64(index).ldelim();
    }
    return writer.finish();
  },
  decode(bytes): SnapshotHeader {
    const reader = Reader.create(bytes);
    const tableIndexes = new Map<string, number>();
    let formatVersion = 0;
    while (reader.pos < reader.len) {
      const tag = reader.uint32();
      if (tag === 8) formatVersion = reader.uint32();
      else if (tag === 18) tableIndexes.set(...readIndex(reader.bytes()));
      else reader.skipType(tag & 7);
    }
    return { formatVersion, tableIndexes: Object.fromEntries(tableIndexes) };
  },
});

function readIndex(bytes: Uint8Array): [name: string, index: number] {
  const reader = Reader.create(bytes);
  let name = '';
  let index = 0;
  while (reader.pos < reader.len) {
    const tag = reader.uint32();
    if (tag === 10) name = reader.string();
    else if (tag === 16) index = reader.uint64();
    else reader.skipType(tag & 7);
  }
  return [name, index];
}

/** Codec of {@link SnapshotTrailer}. */
export const trailerCodec: Codec<SnapshotTrailer> = messageCodec({
  recordCount: count(1),
  hashLow: fixed(2),
  hashHigh: fixed(3),
});
