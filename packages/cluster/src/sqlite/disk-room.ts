import { accessSync, constants, statfsSync } from 'node:fs';
import { freeBytesOf } from '@konsul/runtime/internal';
import { numbersOf, type SqliteDatabase } from './driver.js';

const ROOM_BYTES_MIN = 16 * 1024 * 1024;
/** The lowest default of `max_page_count` among the versions of SQLite. */
const UNLIMITED_PAGES = 1_073_741_823;
const HAS_SEQUENCES = `SELECT count(*) FROM sqlite_master WHERE name = 'sqlite_sequence'`;
const SPENT_SEQUENCES = 'SELECT count(*) FROM sqlite_sequence WHERE seq = 9223372036854775807';

/**
 * Whether an SQLITE_FULL came from an AUTOINCREMENT table without a further id, which is so on every
 * member. SQLite reports a full disk in the same words. After a wrong guess the outcomes of the members
 * differ, and a copy is replaced.
 */
export function isOutOfIds(database: SqliteDatabase, path: string): boolean {
  if (numbersOf(database, HAS_SEQUENCES)[0] === 0) return false;
  if (freeBytesOf(statfsSync(path)) < ROOM_BYTES_MIN) return false;
  // The sequence shows nothing if the command that was undone has used the last id itself.
  const [pagesMax = 0] = numbersOf(database, 'PRAGMA max_page_count');
  return pagesMax >= UNLIMITED_PAGES || numbersOf(database, SPENT_SEQUENCES)[0] !== 0;
}

/**
 * A command's undo journal and a large sort go to temporary files, which a read-only root refuses.
 * Memory is only the second choice, since the journal of a migration is as large as its table.
 */
export function chooseTempStore(database: SqliteDatabase): void {
  const { SQLITE_TMPDIR, TMPDIR } = process.env;
  const directories = [SQLITE_TMPDIR, TMPDIR, '/var/tmp', '/usr/tmp', '/tmp'];
  if (process.platform !== 'win32' && !directories.some(isWritable))
    database.exec('PRAGMA temp_store = MEMORY');
}

function isWritable(directory: string | undefined): boolean {
  try {
    accessSync(directory ?? '', constants.W_OK | constants.X_OK);
    return true;
  } catch {
    return false;
  }
}
