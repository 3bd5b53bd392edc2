// Replicated states of one number, so that nearly all work is the package's own.
import { sqliteMachine } from '@konsul/cluster';

export function memoryCounter() {
  let count = 0;
  const machine = {
    apply() {
      count += 1;
      return count;
    },
    snapshot: () => count,
    restore(saved) {
      count = saved;
    },
  };
  return { name: 'memory', machine, read: () => count };
}

async function sqliteDriver() {
  const builtIn = /** @type {any} */ (process.getBuiltinModule?.('node:sqlite'));
  if (builtIn !== undefined) return { name: 'node:sqlite', Database: builtIn.DatabaseSync };
  return { name: 'libsql', Database: (await import('libsql')).default };
}

export async function sqliteCounter() {
  const { name, Database } = await sqliteDriver();
  const machine = sqliteMachine({
    open: (path) => new Database(path),
    schema: 'CREATE TABLE IF NOT EXISTS counter (id INTEGER PRIMARY KEY, count INTEGER NOT NULL)',
    apply(database) {
      database.exec(
        'INSERT INTO counter VALUES (1, 1) ON CONFLICT DO UPDATE SET count = count + 1',
      );
    },
  });
  const read = () => machine.database.prepare('SELECT count FROM counter').get()?.count ?? 0;
  return { name, machine, read };
}
