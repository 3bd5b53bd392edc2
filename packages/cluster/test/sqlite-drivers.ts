import { createRequire } from 'node:module';
import { DatabaseSync } from 'node:sqlite';
import Libsql from 'libsql';
import type { SqliteDatabase } from '../src/sqlite/driver.js';

type Driver = new (path: string) => SqliteDatabase;

/** better-sqlite3 compiles or downloads native code, so it is no dependency. This names its folder. */
const { BETTER_SQLITE3 } = process.env;
const classes: Record<string, Driver | undefined> = {
  libsql: Libsql,
  'node:sqlite': DatabaseSync,
  'better-sqlite3': BETTER_SQLITE3 ? createRequire(import.meta.url)(BETTER_SQLITE3) : undefined,
};

/** The drivers that this process can load. Each has its own version of SQLite. */
export const DRIVERS: { name: string; open(path: string): SqliteDatabase }[] = Object.entries(
  classes,
).flatMap(([name, Class]) => (Class ? [{ name, open: (path: string) => new Class(path) }] : []));
