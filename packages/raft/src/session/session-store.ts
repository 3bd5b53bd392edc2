import { ByteReader } from '../wire/byte-reader.js';
import { ByteWriter } from '../wire/byte-writer.js';
import type { Session } from './session.js';
import { type ResultCodec, readSlot, type SessionTable, writeSlot } from './session-table.js';

/** The part of a transaction that the sessions add to the changes of a state machine on disk. */
export interface SessionChanges {
  /** The index that the state machine's `lastApplied` must give once this transaction is durable. */
  readonly index: number;
  /** True when all stored records must be deleted first, as after a `restore`. */
  readonly replacesAll: boolean;
  /** The records to write, by key. A key whose value is undefined is deleted. */
  readonly records: ReadonlyMap<string, Uint8Array | undefined>;
}

/**
 * Keeps sessions in the database of a state machine on disk, as opaque records under short keys.
 * The state machine leaves these records out of its snapshots, since `withSessions` adds them.
 */
export interface SessionStore {
  /** Gives all stored records, in any order. Called once, at the start. */
  load(): Iterable<SessionRecord> | Promise<Iterable<SessionRecord>>;
  /**
   * Ends a transaction: it stores `changes` together with everything that `apply` or `restore` has
   * changed since the last call, so that a crash keeps all of it or nothing. It follows each
   * `apply` and `restore`, and is also called alone when only the sessions have changed.
   */
  commit(changes: SessionChanges): void | Promise<void>;
}

/** One record of a {@link SessionStore}. */
export type SessionRecord = readonly [key: string, value: Uint8Array];

/**
 * The key of the record with the version, the log index and the table's clock. A session has the
 * key `ID`, and each of its results `ID/SERIAL`.
 */
const HEAD = 'head';
const VERSION = 1;

/** Turns the changes of a session table into records, and stored records back into the table. */
export class SessionRecords<Result> {
  readonly #table: SessionTable<Result>;
  readonly #codec: ResultCodec<Result>;
  /** The serials whose results are stored, by session. */
  readonly #stored = new Map<number, Set<number>>();
  /** Numbers the sessions in order of activity, which decides the one that a full table drops. */
  #lastRank = 0;
  #replacesAll = true;

  constructor(table: SessionTable<Result>, codec: ResultCodec<Result>) {
    this.#table = table;
    this.#codec = codec;
    table.trackChanges();
  }

  /**
   * Fills the table from stored records, unless they are newer than `appliedIndex`: the state
   * machine has then lost the commands that they describe.
   *
   * @returns the log index that the table reflects; 0 if it stays empty.
   */
  load(stored: Iterable<SessionRecord>, appliedIndex: number): number {
    const records = new Map(stored);
    const head = records.get(HEAD);
    if (head === undefined) return 0;
    const [version, index = 0, timeMs = 0] = numbersOf(HEAD, head, 3);
    if (version !== VERSION) throw new Error('the stored sessions are those of a newer release');
    if (index > appliedIndex) return 0;
    records.delete(HEAD);
    const sessions = this.#decode(records);
    this.#table.replace(timeMs, sessions);
    for (const { id, responses } of sessions) this.#stored.set(id, new Set(responses.keys()));
    this.#replacesAll = false;
    return index;
  }

  /** Makes the next changes replace all stored records. */
  rewrite(): void {
    this.#replacesAll = true;
    this.#stored.clear();
  }

  /** The records that changed since the last call, for a table that reflects the log to `index`. */
  takeChanges(index: number): Omit<SessionChanges, 'index'> {
    const replacesAll = this.#replacesAll;
    this.#replacesAll = false;
    const records = new Map<string, Uint8Array | undefined>();
    records.set(HEAD, bytesOf([VERSION, index, this.#table.timeMs]));
    const changed = this.#table.takeChanged();
    for (const id of replacesAll ? this.#table.ids() : changed) this.#encode(id, records);
    return { replacesAll, records };
  }

  #encode(id: number, records: Map<string, Uint8Array | undefined>): void {
    const session = this.#table.get(id);
    const serials = this.#stored.get(id) ?? new Set();
    for (const serial of serials) {
      if (session?.responses.has(serial) === true) continue;
      serials.delete(serial);
      records.set(`${id}/${serial}`, undefined);
    }
    if (session === undefined) {
      this.#stored.delete(id);
      records.set(`${id}`, undefined);
      return;
    }
    this.#stored.set(id, serials);
    this.#lastRank += 1;
    records.set(`${id}`, bytesOf([this.#lastRank, session.lastActiveMs, session.answeredThrough]));
    for (const [serial, slot] of session.responses) {
      if (serials.has(serial)) continue;
      serials.add(serial);
      const writer = new ByteWriter(64);
      writeSlot(writer, slot, this.#codec);
      records.set(`${id}/${serial}`, writer.view());
    }
  }

  #decode(records: ReadonlyMap<string, Uint8Array>): Session<Result>[] {
    const ranked = new Map<string, Session<Result> & { readonly rank: number }>();
    for (const [key, value] of records) {
      if (key.includes('/')) continue;
      if (!/^\d+$/.test(key)) throw unreadable(key);
      const [rank = 0, lastActiveMs = 0, answeredThrough = 0] = numbersOf(key, value, 3);
      const id = Number(key);
      ranked.set(key, { id, lastActiveMs, answeredThrough, responses: new Map(), rank });
      this.#lastRank = Math.max(this.#lastRank, rank);
    }
    for (const [key, value] of records) {
      const [id = '', serial] = key.split('/');
      if (serial === undefined) continue;
      const reader = new ByteReader(value);
      const slot = readSlot(reader, this.#codec);
      const session = ranked.get(id);
      if (session === undefined || reader.failed) throw unreadable(key);
      session.responses.set(Number(serial), slot);
    }
    return [...ranked.values()].sort((one, other) => one.rank - other.rank);
  }
}

function bytesOf(numbers: readonly number[]): Uint8Array {
  const writer = new ByteWriter(8 * numbers.length);
  for (const number of numbers) writer.u64(number);
  return writer.view();
}

function numbersOf(key: string, bytes: Uint8Array, count: number): number[] {
  const reader = new ByteReader(bytes);
  const numbers = Array.from({ length: count }, () => reader.u64());
  if (reader.failed) throw unreadable(key);
  return numbers;
}

function unreadable(key: string): Error {
  return new Error(`the record ${JSON.stringify(key)} of the session store is unreadable`);
}
