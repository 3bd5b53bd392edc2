import { demand, type NestableCodec } from '@konsul/rpc/protobuf/internal';
import type { Codec } from './codec.js';
import { type Numbered, readNumbered } from './numbered.js';
import { SharingReader } from './sharing-reader.js';
import { concatenate, snapshotFormatVersion } from './snapshot.js';
import {
  HEADER_NUMBER,
  headerCodec,
  type SnapshotHeader,
  type SnapshotTrailer,
  TRAILER_NUMBER,
  trailerCodec,
} from './snapshot-frame.js';
import { SnapshotHash } from './snapshot-hash.js';
import type { State } from './state.js';
import { RowChecker, StateLoader } from './state-loader.js';
import type { StateSchema } from './state-schema.js';
import type { AnyTable } from './table.js';

/** The reason why a snapshot is refused. The reader cannot be used any more. */
export interface SnapshotFailure {
  readonly type: 'failure';
  /**
   * - `FORMAT`: this release does not know the format, or a kind of record.
   * - `RECORD_TOO_LARGE`: a record exceeds the limit; no memory was allocated for it.
   * - `MALFORMED`: a record is unreadable or out of place.
   * - `DAMAGED`: the hash or the number of records is wrong.
   * - `INCOMPLETE`: the bytes end before the trailer.
   */
  readonly code: 'FORMAT' | 'RECORD_TOO_LARGE' | 'MALFORMED' | 'DAMAGED' | 'INCOMPLETE';
  readonly message: string;
}

/** Options of a {@link SnapshotReader}. */
export interface SnapshotReaderOptions {
  /** Maximum length of a record. Default 16 MiB. */
  readonly recordBytesMax?: number;
  /**
   * The highest index above which the restored state can continue. Higher indexes in the snapshot
   * are lowered to this value. Default: no limit.
   */
  readonly indexMax?: number;
  /** Reads and checks every record, but keeps none, so the resulting state has no rows. */
  readonly isOnlyChecking?: boolean;
}

/** Builds a state from the bytes of a snapshot, which may come in parts of any size. */
export class SnapshotReader {
  readonly #schema: StateSchema;
  readonly #recordBytesMax: number;
  readonly #indexMax: number;
  readonly #loader: StateLoader | RowChecker;
  readonly #hash: SnapshotHash = new SnapshotHash();
  readonly #reader: SharingReader = new SharingReader(new Uint8Array(0));
  #pending: Uint8Array[] = [];
  #pendingBytes = 0;
  /** How many bytes are needed before the next record can be read, as far as that is known. */
  #wantedBytes = 4;
  #recordCount = 0;
  #highestIndex = 0;
  #tableIndexes: State['tableIndexes'] | undefined;
  #isComplete = false;
  #failure: SnapshotFailure | undefined;

  constructor(schema: StateSchema, options: SnapshotReaderOptions = {}) {
    this.#schema = schema;
    this.#loader = options.isOnlyChecking === true ? new RowChecker() : new StateLoader();
    this.#recordBytesMax = options.recordBytesMax ?? 16 * 1024 * 1024;
    this.#indexMax = options.indexMax ?? Number.POSITIVE_INFINITY;
  }

  /** The highest index that was read so far, before any was lowered. */
  get highestIndex(): number {
    return this.#highestIndex;
  }

