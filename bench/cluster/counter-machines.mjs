// Replicated states of one number, so that nearly all work is the package's own.
import { DatabaseSync } from 'node:sqlite';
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

export function sqliteCounter() {
  const machine = sqliteMachine({
    open: (path) => new DatabaseSync(path),
    schema: 'CREATE TABLE IF NOT EXISTS counter (id INTEGER PRIMARY KEY, count INTEGER NOT NULL)',
    apply(database) {
      database.exec(
        'INSERT INTO counter VALUES (1, 1) ON CONFLICT DO UPDATE SET count = count + 1',
      );
    },
  });
  const read = () => machine.database.prepare('SELECT count FROM counter').get()?.['count'] ?? 0;
  return { name: 'node:sqlite', machine, read };
}
