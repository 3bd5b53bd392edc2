import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { DRIVERS } from '../../test/sqlite-drivers.js';
import { comparedTables } from './compared-tables.js';
import { rowsOf } from './driver.js';
import { lastKeyOf, rangesAfter } from './key-ranges.js';
import { sqliteMachine } from './sqlite-machine.js';

const numbers = (count) =>
  `WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < ${count})`;
const SCHEMA = `
  CREATE TABLE IF NOT EXISTS plain (value, "row""id", rowid);
  CREATE TABLE IF NOT EXISTS notes (id INTEGER PRIMARY KEY AUTOINCREMENT, text);
  CREATE TABLE IF NOT EXISTS pairs (a, b, c, PRIMARY KEY (a COLLATE NOCASE, b DESC)) WITHOUT ROWID;
  CREATE VIRTUAL TABLE IF NOT EXISTS words USING fts5(text);
  CREATE VIRTUAL TABLE IF NOT EXISTS boxes USING rtree(id, low, high);
  CREATE TRIGGER IF NOT EXISTS indexed AFTER INSERT ON notes BEGIN INSERT INTO words VALUES (new.text); END`;
const VALUES = `VALUES (0), (x'00ff'), (x''), (''), (9223372036854775807), (0.1 + 0.2), (9e999), ('7'),
  ('a' || char(0) || 'b'), ('B'), ('c'), (CAST(x'ff' AS TEXT)), (zeroblob(300))`;
const COMMANDS = [
  `INSERT INTO plain (value) ${VALUES}`,
  'DELETE FROM plain WHERE value = 0',
  `WITH v(x) AS (${VALUES}) INSERT INTO pairs SELECT v.x, w.x, 1 FROM v, v w`,
  ...Array.from({ length: 80 }, (_, at) =>
    at % 30 === 29 ? 'DELETE FROM words' : `INSERT INTO notes (text) VALUES ('fox ${at}'), ('dog')`,
  ),
  'DELETE FROM notes WHERE id = 0',
  `${numbers(300)} INSERT INTO boxes SELECT i, i % 17, i + 20 FROM n`,
];

function makeDirectory() {
  const directory = mkdtempSync(join(tmpdir(), 'row-digests-'));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  return directory;
}

async function start(open, schema = SCHEMA, directory = makeDirectory()) {
  const machine = sqliteMachine({ open, schema, apply: (database, sql) => database.exec(sql) });
  await machine.open(directory);
  onTestFinished(() => machine.close());
  /** Gives the counts of changed rows. */
  function run(...commands) {
    const counts = [];
    machine.transaction(() => {
      for (const command of commands) {
        machine.apply(command, { index: 1, nowMs: 0 });
        counts.push(machine.changedCount);
      }
    });
    return counts;
  }
  function parts(between = () => {}) {
    const all = [];
    while (all.length < 20) {
      const { part, isLast } = machine.nextPart(all.at(-1));
      all.push(JSON.parse(JSON.stringify(part)));
      if (isLast) return all;
      between();
    }
    return expect.fail('the pass does not end');
  }
  const digests = (all = parts()) => all.map((part) => machine.digest(part));
  function isFound(change) {
    const all = parts();
    const before = digests(all).join();
    let after = before;
    machine.transaction(() => {
      machine.database.exec(`SAVEPOINT test; ${change}`);
      after = digests(all).join();
      machine.database.exec('ROLLBACK TO test');
    });
    return after !== before;
  }
  return { machine, directory, run, parts, digests, isFound };
}