  /**
   * Reads the next bytes.
   *
   * @returns the error that has ended the reading, in this call or an earlier one.
   */
  push(chunk: Uint8Array): SnapshotFailure | undefined {
    if (this.#failure !== undefined) return this.#failure;
    // Copy the chunk, because its owner may use it again.
    this.#pending.push(chunk.slice());
    this.#pendingBytes += chunk.length;
    // Join the parts of a record only once, when it is complete.
    if (this.#pendingBytes < this.#wantedBytes) return undefined;
    const bytes = concatenate(this.#pending, this.#pendingBytes);
    const rest = bytes.subarray(this.#takeFrames(bytes));
    this.#pending = [rest];
    this.#pendingBytes = rest.length;
    return this.#failure;
  }

  /** Ends the reading. @returns the state, or the reason why there is none. */
  finish(): State | SnapshotFailure {
    const steps = this.finishInSteps();
    for (;;) {
      const { done, value } = steps.next();
      if (done) return value;
    }
  }

  /** Like {@link finish}, in short steps: the secondary keys of large tables are built here. */
  *finishInSteps(): Generator<undefined, State | SnapshotFailure> {
    if (this.#failure !== undefined) return this.#failure;
    if (!this.#isComplete || this.#tableIndexes === undefined || this.#pendingBytes > 0) {
      return this.#fail('INCOMPLETE', `snapshot ends after ${this.#recordCount} records`);
    }
    const trees = yield* this.#loader.finish();
    return { trees, tableIndexes: this.#tableIndexes, hooks: this.#schema.hooks };
  }

  #fail(code: SnapshotFailure['code'], message: string): SnapshotFailure {
    this.#failure = { type: 'failure', code, message };
    return this.#failure;
  }

  /**
   * Reads all complete records at the start of `bytes`.
   * @returns the number of bytes that were read.
   */
  #takeFrames(bytes: Uint8Array): number {
    const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
    let at = 0;
    while (this.#failure === undefined) {
      const left = bytes.length - at;
      const recordBytes = left < 4 ? 0 : view.getUint32(at, true);
      if (recordBytes > this.#recordBytesMax) {
        const bound = this.#recordBytesMax;
        this.#fail('RECORD_TOO_LARGE', `record of ${recordBytes} bytes is above ${bound}`);
        break;
      }
      this.#wantedBytes = 4 + recordBytes;
      if (left < this.#wantedBytes) break;
      this.#takeFrame(bytes.subarray(at, at + this.#wantedBytes));
      at += this.#wantedBytes;
    }
    return at;
  }

  #takeFrame(framed: Uint8Array): void {
    try {
      const record = readNumbered(framed.subarray(4));
      if (this.#isComplete) {
        this.#fail('MALFORMED', 'a record follows the trailer');
      } else if ((record.number === HEADER_NUMBER) !== (this.#recordCount === 0)) {
        this.#fail('FORMAT', 'the header is missing or not in its place');
      } else if (record.number === TRAILER_NUMBER) {
        this.#checkTrailer(demand(trailerCodec.decode(record.body)));
      } else {
        this.#hash.update(framed);
        this.#takeRecord(record);
        this.#recordCount += 1;
      }
    } catch (error) {
      const reason = error instanceof Error ? error.message : 'unreadable';
      this.#fail('MALFORMED', `record ${this.#recordCount}: ${reason}`);
    }
  }

  #checkTrailer(trailer: SnapshotTrailer): void {
    const { hashLow, hashHigh } = this.#hash.halves();
    this.#isComplete = true;
    if (trailer.recordCount !== this.#recordCount) {
      this.#fail('DAMAGED', `${this.#recordCount} records of ${trailer.recordCount}`);
    } else if (trailer.hashLow !== hashLow || trailer.hashHigh !== hashHigh) {
      this.#fail('DAMAGED', 'the hash differs');
    }
  }

  #takeRecord({ number, body }: Numbered): void {
    if (number === HEADER_NUMBER) {
      this.#takeHeader(demand(headerCodec.decode(body)));
      return;
    }
    const table = this.#schema.tableByNumber.get(number);
    // Refuse the snapshot: skipping a record of an unknown table would lose data.
    if (table === undefined) {
      this.#fail('FORMAT', `records of kind ${number} are not known to this release`);
      return;
    }
    const record = this.#decode(table.record, body);
    this.#highestIndex = Math.max(this.#highestIndex, highestIndexOf(table, record));
    this.#loader.put(table, lowerIndexes(table, record, this.#indexMax));
  }

  #decode<Value>(codec: Codec<Value> | NestableCodec<Value>, body: Uint8Array): Value {
    return 'read' in codec ? codec.read(this.#reader.begin(body)) : demand(codec.decode(body));
  }

  #takeHeader({ formatVersion, tableIndexes }: SnapshotHeader): void {
    if (formatVersion !== snapshotFormatVersion) {
      const known = `this release reads ${snapshotFormatVersion}`;
      this.#fail('FORMAT', `snapshot is of format ${formatVersion}; ${known}`);
      return;
    }
    const indexes = Object.entries(tableIndexes);
    for (const [name, index] of indexes) {
      this.#highestIndex = Math.max(this.#highestIndex, index);
      if (this.#schema.tables.some((table) => table.isIndexed && table.name === name)) continue;
      this.#fail('FORMAT', `table "${name}" is not known to this release`);
    }
    const written = indexes
      .filter(([, index]) => index > 0)
      .map(([name, index]) => [name, Math.min(index, this.#indexMax)] as const);
    this.#tableIndexes = Object.fromEntries(
      written.sort(([left], [right]) => (left < right ? -1 : 1)),
    );
  }
}

/** The highest of a record's indexes; 0 if it has none. */
function highestIndexOf(table: AnyTable, value: unknown): number {
  const fields = value as Readonly<Record<string, unknown>>;
  let highest = 0;
  for (const name of table.indexFields) highest = Math.max(highest, Number(fields[name] ?? 0));
  return highest;
}

/**
 * Lowers a record's indexes to `indexMax` if they are higher. This is for records that come from
 * another Raft log, if this log cannot continue above them. Otherwise later changes would get lower
 * indexes than the record has, and blocking queries, which wait for a higher index, would miss them.
 */
export function lowerIndexes<Value>(table: AnyTable, value: Value, indexMax: number): Value {
  if (highestIndexOf(table, value) <= indexMax) return value;
  const fields = value as Readonly<Record<string, unknown>>;
  const high = table.indexFields.filter((name) => Number(fields[name] ?? 0) > indexMax);
  return { ...value, ...Object.fromEntries(high.map((name) => [name, indexMax])) };
}
