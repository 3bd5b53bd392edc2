import { startCluster } from '@konsul/cluster'; // cluster
import Fastify from 'fastify';

const { CLUSTER_NAME: name = 'jobs', CLUSTER_PORT: port, PEERS, ZONE } = process.env; // cluster
const secret = [process.env.CLUSTER_SECRET, process.env.OLD_CLUSTER_SECRET]; // cluster
const { DATA, HOST = '127.0.0.1', PORT, WEBHOOK, ATTEMPTS = 30 } = process.env;
const JOB_MS = 30_000;
const keepDone = { ms: 7 * 86_400_000, count: 100_000 };

const cluster = await startCluster({ name, port, peers: PEERS, secret, zone: ZONE }); // cluster
cluster.on('fault', () => process.exit(1)); // cluster
process.send?.('ready'); // PM2 then stops the worker that holds this one's directory
const store = await cluster.openStore({ directory: DATA, expect: 3, drainMs: JOB_MS }); // cluster
const queue = store.queue('jobs'); // cluster

async function post(body, { id, attempt, signal }) {
  const response = await fetch(WEBHOOK, {
    method: 'POST',
    headers: { 'idempotency-key': encodeURIComponent(id), attempt },
    body: JSON.stringify(body),
    signal,
  });
  const result = await response.text();
  if (!response.ok) throw new Error(`the webhook answered ${response.status}`);
  return result;
}
queue.work(post, { attempts: Number(ATTEMPTS), runMs: JOB_MS, keepDone }); // cluster

const app = Fastify();
// The cluster's messages and its whole status name the members' addresses, which clients must not get.
app.setErrorHandler((error, _, reply) => {
  if (error.statusCode < 500) return reply.send(error);
  console.error(error.message);
  const status = { INVALID_CONFIG: 400, INVALID_VALUE: 400, TOO_LARGE: 413 }[error.code] ?? 503;
  return reply.code(status).send({ code: error.code });
});
app.put('/jobs/:id', async ({ params: { id }, body = null }, reply) => {
  // `add` would run a done job again, so look first. The lock keeps two requests apart.
  const addOnce = async (signal) => !(await queue.get(id)) && queue.add(body, { id, signal }); // cluster
  const isNew = await store.lock(id, addOnce); // cluster
  if (!isNew) await queue.retry(id); // cluster
  return reply.code(isNew ? 201 : 200).send();
});
app.get('/jobs', async ({ query: { state, after } }) => {
  const page = await queue.list({ state, after }); // cluster
  return page.map(({ data, stack, ...shown }) => shown);
});
app.get('/status', async () => {
  const { isReady, isLeader, bytes } = store.status(); // cluster
  return { isReady, isLeader, bytes };
});
// A store that is not founded yet does not delay `isReady`, but this service is useless without it.
const isReady = () => cluster.status().isReady && store.status().isReady; // cluster
app.get('/ready', (_, reply) => reply.code(isReady() ? 200 : 503).send());
app.get('/can-stop', async (_, reply) => reply.code((await cluster.canStop()) ? 200 : 503).send()); // cluster

async function stop() {
  await app.close();
  await cluster.close(); // cluster
  process.disconnect?.(); // the channel to PM2 would keep the process alive
}
const address = await app.listen({ host: HOST, port: Number(PORT) });
process.once('SIGTERM', stop).once('SIGINT', stop);
console.log(`listening at ${address}`);