describe.each(DRIVERS)('with $name', ({ open }) => {
  test('drivers, transactions, additions to the schema and copying raise no alarm', async () => {
    const one = await start(DRIVERS[0].open);
    const other = await start(
      open,
      `${SCHEMA.replace('(value,', '(added, value,')}; CREATE INDEX by_c ON pairs (c, b);
      CREATE TABLE empty (id INTEGER PRIMARY KEY AUTOINCREMENT); CREATE VIRTUAL TABLE more USING fts5(a)`,
    );
    expect(COMMANDS.flatMap((command) => other.run(command))).toEqual(one.run(...COMMANDS));
    other.run('ANALYZE', "INSERT INTO words (words) VALUES ('optimize')");
    other.machine.transaction(() => other.machine.records.set('own', 'record'));
    expect(other.digests()).toEqual(one.digests());

    const directory = makeDirectory();
    const outside = open(join(other.directory, 'state-1.sqlite'));
    outside.prepare('VACUUM INTO ?').run(join(directory, 'state-1.sqlite'));
    outside.close();
    const copy = await start(open, SCHEMA, directory);
    expect(copy.digests()).toEqual(one.digests());
    const image = one.machine.snapshot();
    await copy.machine.restore(image.data);
    image.release();
    expect(copy.run(...COMMANDS.slice(3, 9))).toEqual(one.run(...COMMANDS.slice(3, 9)));
    expect(copy.digests()).toEqual(one.digests());
  });

  test('the count covers all statements of a command', async () => {
    const { run } = await start(open);
    expect(run(`${COMMANDS[0]}; ${COMMANDS[1]}`, 'SELECT 1', COMMANDS[1])).toEqual([14, 0, 0]);
  });

  test('a change of any kind of table or value is found', async () => {
    const { run, isFound } = await start(open);
    run(...COMMANDS);
    const changes = [
      'SELECT 1',
      'UPDATE plain SET value = value - 1 WHERE value = 9223372036854775807',
      'UPDATE plain SET value = 0.3 WHERE value = 0.1 + 0.2',
      "UPDATE plain SET value = 7 WHERE value = '7'",
      "UPDATE plain SET value = NULL WHERE value = ''",
      "UPDATE plain SET value = CAST(value AS BLOB) WHERE value = 'B'",
      "UPDATE plain SET value = CAST(zeroblob(299) || 'a' AS BLOB) WHERE value = zeroblob(300)",
      'UPDATE plain SET rowid = value, value = NULL',
      'INSERT INTO plain DEFAULT VALUES',
      "DELETE FROM pairs WHERE a = 'c' AND b = 0",
      "UPDATE words SET text = 'cat' WHERE rowid = 2",
      'UPDATE boxes SET high = 999 WHERE id = 5',
      'UPDATE sqlite_sequence SET seq = 999',
      'CREATE TABLE zoo AS SELECT 1',
      'DROP TABLE pairs',
    ];
    expect(changes.filter((change) => !isFound(change))).toEqual(['SELECT 1']);
  });

  test('the ranges after a key hold exactly the later rows, and need no scan or sort', async () => {
    const { machine, run } = await start(open);
    run(...COMMANDS);
    const { database } = machine;
    const rows = (head, { sql, parameters }) => rowsOf(database, `${head} ${sql}`, parameters);
    for (const table of comparedTables(database, '')) {
      const [whole] = rangesAfter(table, undefined);
      const total = rows('SELECT 1', whole).length;
      for (let count = 2; count <= total; count += 7) {
        const ranges = rangesAfter(table, lastKeyOf(database, whole, count));
        expect(ranges.flatMap((range) => rows('SELECT 1', range))).toHaveLength(total - count);
        const plans = ranges.map((range) => rows('EXPLAIN QUERY PLAN SELECT *', range));
        expect(JSON.stringify(plans)).not.toMatch(/TEMP B-TREE|SCAN (?!t VIRTUAL TABLE INDEX 1)/);
      }
    }
  });

  test('parts are cut by bytes, leave no gap, and end while the table grows', async () => {
    const { run, parts, digests, isFound } = await start(open, 'CREATE TABLE t (a)');
    const fill = `${numbers(7)} INSERT INTO t SELECT zeroblob(1100000) FROM n`;
    run(fill);
    const [first, ...others] = parts();
    expect(others).toHaveLength(2);
    for (let id = 1; id <= 7; id += 1)
      expect(isFound(`DELETE FROM t WHERE rowid = ${id}`)).toBe(true);
    expect(isFound('INSERT INTO t (rowid) VALUES (-1)')).toBe(true);
    expect(parts(() => run(fill))).toHaveLength(3);
    // A copy with many extra rows stops before the rows that the leader has meant.
    const before = digests([first]);
    run('DELETE FROM t WHERE rowid <= 7');
    expect(digests([first])).toEqual(before);
  });
});
