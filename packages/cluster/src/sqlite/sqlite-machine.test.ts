import fs, { cpSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { StateMachineSnapshot } from '@konsul/raft';
import Libsql from 'libsql';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { DRIVERS } from '../../test/sqlite-drivers.js';
import { isSqliteFault, type SqliteDatabase } from './driver.js';
import { sqliteMachine } from './sqlite-machine.js';

type Command = string | ((database: SqliteDatabase) => unknown);

const openLibsql = (path: string): SqliteDatabase => new Libsql(path);
const ITEMS = 'CREATE TABLE IF NOT EXISTS items (name UNIQUE)';
const insert = (name: string) => `INSERT INTO items VALUES ('${name}')`;
const fill = (count: number) => `
  WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < ${count})
  INSERT INTO items SELECT i || hex(zeroblob(500)) FROM n`;

function makeDirectory() {
  const directory = mkdtempSync(join(tmpdir(), 'sqlite-machine-'));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  return directory;
}

/** The files as a process would leave them that is killed at this moment. */
function crashed(directory: string) {
  const copy = makeDirectory();
  cpSync(directory, copy, { recursive: true });
  return copy;
}

async function chunksOf({ data, release }: StateMachineSnapshot) {
  const chunks: Uint8Array[] = [];
  for await (const chunk of data) chunks.push(chunk);
  release?.();
  return chunks;
}

async function* streamOf(chunks: Uint8Array[]) {
  yield* chunks;
}

describe.each(DRIVERS)('with $name', ({ open }) => {
  /** A command is SQL, or a function of the database. */
  async function start({ schema = ITEMS, directory = makeDirectory() } = {}) {
    const apply = (database: SqliteDatabase, command: Command) =>
      typeof command === 'string' ? void database.exec(command) : command(database);
    const machine = sqliteMachine({ open, schema, apply });
    await machine.open(directory);
    onTestFinished(() => machine.close());
    const rows = (sql: string) => machine.database.prepare(sql).all() as { name?: string }[];
    /** Runs commands in one transaction, as the group does, and gives their errors. */
    const run = (...commands: Command[]) => {
      const errors: string[] = [];
      machine.transaction(() => {
        for (const command of commands) {
          try {
            machine.apply(command, { index: 1, nowMs: 0 });
          } catch (error) {
            if (machine.isFault(error)) throw error;
            errors.push((error as Error).message);
          }
        }
      });
      return errors;
    };
    const names = () => rows('SELECT name FROM items ORDER BY rowid').map(({ name }) => name);
    const take = async (from: { machine: typeof machine }) =>
      machine.restore(streamOf(await chunksOf(from.machine.snapshot())));
    return { machine, directory, rows, run, names, take };
  }

  test.each<[string, Command]>([
    ['a failed statement', `${insert('x')}; ${insert('a')}`],
    ['OR ROLLBACK', `${insert('x')}; INSERT OR ROLLBACK INTO items VALUES ('a')`],
    ['a throw', (database) => database.exec(insert('x')) + JSON.parse('{')],
  ])('%s undoes its own command, and no other', async (_, failing) => {
    const { run, names } = await start();
    expect(run(insert('a'), failing, insert('b'), failing, insert('c'))).toHaveLength(2);
    expect(names()).toEqual(['a', 'b', 'c']);
  });

  test('a full disk is a fault, and the transaction leaves nothing', async () => {
    const { run, names } = await start();
    run('PRAGMA max_page_count = 20');
    expect(() => run(insert('a'), fill(500))).toThrow('full');
    expect(names()).toEqual([]);
  });

  test('a command that ends the transaction is a fault', async () => {
    const { run } = await start();
    expect(() => run('ROLLBACK')).toThrow('apply has ended it');
  });

  test('a statement that was kept across a restore is a fault', async () => {
    const member = await start();
    let kept = { run: (): unknown => undefined };
    member.run((database) => {
      kept = database.prepare(insert('a'));
    });
    await member.take(await start());
    expect(() => member.run(() => kept.run())).toThrow();
  });

  test('a connection that was kept across a restore is a fault', async () => {
    const member = await start();
    const kept = member.machine.database;
    await member.take(await start());
    expect(() => member.run(() => kept.exec('SELECT 1'))).toThrow('not open');
    expect(() => member.run(() => kept.prepare('SELECT 1'))).toThrow('not open');
  });

  test("a caller's text in an error is no fault", async () => {
    const member = await start();
    await member.take(await start());
    for (const text of ['database is not open', 'The database connection is not open']) {
      for (const error of [new Error(text), new TypeError(`${text} is no user`)]) {
        const refuse = () => {
          throw error;
        };
        expect(member.run(refuse)).toEqual([error.message]);
      }
    }
  });

  test('the end of AUTOINCREMENT refuses a command, and a full database is still a fault', async () => {
    const schema = `${ITEMS}; CREATE TABLE ids (id INTEGER PRIMARY KEY AUTOINCREMENT)`;
    const { run, names } = await start({ schema });
    const last = 'INSERT INTO ids VALUES (9223372036854775807)';
    const next = `${insert('x')}; INSERT INTO ids VALUES (NULL)`;
    const refusal = expect.stringContaining('AUTOINCREMENT');
    expect(run(insert('a'), `${last}; ${next}`, last, next, insert('b'))).toEqual([
      refusal,
      refusal,
    ]);
    expect(names()).toEqual(['a', 'b']);
    const small = await start({ schema });
    expect(() => small.run('PRAGMA max_page_count = 20', fill(500))).toThrow('full');
  });

  test('a full disk is a fault, although its preferred size of writes is large', async () => {
    const schema = 'CREATE TABLE ids (id INTEGER PRIMARY KEY AUTOINCREMENT)';
    const { run } = await start({ schema });
    const stats = { blocks: 9_000, bavail: 100, bsize: 1_048_576, frsize: 4_096 };
    const statfs = vi.spyOn(fs, 'statfsSync').mockReturnValue(stats as never);
    syncBuiltinESMExports();
    onTestFinished(() => {
      statfs.mockRestore();
      syncBuiltinESMExports();
    });
    expect(() => run('INSERT INTO ids VALUES (9223372036854775807), (NULL)')).toThrow('full');
  });

  test('a second delete from a full-text index refuses its command', async () => {
    const schema = `${ITEMS}; CREATE VIRTUAL TABLE words USING fts5(text, content='')`;
    const { run, names } = await start({ schema });
    const add = "INSERT INTO words (rowid, text) VALUES (1, 'fox')";
    const remove = "INSERT INTO words (words, rowid, text) VALUES ('delete', 1, 'fox')";
    expect(run(insert('a'), add, remove, remove, insert('b'))).toHaveLength(1);
    expect(names()).toEqual(['a', 'b']);
  });

  test.skipIf(process.platform === 'win32')(
    'a read-only root keeps temporary data in memory',
    async () => {
      const access = vi.spyOn(fs, 'accessSync').mockImplementation(() => expect.fail('EROFS'));
      syncBuiltinESMExports();
      const { run, rows } = await start().finally(() => {
        access.mockRestore();
        syncBuiltinESMExports();
      });
      const check = () => expect(rows('PRAGMA temp_store')).toEqual([{ temp_store: 2 }]);
      check();
      expect(run(check)).toEqual([]);
    },
  );

  test.each(['get', 'run', 'all'])(
    'a kept statement with RETURNING survives an error of %s',
    async (method) => {
      const { run, names } = await start();
      let kept: unknown;
      const results = [];
      const add = (name) => (database) => {
        kept ??= database.prepare('INSERT INTO items VALUES (?) RETURNING name');
        results.push(kept[method](name));
      };
      expect(run(add('a'), add('a'), add('b'))).toEqual([expect.stringContaining('UNIQUE')]);
      expect(names()).toEqual(['a', 'b']);
      const due = { get: { name: 'b' }, run: { lastInsertRowid: 2 }, all: [{ name: 'b' }] };
      expect(results[1]).toMatchObject(due[method]);
    },
  );

  test('a reader cannot write', async () => {
    const { machine } = await start();
    expect(() => machine.database.exec(insert('a'))).toThrow('readonly');
  });

  test('a kill keeps the state and the records of whole transactions only', async () => {
    const { machine, directory } = await start();
    let during = '';
    for (const name of ['a', 'b']) {
      machine.transaction(() => {
        machine.apply(insert(name), { index: 1, nowMs: 0 });
        machine.records.set('last', name);
        during = crashed(directory);
      });
    }
    for (const [copy, names] of [
      [during, ['a']],
      [crashed(directory), ['a', 'b']],
    ] as const) {
      const restarted = await start({ directory: copy });
      expect(restarted.names()).toEqual(names);
      expect([...restarted.machine.records.entries()]).toEqual([['last', names.at(-1)]]);
    }
  });

  test('a snapshot is one moment, in bounded pieces, while commands go on', async () => {
    const [from, to] = [await start(), await start()];
    from.run(fill(1500));
    const before = from.names();
    const { data, release } = from.machine.snapshot();
    const chunks: Uint8Array[] = [];
    for await (const chunk of data) {
      chunks.push(chunk);
      // Enough pages for an automatic checkpoint.
      from.run('DELETE FROM items', fill(2000 + chunks.length));
    }
    release?.();
    expect(chunks.length).toBeGreaterThan(2);
    expect(Math.max(...chunks.map(({ length }) => length))).toBe(1024 * 1024);
    await to.machine.restore(streamOf(chunks));
    expect(to.names()).toEqual(before);
    expect(to.rows('PRAGMA integrity_check')).toEqual([{ integrity_check: 'ok' }]);
    from.run('DELETE FROM items');
    expect(await chunksOf(from.machine.snapshot())).toHaveLength(1);
  });

  test('a snapshot outlives a restore of its own member', async () => {
    const [from, to] = [await start(), await start()];
    from.run(insert('a'));
    const image = from.machine.snapshot();
    await from.take(to);
    await to.machine.restore(streamOf(await chunksOf(image)));
    expect([from.names(), to.names()]).toEqual([[], ['a']]);
  });

  test.each(['alone', 'beside a reader of an older state'])(
    'a copy that is made %s equals its source',
    async (when) => {
      const schema = `
        CREATE TABLE IF NOT EXISTS plain (value);
        CREATE TABLE IF NOT EXISTS parents (id INTEGER PRIMARY KEY AUTOINCREMENT, n, twice AS (n * 2) STORED);
        CREATE TABLE IF NOT EXISTS children (
          name TEXT PRIMARY KEY, parent REFERENCES parents ON DELETE CASCADE) WITHOUT ROWID;
        CREATE VIRTUAL TABLE IF NOT EXISTS words USING fts5(text);
        CREATE INDEX IF NOT EXISTS by_n ON parents (n);
        CREATE VIEW IF NOT EXISTS large AS SELECT * FROM parents WHERE n > 1;
        CREATE TRIGGER IF NOT EXISTS noted AFTER INSERT ON parents BEGIN INSERT INTO plain VALUES (new.n); END`;
      const [from, to] = [await start({ schema }), await start({ schema })];
      const older = open(join(from.directory, 'state-1.sqlite'));
      if (when !== 'alone') older.exec('BEGIN; SELECT * FROM plain');
      const errors = from.run(`
        INSERT INTO plain VALUES (0), (x'00ff'), (9223372036854775807), (0.1 + 0.2), (1.0), ('a' || char(0) || 'b'), (NULL);
        DELETE FROM plain WHERE rowid = 1;
        INSERT INTO parents (n) VALUES (1), (2), (3);
        DELETE FROM parents WHERE id = 3;
        INSERT INTO children VALUES ('x', 1), ('y', 2);
        INSERT INTO words VALUES ('red fox');
        PRAGMA user_version = 7`);
      expect(errors).toEqual([]);
      await to.take(from);
      older.close();
      const contents = ({ run, rows }: typeof to) => [
        run(
          'INSERT INTO parents (n) VALUES (4); DELETE FROM parents WHERE id = 1',
          "INSERT INTO children VALUES ('orphan', 99)",
        ),
        rows('SELECT rowid, typeof(value), hex(value), value = 0.1 + 0.2 FROM plain'),
        rows('SELECT * FROM large'),
        rows('SELECT * FROM children'),
        rows("SELECT text FROM words('fox')"),
        rows('PRAGMA user_version'),
        rows('SELECT name, sql FROM sqlite_master ORDER BY name'),
      ];
      const copy = contents(to);
      expect(copy).toEqual(contents(from));
      expect(copy[0]).toEqual([expect.stringContaining('FOREIGN KEY')]);
      expect(copy[2]?.at(-1)).toEqual({ id: 4, n: 4, twice: 8 });
      expect(copy.slice(3, 6)).toEqual([
        [{ name: 'y', parent: 2 }],
        [{ text: 'red fox' }],
        [{ user_version: 7 }],
      ]);
      expect(readdirSync(from.directory).filter((name) => name.includes('copy'))).toEqual([]);
    },
  );

  test('readers and a restart see the old state until a restore is whole', async () => {
    const [from, to] = [await start(), await start()];
    from.run(fill(1000));
    to.run(insert('old'));
    const chunks = await chunksOf(from.machine.snapshot());
    const beforeRestore = crashed(to.directory);
    async function* watched() {
      for (const chunk of chunks) {
        yield chunk;
        expect(to.names()).toEqual(['old']);
        const restarted = await start({ directory: crashed(to.directory) });
        expect(restarted.names()).toEqual(['old']);
        expect(readdirSync(restarted.directory).join()).not.toContain('state-2');
      }
    }
    await to.machine.restore(watched());
    expect(to.names()).toHaveLength(1000);
    expect(readdirSync(to.directory).join()).not.toContain('state-1');
    // A kill before the old files are removed.
    cpSync(to.directory, beforeRestore, { recursive: true });
    expect((await start({ directory: beforeRestore })).names()).toHaveLength(1000);
  });

  test('a broken, short or foreign snapshot changes nothing', async () => {
    const [from, to] = [await start(), await start()];
    to.run(insert('old'));
    const chunk = Buffer.concat(await chunksOf(from.machine.snapshot()));
    async function* broken() {
      yield chunk;
      throw new Error('wrong checksum');
    }
    await expect(to.machine.restore(broken())).rejects.toThrow('wrong checksum');
    await expect(to.machine.restore(streamOf([chunk.subarray(0, 5000)]))).rejects.toThrow('5000');
    await expect(to.machine.restore(streamOf([Buffer.from('{}')]))).rejects.toThrow('not a SQLite');
    expect(to.names()).toEqual(['old']);
    expect(readdirSync(to.directory).join()).not.toContain('state-2');
  });

  test("a newer program keeps its further table after an older member's snapshot", async () => {
    const older = await start();
    const newer = await start({ schema: `${ITEMS}; CREATE TABLE IF NOT EXISTS more (a) -- new` });
    older.run(insert('a'));
    await newer.take(older);
    expect(newer.run('INSERT INTO more VALUES (1)')).toEqual([]);
    expect(newer.names()).toEqual(['a']);
  });
});

test.each([
  [{ code: 'SQLITE_IOERR_WRITE' }, true],
  [{ code: 'SQLITE_BUSY' }, true],
  [{ code: 'SQLITE_NOMEM' }, true],
  [{ code: 'ERR_SQLITE_ERROR', errcode: 779 }, true],
  [{ code: 'ERR_SQLITE_ERROR', errcode: 267 }, false],
  [{ errcode: 13 }, false],
  [{ cause: Object.assign(new Error(), { code: 'SQLITE_FULL' }) }, true],
  [{ message: 'The database connection is not open' }, false],
  [{ code: 'SQLITE_CONSTRAINT_UNIQUE' }, false],
  [{ code: 'ERR_SQLITE_ERROR', errcode: 2067 }, false],
  [{ code: 'FULL' }, false],
])('an error with %j is a fault: %s', (fields, isFault) => {
  expect(isSqliteFault(Object.assign(new Error('failed'), fields))).toBe(isFault);
});

test.each(['get', 'run', 'all'])('no parameter of %s makes libsql abort', async (method) => {
  const apply = (database, [place, value]) =>
    database.prepare(`INSERT INTO t VALUES (${place}) -- why?`)[method](value);
  const machine = sqliteMachine({ open: openLibsql, schema: 'CREATE TABLE t (a INTEGER)', apply });
  await machine.open(makeDirectory());
  onTestFinished(() => machine.close());
  const add = (...command) =>
    machine.transaction(() => machine.apply(command, { index: 1, nowMs: 0 }));
  for (const value of [true, [false], Buffer.from('a'), null]) add('?', value);
  add(':a', Object.freeze({ a: true }));
  expect(() => add('?', { a: 1 })).toThrow('cannot bind an object');
  const stored = machine.database.prepare('SELECT quote(a) FROM t WHERE ?').pluck().all(true);
  expect(stored).toEqual(['1', '0', "X'61'", 'NULL', '1']);
});

test('mistakes in the options are named', async () => {
  const good = { open: openLibsql, apply() {} };
  expect(() => sqliteMachine({ ...good, open: undefined as never })).toThrow('open');
  expect(() => sqliteMachine({ ...good, apply: async () => 1 })).toThrow('must not be async');
  const schema = 'CREATE TABLE a (b REFERENCES c DEFERRABLE initially deferred)';
  expect(() => sqliteMachine({ ...good, schema })).toThrow('INITIALLY DEFERRED');
  expect(() => sqliteMachine(good).database).toThrow('between replicate and close');
  const withOpen = (open: unknown) =>
    sqliteMachine({ ...good, open: open as never }).open(makeDirectory());
  await expect(withOpen(async () => ({}))).rejects.toThrow('the result of open');
  await expect(withOpen(() => new Libsql(':memory:'))).rejects.toThrow('the path that it gets');
});

test('machine.database inside apply sees the earlier commands of the transaction', async () => {
  const apply = (database, name) => {
    database.exec(insert(name));
    return machine.database.prepare('SELECT * FROM items').all().length;
  };
  const machine = sqliteMachine({ open: openLibsql, schema: ITEMS, apply });
  await machine.open(makeDirectory());
  onTestFinished(() => machine.close());
  machine.transaction(() => {
    expect(['a', 'b'].map((name) => machine.apply(name, { index: 1, nowMs: 0 }))).toEqual([1, 2]);
  });
});

test('the file shrinks with its data although open chooses WAL, and a wrong schema is named', async () => {
  const openWithWal = (path) => {
    const database = openLibsql(path);
    database.exec('PRAGMA journal_mode = WAL');
    return database;
  };
  const machine = sqliteMachine({ open: openWithWal, apply() {} });
  await machine.open(makeDirectory());
  onTestFinished(() => machine.close());
  expect(machine.database.prepare('PRAGMA auto_vacuum').all()).toEqual([{ auto_vacuum: 1 }]);
  const wrong = sqliteMachine({ open: openLibsql, schema: 'CREATE TABEL items', apply() {} });
  await expect(wrong.open(makeDirectory())).rejects.toMatchObject({ code: 'INVALID_CONFIG' });
});
