// SQLite reaches files, the clock and random numbers from native code. A node may use it only in memory.
import { outsideNodes } from '../node-apis/node-process.js';
import type { Patches } from '../node-apis/patches.js';
import { filesOf, type ProcessFiles } from './process-files.js';
import { constructInNodes, withFiles } from './with-files.js';

interface Database {
  location(): string | null;
  function(name: string, options: object, run: (...values: never[]) => unknown): void;
  prepare(sql: string): { setReadBigInts(isOn: boolean): void; get(...values: unknown[]): unknown };
}

type DatabaseClass = new (path: string) => Database;

const TEXTS_AND_COMMENTS = /'[^']*'|"[^"]*"|`[^`]*`|\[[^\]]*\]|--.*|\/\*[\s\S]*?\*\//g;
const USES_FILE = /(?:^|;)\s*(?:explain\s+)?(attach\b|vacuum\b[^;]*\binto\b)/i;
/** The functions of time, each with the position of its time value. */
const TIME_FUNCTIONS = {
  date: 0,
  time: 0,
  datetime: 0,
  julianday: 0,
  unixepoch: 0,
  strftime: 1,
  timediff: 0,
};
const KEYWORDS = { current_date: 'date', current_time: 'time', current_timestamp: 'datetime' };

const prepared = new WeakSet<Database>();
/** A statement does not tell its database, so only those that nodes have prepared are known to stay in memory. */
const statements = new WeakSet<object>();
/** Computes the functions of time, with the node's time in place of `now`. */
let calculator: Database | undefined;

export function patchSqlite(patches: Patches, sqlite: object): void {
  const Real: DatabaseClass = Reflect.get(sqlite, 'DatabaseSync');
  const { prototype } = Real;
  for (const name of ['DatabaseSync', 'Database']) {
    constructInNodes(patches, sqlite, name, (node, path: unknown) =>
      path === ':memory:' ? undefined : filesOf(node).refuse('node:sqlite on a file'),
    );
  }
  withFiles(patches, sqlite, 'backup', ({ files }) => files.refuse('backup of node:sqlite'));
  for (const name of ['loadExtension', 'createTagStore'])
    withFiles(patches, prototype, name, ({ files }) => files.refuse(`${name} of node:sqlite`));
  withFiles(patches, prototype, 'close', ({ self, real }) => {
    prepared.delete(self as Database);
    return real();
  });
  const { prepare } = prototype as Database;
  const compute: Compute = (name, values) => {
    calculator ??= new Real(':memory:');
    const statement = prepare.call(calculator, `select ${name}(${values.map(() => '?')}) as value`);
    statement.setReadBigInts(true);
    return Object(outsideNodes(() => statement.get(...values))).value;
  };
  refuseForeignStatements(patches, Reflect.get(sqlite, 'StatementSync').prototype);
  withFiles(patches, prototype, 'applyChangeset', ({ files, self, real }, ...values) =>
    (self as Database).location() ? files.refuse('node:sqlite on a file') : real(...values),
  );
  for (const name of ['exec', 'prepare']) {
    withFiles(
      patches,
      prototype,
      name,
      ({ files, self, real }, sql: unknown, ...rest: unknown[]) => {
        const database = self as Database;
        if (database.location()) files.refuse('node:sqlite on a file');
        const word = USES_FILE.exec(String(sql).replace(TEXTS_AND_COMMENTS, ' '))?.[1];
        if (word) files.refuse(`${/^a/i.test(word) ? 'ATTACH' : 'VACUUM INTO'} of node:sqlite`);
        if (!prepared.has(database)) followNode(database, files, compute);
        prepared.add(database);
        const result = real(sql, ...rest);
        if (name === 'prepare') statements.add(result as object);
        return result;
      },
    );
  }
}

function refuseForeignStatements(patches: Patches, prototype: object): void {
  for (const name of ['run', 'get', 'all', 'iterate']) {
    withFiles(patches, prototype, name, ({ files, self, real }, ...values) =>
      statements.has(self as object)
        ? real(...values)
        : files.refuse('a statement of node:sqlite that was prepared outside of the node'),
    );
  }
}

type Compute = (name: string, values: unknown[]) => unknown;

/** Replaces the SQL functions that read the clock or draw random numbers. */
function followNode(database: Database, { node }: ProcessFiles, compute: Compute): void {
  const { clock, rng } = node.host;
  const now = (): string => new Date(clock.wallMs()).toISOString();
  // SQLite allows its own functions of time in indexes, too.
  const options = { varargs: true, useBigIntArguments: true, deterministic: true };
  for (const [name, at] of Object.entries(TIME_FUNCTIONS)) {
    database.function(name, options, (...given: unknown[]) => {
      const values = given.map((value) => (/^now$/i.test(String(value)) ? now() : value));
      if (values.length === at || /^subsec/i.test(String(values[at]))) values.splice(at, 0, now());
      return compute(name, values);
    });
  }
  for (const [keyword, name] of Object.entries(KEYWORDS))
    database.function(keyword, {}, () => compute(name, [now()]));
  database.function('random', {}, () => (BigInt(rng.uint32() | 0) << 32n) | BigInt(rng.uint32()));
  database.function('randomblob', {}, (length: number) =>
    new Uint8Array(Math.max(1, length)).map(() => rng.uint32()),
  );
}
