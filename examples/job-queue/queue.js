import { setTimeout as sleep } from 'node:timers/promises';
import { sqliteMachine, startCluster } from '@konsul/cluster'; // cluster
import Fastify from 'fastify';
import { z } from 'zod';

// Node 20 has no node:sqlite.
const Database =
  process.getBuiltinModule?.('node:sqlite')?.DatabaseSync ??
  (await import('better-sqlite3')).default;

const { CLUSTER_NAME: name = 'jobs', CLUSTER_PORT: port, PEERS } = process.env; // cluster
const secret = [process.env.CLUSTER_SECRET, process.env.OLD_CLUSTER_SECRET]; // cluster
const { DATA, HOST = '127.0.0.1', PORT, WEBHOOK, LEASE_MS = 30_000 } = process.env;

const schema = `
  CREATE TABLE IF NOT EXISTS jobs (
    id TEXT PRIMARY KEY, body TEXT, attempts INTEGER DEFAULT 0, free_at INTEGER DEFAULT 0, result TEXT
  );
  CREATE INDEX IF NOT EXISTS waiting ON jobs (free_at) WHERE result IS NULL`;
const commands = z.discriminatedUnion('type', [
  z.object({ type: z.literal('add'), id: z.string(), body: z.string() }),
  z.object({ type: z.literal('take'), leaseMs: z.int() }),
  z.object({ type: z.literal('done'), id: z.string(), result: z.string() }),
]);
const ADD = 'INSERT OR IGNORE INTO jobs (id, body) VALUES (?, ?)';
const DONE = 'UPDATE jobs SET result = ? WHERE id = ? AND result IS NULL';
const TAKE = `
  UPDATE jobs SET attempts = attempts + 1, free_at = ? WHERE id =
    (SELECT id FROM jobs WHERE result IS NULL AND free_at <= ? ORDER BY free_at, rowid LIMIT 1)
  RETURNING id, body, attempts`;

function apply(database, { type, id, body, leaseMs, result }, { nowMs }) {
  if (type === 'add') return database.prepare(ADD).run(id, body).changes === 1;
  if (type === 'done') return database.prepare(DONE).run(result, id).changes === 1;
  return database.prepare(TAKE).all(nowMs + leaseMs, nowMs)[0];
}

const cluster = await startCluster({ name, port, peers: PEERS, secret, codec: 'typed' }); // cluster
cluster.on('fault', () => process.exit(1)); // cluster
process.send?.('ready'); // PM2 then stops the worker that holds this one's directory
const machine = sqliteMachine({ open: (path) => new Database(path), schema, apply }); // cluster
const group = await cluster.replicate({ directory: DATA, expect: 3, commands, machine }); // cluster

const app = Fastify();
app.put('/jobs/:id', async ({ params: { id }, body = null }, reply) => {
  const isNew = await group.submit({ type: 'add', id, body: JSON.stringify(body) });
  return reply.code(isNew ? 201 : 200).send();
});
const LIST = 'SELECT id, attempts, result FROM jobs ORDER BY rowid';
app.get('/jobs', () => group.read(() => machine.database.prepare(LIST).all()));
app.get('/status', async () => group.status()); // cluster
app.get('/ready', (_, reply) => reply.code(cluster.status().isReady ? 200 : 503).send()); // cluster
app.get('/can-stop', (_, reply) => reply.code(cluster.status().canStop ? 200 : 503).send()); // cluster
console.log(`listening at ${await app.listen({ host: HOST, port: Number(PORT) })}`);

async function runOneJob() {
  const job = await group.submit({ type: 'take', leaseMs: Number(LEASE_MS) });
  if (job === undefined) return sleep(500);
  const response = await fetch(WEBHOOK, {
    method: 'POST',
    headers: { 'idempotency-key': encodeURIComponent(job.id), attempt: job.attempts },
    body: job.body,
    signal: AbortSignal.timeout(Number(LEASE_MS)),
  });
  const result = await response.text();
  if (!response.ok) throw new Error(`the webhook answered ${response.status}`);
  await group.submit({ type: 'done', id: job.id, result });
}

let isStopping = false;
function stop() {
  isStopping = true;
}
process.once('SIGTERM', stop).once('SIGINT', stop);
while (!isStopping) await runOneJob().catch((error) => sleep(1000, console.error(error.message)));
await app.close();
await cluster.close(); // cluster
process.disconnect?.(); // the channel to PM2 would keep the process alive
