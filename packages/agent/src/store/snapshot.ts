import { partOf, Writer } from '@konsul/rpc/protobuf/internal';
import { HEADER_NUMBER, headerCodec, TRAILER_NUMBER, trailerCodec } from './snapshot-frame.js';
import { SnapshotHash } from './snapshot-hash.js';
import { type State, treeOf } from './state.js';
import type { StateSchema } from './state-schema.js';

/** The only snapshot format that this release writes and reads. */
export const snapshotFormatVersion = 1;

/** The lowest number for tables that were added after log format 1. */
const FIRST_NEW_NUMBER = 16;

const CHUNK_BYTES = 65_536;

/** Options of {@link encodeSnapshot}. */
export interface EncodeSnapshotOptions {
  /**
   * A part of the snapshot ends as soon as it has this size. Its last record may exceed the size.
   * Default 65536.
   */
  readonly chunkBytes?: number;
}

/**
 * Encodes a state in parts. Each record consists of its length, in four little-endian bytes,
 * followed by a message. The state is immutable, so the caller may pause for any time between two
 * parts.
 */
export function* encodeSnapshot(
  schema: StateSchema,
  state: State,
  options: EncodeSnapshotOptions = {},
): Generator<Uint8Array, void, undefined> {
  const hash = new SnapshotHash();
  const chunk = new Chunk();
  for (const bytes of writeRecords(schema, state, chunk, options.chunkBytes ?? CHUNK_BYTES)) {
    hash.update(bytes);
    yield bytes;
  }
  const last = chunk.take();
  hash.update(last);
  const { recordCount } = chunk;
  chunk.add(partOf(TRAILER_NUMBER, trailerCodec), { recordCount, ...hash.halves() });
  const trailer = chunk.take();
  yield concatenate([last, trailer], last.length + trailer.length);
}

/**
 * The hash of a state. Servers with the same state have the same hash. Computing it takes as long
 * as reading the whole state.
 */
export function hashState(schema: StateSchema, state: State): string {
  const hash = new SnapshotHash();
  const chunk = new Chunk();
  for (const bytes of writeRecords(schema, state, chunk, CHUNK_BYTES)) hash.update(bytes);
  hash.update(chunk.take());
  const { hashLow, hashHigh } = hash.halves();
  return [hashHigh, hashLow].map((half) => half.toString(16).padStart(8, '0')).join('');
}

/** Writes the header and all records. Yields each full chunk; the rest stays in `chunk`. */
function* writeRecords(
  schema: StateSchema,
  state: State,
  chunk: Chunk,
  chunkBytes: number,
): Generator<Uint8Array> {
  const tableIndexes = headerIndexes(schema, state);
  const header = { formatVersion: snapshotFormatVersion, tableIndexes };
  if (chunk.add(partOf(HEADER_NUMBER, headerCodec), header) >= chunkBytes) yield chunk.take();
  for (const table of schema.tables) {
    const field = partOf(table.number, table.record);
    for (const { value } of treeOf(state, table).entries()) {
      if (chunk.add(field, value) >= chunkBytes) yield chunk.take();
    }
  }
}

/** Collects records in one buffer, since a buffer for each would cost more than the encoding. */
class Chunk {
  /** The number of records in this chunk and all earlier ones. */
  recordCount = 0;
  #writer: Writer = Writer.create();
  /** The position at which each record ends. */
  #ends: number[] = [];

  /** Adds a record as a message with one field. @returns the size of the chunk. */
  add<Value>(field: { write(writer: Writer, value: Value): void }, value: Value): number {
    // Write a placeholder for the record's length, which is known only after the record is encoded.
    field.write(this.#writer.fixed32(0), value);
    this.#ends.push(this.#writer.pos);
    this.recordCount += 1;
    return this.#writer.pos;
  }

  /** Returns the collected bytes, and begins the next chunk. */
  take(): Uint8Array {
    const { buffer, byteOffset, length } = this.#writer.finish();
    const view = new DataView(buffer, byteOffset, length);
    let start = 0;
    for (const end of this.#ends) {
      view.setUint32(start, end - start - 4, true);
      start = end;
    }
    this.#writer = Writer.create();
    this.#ends = [];
    return new Uint8Array(buffer, byteOffset, length);
  }
}

/**
 * The index of the last change to each table, for the header. Tables of log format 1 are
 * always listed, later ones only if they were ever changed.
 */
function headerIndexes(
  { tables }: StateSchema,
  { tableIndexes }: State,
): Readonly<Record<string, number>> {
  const indexes: Record<string, number> = {};
  for (const { name, number, isIndexed } of tables) {
    const index = tableIndexes[name];
    if (isIndexed && (index !== undefined || number < FIRST_NEW_NUMBER)) indexes[name] = index ?? 0;
  }
  return indexes;
}

/** Joins byte arrays. `bytes` is their total length. */
export function concatenate(parts: readonly Uint8Array[], bytes: number): Uint8Array {
  const [only] = parts;
  if (parts.length === 1 && only !== undefined) return only;
  const joined = new Uint8Array(bytes);
  let at = 0;
  for (const part of parts) {
    joined.set(part, at);
    at += part.length;
  }
  return joined;
}
