import { closeSync, fstatSync, openSync, read, rmSync } from 'node:fs';
import { promisify } from 'node:util';
import type { StateMachineSnapshot } from '@konsul/raft';
import { reasonOf, refuseOption } from '../errors.js';
import type { MachineRecords } from '../group.js';
import { ChangeCounter } from './change-counter.js';
import { chooseTempStore } from './disk-room.js';
import { isSqliteFault, numbersOf, RECORDS, rollBack, type SqliteDatabase } from './driver.js';
import { RowDigests } from './row-digests.js';

const CHUNK_BYTES = 1024 * 1024;
/** Records are read in pages, so that their reader can pause. */
const PAGE_RECORD_COUNT = 200;
/** Another program, such as SQLite's shell, may hold the lock for a moment. */
const BUSY_MS = 1_000;
const CHECKPOINTS = 'PRAGMA wal_autocheckpoint = 1000';
/**
 * A snapshot holds the whole file, so the file must shrink with the data. Commits need no sync, since
 * Raft's log repeats them. Drivers differ in their defaults, and members must not.
 */
const SETTINGS = `
  PRAGMA auto_vacuum = FULL;
  PRAGMA journal_mode = WAL;
  PRAGMA journal_size_limit = ${16 * 1024 * 1024};
  ${CHECKPOINTS};
  PRAGMA synchronous = NORMAL;
  PRAGMA foreign_keys = ON;
  CREATE TABLE IF NOT EXISTS ${RECORDS} (key TEXT PRIMARY KEY, value TEXT NOT NULL) WITHOUT ROWID;
`;

/** One database file with its connections. */
export class StateDatabase<Database extends SqliteDatabase> {
  readonly writer: Database;
  /** Cannot write, since a change outside of a command would reach no other member. */
  readonly reader: Database;
  readonly records: MachineRecords;
  readonly counter: ChangeCounter;
  readonly digests: RowDigests;
  readonly #path: string;
  readonly #open: (path: string) => Database;
  /** Stays open as long as a connection does: to close it would drop SQLite's POSIX locks. */
  readonly #descriptor: number;
  /** The snapshots that are being read from the file. They may outlive `close`. */
  #imageCount = 0;
  #isClosed = false;
  #copyCount = 0;

  constructor(path: string, open: (path: string) => Database, schema: string) {
    this.#path = path;
    this.#open = open;
    this.#descriptor = openSync(path, 'a+', 0o600);
    let writer: Database | undefined;
    try {
      writer = open(path);
      if (numbersOf(writer, 'PRAGMA busy_timeout')[0] === 0)
        writer.exec(`PRAGMA busy_timeout = ${BUSY_MS}`);
      chooseTempStore(writer);
      writer.exec(SETTINGS);
      if (fstatSync(this.#descriptor).size === 0)
        refuseOption('open must open the path that it gets, and no other database');
      // The setting has no effect if `open` has written to the file, as one that chooses WAL does.
      const [hasAutoVacuum] = numbersOf(writer, 'PRAGMA auto_vacuum');
      const [tableCount] = numbersOf(writer, 'SELECT count(*) FROM sqlite_master');
      if (hasAutoVacuum === 0 && tableCount === 1) writer.exec('VACUUM');
      applySchema(writer, schema);
      this.writer = writer;
      this.records = recordsOf(writer);
      this.counter = new ChangeCounter(writer);
      this.digests = new RowDigests(writer);
      this.reader = open(path);
      chooseTempStore(this.reader);
      this.reader.exec('PRAGMA query_only = ON');
    } catch (error) {
      writer?.close();
      closeSync(this.#descriptor);
      throw error;
    }
  }

  /**
   * The image is the file itself, so it holds all that SQLite can store. After a complete checkpoint
   * the file is the state, and SQLite leaves it alone while a transaction reads that state.
   */
  snapshot(): StateMachineSnapshot {
    const [isBusy, frames, moved] = numbersOf(this.writer, 'PRAGMA wal_checkpoint(PASSIVE)');
    if (isBusy !== 0 || frames !== moved) return this.#copy();
    const holder = this.#open(this.#path);
    try {
      holder.exec('BEGIN');
      numbersOf(holder, 'SELECT count(*) FROM sqlite_master');
    } catch (error) {
      holder.close();
      throw error;
    }
    this.#imageCount += 1;
    // Each commit would try a checkpoint in vain, at a cost that grows with the write-ahead log.
    this.writer.exec('PRAGMA wal_autocheckpoint = 0');
    return imageOf(this.#descriptor, () => {
      holder.exec('ROLLBACK');
      holder.close();
      this.#imageCount -= 1;
      if (this.#imageCount > 0) return;
      if (this.#isClosed) closeSync(this.#descriptor);
      else this.writer.exec(CHECKPOINTS);
    });
  }

  close(): void {
    // libsql keeps a connection alive for its statements. Those must fail, not write to an old file.
    this.writer.exec('PRAGMA query_only = ON');
    this.reader.close();
    this.writer.close();
    this.#isClosed = true;
    if (this.#imageCount === 0) closeSync(this.#descriptor);
  }

  /** Blocks the process, so it serves only while the reader of an older state stops checkpoints. */
  #copy(): StateMachineSnapshot {
    this.#copyCount += 1;
    const path = `${this.#path}.copy-${this.#copyCount}`;
    const descriptor = openSync(path, 'w+', 0o600);
    const release = (): void => {
      closeSync(descriptor);
      rmSync(path, { force: true });
    };
    try {
      // Unlike a plain VACUUM, this keeps the rowids.
      this.writer.prepare('VACUUM INTO ?').run(path);
    } catch (error) {
      release();
      throw error;
    }
    return imageOf(descriptor, release);
  }
}

function applySchema(database: SqliteDatabase, schema: string): void {
  try {
    database.exec(`BEGIN IMMEDIATE; ${schema}\n; COMMIT`);
  } catch (error) {
    // libsql would keep the lock after `close`.
    rollBack(database);
    if (isSqliteFault(error)) throw error;
    refuseOption(`schema: ${reasonOf(error)}`);
  }
}

function imageOf(descriptor: number, release: () => void): StateMachineSnapshot {
  const { size } = fstatSync(descriptor);
  async function* chunks(): AsyncGenerator<Uint8Array> {
    for (let at = 0; at < size;) {
      const chunk = Buffer.allocUnsafe(Math.min(CHUNK_BYTES, size - at));
      const { bytesRead } = await promisify(read)(descriptor, chunk, 0, chunk.length, at);
      if (bytesRead === 0) throw new Error(`the database ends after ${at} of its ${size} bytes`);
      at += bytesRead;
      yield chunk.subarray(0, bytesRead);
    }
  }
  return { data: chunks(), release };
}

function recordsOf(database: SqliteDatabase): MachineRecords {
  const page = database.prepare(
    `SELECT key, value FROM ${RECORDS} WHERE key > ? ORDER BY key LIMIT ${PAGE_RECORD_COUNT}`,
  );
  const set = database.prepare(`INSERT OR REPLACE INTO ${RECORDS} VALUES (?, ?)`);
  const remove = database.prepare(`DELETE FROM ${RECORDS} WHERE key = ?`);
  return {
    *entries() {
      for (let after: string | undefined = ''; after !== undefined;) {
        const rows = page.all(after) as { key: string; value: string }[];
        for (const { key, value } of rows) yield [key, value];
        after = rows.at(-1)?.key;
      }
    },
    set: (key, value) => void set.run(key, value),
    delete: (key) => void remove.run(key),
  };
}
