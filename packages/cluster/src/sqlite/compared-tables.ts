import { quoted, RECORDS, rowsOf, type SqliteDatabase } from './driver.js';

/** A column of the key by which a table is read. */
export interface KeyColumn {
  /** An expression, with the collation of the table's own index. */
  readonly sql: string;
  readonly isDescending: boolean;
}

/** A table whose rows are equal on equal copies. */
export interface ComparedTable {
  readonly name: string;
  /** The FROM clause. */
  readonly source: string;
  /** Its first column descends, so that a pass ends however fast rows are appended. */
  readonly key: readonly KeyColumn[];
  /** The stored values, by name, since the order of columns may differ. */
  readonly columns: readonly { readonly name: string; readonly sql: string }[];
}

interface ListedTable {
  readonly name: string;
  readonly type: string;
  readonly wr: number | bigint;
}

const SEQUENCES = 'sqlite_sequence';
const TABLES = `SELECT name, type, wr FROM pragma_table_list WHERE schema = 'main'`;
const COLUMNS = `SELECT name FROM pragma_table_info(?, 'main') ORDER BY lower(name)`;
const PRIMARY_KEY = `
  SELECT name, coll, "desc" FROM pragma_index_xinfo(?, 'main') WHERE key ORDER BY seqno`;

/**
 * The tables from the name `first` on. The layout of a virtual table's index depends on the version of
 * SQLite and on the bounds of transactions, so only its rows count: the documents of a full-text table
 * with their sizes, and the entries of an R-tree.
 */
export function* comparedTables(database: SqliteDatabase, first: string): Generator<ComparedTable> {
  const listed = rowsOf<ListedTable>(database, TABLES)
    .filter(({ name }) => name >= first && name !== RECORDS)
    .filter(({ name }) => name === SEQUENCES || !name.startsWith('sqlite_'))
    .sort((a, b) => (a.name < b.name ? -1 : 1));
  for (const table of listed) {
    const { name, type } = table;
    if (type === 'shadow' && name.endsWith('_rowid')) yield describeRtree(database, name);
    else if (type === 'table' || (type === 'shadow' && /_(content|docsize)$/.test(name)))
      yield describeTable(database, table);
  }
}

function describeTable(database: SqliteDatabase, { name, wr }: ListedTable): ComparedTable {
  const columns = columnsOf(database, name);
  const table = { name, source: `main.${quoted(name)} t`, columns };
  if (name === SEQUENCES) return { ...table, key: [{ sql: 't.name', isDescending: true }] };
  if (Number(wr) === 1) return { ...table, key: primaryKeyOf(database, name) };
  // A column may have taken a name of the rowid.
  const free = ['rowid', 'oid'].find((alias) => columns.every((column) => column.name !== alias));
  const sql = `t.${free ?? '_rowid_'}`;
  return { ...table, key: [{ sql, isDescending: true }], columns: [{ name: '', sql }, ...columns] };
}

/** An R-tree cannot seek a range of ids, but its table of ids can. */
function describeRtree(database: SqliteDatabase, name: string): ComparedTable {
  const tree = name.replace(/_rowid$/, '');
  return {
    name,
    source: `main.${quoted(name)} ids CROSS JOIN main.${quoted(tree)} t ON t.rowid = ids.rowid`,
    key: [{ sql: 'ids.rowid', isDescending: true }],
    columns: columnsOf(database, tree),
  };
}

function columnsOf(database: SqliteDatabase, table: string): ComparedTable['columns'] {
  return rowsOf<{ name: string }>(database, COLUMNS, [table]).map(({ name }) => ({
    name: name.toLowerCase(),
    sql: `t.${quoted(name)}`,
  }));
}

function primaryKeyOf(database: SqliteDatabase, table: string): KeyColumn[] {
  const key = rowsOf<{ name: string; coll: string; desc: unknown }>(database, PRIMARY_KEY, [table]);
  return key.map(({ name, coll, desc }) => ({
    sql: `t.${quoted(name)} COLLATE ${quoted(coll)}`,
    isDescending: desc === key[0]?.desc,
  }));
}
