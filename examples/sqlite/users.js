import { DatabaseSync } from 'node:sqlite';
import { sqliteMachine, startCluster } from '@konsul/cluster'; // cluster
import Fastify from 'fastify';

const { CLUSTER_NAME: name = 'users', CLUSTER_PORT: port, CLUSTER_SECRET, PEERS } = process.env; // cluster
const { DATA, HOST = '127.0.0.1', PORT } = process.env;

const schema = 'CREATE TABLE IF NOT EXISTS users (name TEXT PRIMARY KEY, since INTEGER)';
const ADD = 'INSERT OR IGNORE INTO users (name, since) VALUES (?, ?)';
const LIST = 'SELECT name, since FROM users ORDER BY name';
// Every process runs this, so the time comes with the command.
const apply = (database, user, { nowMs }) => database.prepare(ADD).run(user, nowMs).changes === 1;

const cluster = await startCluster({ name, port, peers: PEERS, secret: CLUSTER_SECRET }); // cluster
const machine = sqliteMachine({ open: (path) => new DatabaseSync(path), schema, apply }); // cluster
const group = await cluster.replicate({ directory: DATA, expect: 3, machine }); // cluster

const app = Fastify();
app.put('/users/:user', async ({ params: { user } }, reply) => {
  const isNew = await group.submit(user); // cluster
  return reply.code(isNew ? 201 : 409).send();
});
app.get('/users', () => group.read(() => machine.database.prepare(LIST).all())); // cluster
console.log(`listening at ${await app.listen({ host: HOST, port: Number(PORT) })}`);

process.once('SIGTERM', () => app.close().then(() => cluster.close())); // cluster
