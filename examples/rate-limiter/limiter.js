import { defineMethod, startCluster } from '@konsul/cluster'; // cluster
import Fastify from 'fastify';

const { CLUSTER_NAME: name = 'limiter', CLUSTER_PORT: port, CLUSTER_SECRET, PEERS } = process.env; // cluster
const { HOST = '127.0.0.1', PORT } = process.env;
const LIMIT = 5;
const WINDOW_MS = 3_600_000;

const windows = new Map();
function count(user) {
  if (!(windows.get(user)?.endsAt > Date.now()))
    windows.set(user, { user, used: 0, endsAt: Date.now() + WINDOW_MS });
  return { used: ++windows.get(user).used, countedBy: PORT };
}
function merge(others) {
  for (const window of others) {
    const own = windows.get(window.user);
    const isOwnHigher = own?.endsAt > Date.now() && own.used >= window.used;
    if (!isOwnHigher && window.endsAt > Date.now()) windows.set(window.user, window);
  }
}
setInterval(() => {
  for (const { user, endsAt } of windows.values()) if (endsAt <= Date.now()) windows.delete(user);
}, 60_000).unref();

const [Count, Merge] = [defineMethod({ name: 'count' }), defineMethod({ name: 'merge' })]; // cluster
const methods = [Count.handle(count), Merge.handle(merge)]; // cluster
const cluster = await startCluster({ name, port, peers: PEERS, secret: CLUSTER_SECRET, methods }); // cluster

// Users get other owners when a process joins or closes, so the counts are passed on then.
async function shareCounts() {
  const answers = await cluster.callAll(Merge, [...windows.values()]); // cluster
  console.log(`shared the counts among ${answers.filter(({ error }) => !error).length} processes`);
}
cluster.on('member-joined', () => shareCounts().catch(console.error)); // cluster

const app = Fastify();
app.get('/hello/:user', async ({ params: { user } }, reply) => {
  const asked = cluster.callOwner(user, Count, user, { timeoutMs: 2000 }); // cluster
  // Gossip needs some seconds to notice a dead owner. Until then, each process counts alone.
  const counted = await asked.catch(() => count(user));
  return reply.code(counted.used > LIMIT ? 429 : 200).send(counted);
});
console.log(`listening at ${await app.listen({ host: HOST, port: Number(PORT) })}`);

process.once('SIGTERM', async () => {
  await app.close();
  await shareCounts().catch(console.error);
  await cluster.close(); // cluster
});
