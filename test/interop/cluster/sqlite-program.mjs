// A member with rows of 10 KB in SQLite. It answers its parent's requests, and reports audits and repairs.
import { createHash } from 'node:crypto';
import { DatabaseSync } from 'node:sqlite';
import { sqliteMachine, startCluster } from '@konsul/cluster';

const { DATA, PORT, PEERS, SECRET, RESTORE_FROM } = process.env;
const ROWS_PER_READ = 200;

const machine = sqliteMachine({
  open: (path) => new DatabaseSync(path),
  schema: `CREATE TABLE IF NOT EXISTS documents (id INTEGER PRIMARY KEY, body TEXT);
    CREATE TABLE IF NOT EXISTS visits (number INTEGER)`,
  apply(database, { visit, first, last }) {
    if (visit !== undefined)
      return void database.prepare('INSERT INTO visits VALUES (?)').run(visit);
    const insert = database.prepare('INSERT INTO documents VALUES (?, ?)');
    for (let id = first; id <= last; id += 1) insert.run(id, ''.padEnd(10_000, `${id} `));
  },
});
const digest = machine.digest.bind(machine);
machine.digest = (part) => {
  const startMs = performance.now();
  const hash = digest(part);
  process.send({ event: 'audit', next: part.next, durationMs: performance.now() - startMs });
  return hash;
};
const metrics = {
  increment: (name) => name.endsWith('cluster.group.repairs') && process.send({ event: 'repair' }),
  gauge() {},
  sample() {},
};
function log(message, fields) {
  console.log(new Date().toISOString(), message, JSON.stringify(fields) ?? '', fields?.error ?? '');
  if (message.includes('is being replaced')) process.send({ event: 'differs' });
}

process.on('disconnect', () => process.exit(1));
const logger = { debug() {}, info: log, warn: log, error: log };
const cluster = await startCluster({
  name: 'documents',
  port: PORT,
  peers: PEERS,
  secret: SECRET,
  metrics,
  logger,
});
cluster.on('fault', (error) => {
  throw error;
});
const group = await cluster
  .replicate({ directory: DATA, expect: 3, machine, restoreFrom: RESTORE_FROM })
  .catch((error) => {
    process.send({ event: 'refused', message: error.message });
    return new Promise(() => undefined);
  });
const patience = { timeoutMs: 300_000 };
const rows = (sql) => group.read(() => machine.database.prepare(sql).all(), patience);

const methods = {
  ready: () => cluster.ready(),
  isLeader: () => group.status().isLeader,
  submit: (command) => group.submit(command, patience),
  backup: (file) => group.backup(file),
  rows,
  async checksum() {
    const hash = createHash('sha256');
    for (let after = 0; after !== undefined;) {
      const page = await rows(
        `SELECT * FROM documents WHERE id > ${after} ORDER BY id LIMIT ${ROWS_PER_READ}`,
      );
      for (const { id, body } of page) hash.update(`${id}:${body}`);
      after = page.at(-1)?.id;
    }
    return hash.digest('hex');
  },
};
process.on('message', async ({ event, method, argument }) => {
  process.send({ event, result: await methods[method](argument) });
});
process.send({ event: 'started' });
