import type { SqliteDatabase } from './driver.js';

/** `all` calls `iterate`, so it needs no guard of its own. */
interface LibsqlStatement {
  /** The native statement. */
  stmt: unknown;
  /** Whether the statement gives rows. */
  readonly reader: boolean;
  run(...values: unknown[]): unknown;
  get(...values: unknown[]): unknown;
  all(...values: unknown[]): unknown[];
  iterate(...values: unknown[]): unknown;
  raw(isOn?: boolean): unknown;
  safeIntegers(isOn?: boolean): unknown;
}

type Prepare = (sql: string) => LibsqlStatement;

const RUN_RESULT = 'SELECT changes() AS changes, last_insert_rowid() AS id';
const QUOTES_AND_COMMENTS = /'[^']*'|"[^"]*"|`[^`]*`|\[[^\]]*\]|--.*|\/\*[\s\S]*?\*\//g;

/** Works around the faults of libsql 0.5 that fork or stop a state. Other drivers stay as they are. */
export function guardLibsql(database: SqliteDatabase): void {
  if (!('sync' in database && 'db' in database && 'defaultSafeIntegers' in database)) return;
  const prepare = database.prepare.bind(database) as Prepare;
  database.prepare = (sql) => guardedStatement(prepare, sql);
}

function guardedStatement(prepare: Prepare, sql: string): LibsqlStatement {
  const statement = prepare(sql);
  const { run, get, iterate } = statement;
  const modes = new Map<LibsqlStatement['raw'], boolean | undefined>();
  let givesRows: boolean | undefined;
  let isReset = true;
  for (const name of ['raw', 'safeIntegers'] as const) {
    const setMode = statement[name];
    statement[name] = (isOn) => {
      modes.set(setMode, isOn);
      return setMode.call(statement, isOn);
    };
  }
  statement.iterate = (...values) => {
    isReset = false;
    return iterate.call(statement, parametersOf(values, sql));
  };
  statement.get = (...values) => {
    // Only a successful `get` resets the statement. After any other call it keeps the old parameters.
    if (!isReset) {
      statement.stmt = prepare(sql).stmt;
      for (const [setMode, isOn] of modes) setMode.call(statement, isOn);
    }
    isReset = false;
    const row = get.call(statement, parametersOf(values, sql));
    isReset = true;
    return row;
  };
  statement.run = (...values) => {
    isReset = false;
    givesRows ??= statement.reader;
    if (!givesRows) return run.call(statement, parametersOf(values, sql));
    // libsql would stop at the first row, and the open statement would prevent the commit.
    statement.all(...values);
    const { changes, id } = prepare(RUN_RESULT).get() as Record<string, unknown>;
    return { changes: Number(changes), duration: 0, lastInsertRowid: Number(id) };
  };
  return statement;
}

/** libsql aborts the process at a boolean, and at a lone object or buffer for a `?`. */
function parametersOf(values: readonly unknown[], sql: string): unknown {
  const [first] = values;
  const isObject = values.length === 1 && typeof first === 'object' && first !== null;
  if (!isObject || Array.isArray(first) || ArrayBuffer.isView(first))
    return values.flat().map(bindable);
  if (/\?(?!\d)/.test(sql.replace(QUOTES_AND_COMMENTS, '')))
    throw new TypeError('SQLite cannot bind an object to the parameter "?"');
  // A copy would lack the getters of a class, and a proxy of a frozen object may not change values.
  return new Proxy({}, { get: (_, name) => bindable(Reflect.get(first, name)) });
}

function bindable(value: unknown): unknown {
  return typeof value === 'boolean' ? Number(value) : value;
}
