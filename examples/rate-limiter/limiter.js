import { createHashRing, createSerf } from '@konsul/serf';
import Fastify from 'fastify';

const [, , name, httpPort, gossipPort, ...peers] = process.argv;
const host = '127.0.0.1';
const LIMIT = 5;
const WINDOW_MS = 3_600_000;

const serf = createSerf({
  name,
  bind: { host, port: Number(gossipPort) },
  tags: { role: 'limiter', url: `http://${host}:${httpPort}` },
});
const ring = createHashRing(serf, { tags: { role: 'limiter' } });

// Each process counts the requests of the users that it owns.
const windows = new Map();
function count({ user, used, endsAt }) {
  const window = windows.get(user);
  if (window?.endsAt > Date.now()) window.used += used;
  else windows.set(user, { user, used, endsAt });
  return { used: windows.get(user).used, owner: name };
}
setInterval(() => {
  for (const { user, endsAt } of windows.values()) if (endsAt <= Date.now()) windows.delete(user);
}, 60_000).unref();

async function countAtOwner(window) {
  const owner = ring.owner(window.user);
  if (owner === undefined || owner.name === name) return count(window);
  try {
    const response = await fetch(`${owner.tags.url}/internal/count`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify(window),
      signal: AbortSignal.timeout(2000),
    });
    if (response.ok) return await response.json();
  } catch {
    // Gossip needs some seconds to notice a dead owner. Until then, each process counts alone.
  }
  return count(window);
}

// When a process joins or this one leaves, the counts move to their new owners.
let handover = Promise.resolve();
ring.on('owners-changed', ({ lost, after }) => {
  const moved = lost(windows.keys()).map((user) => windows.get(user));
  for (const { user } of moved) windows.delete(user);
  handover = handover.then(async () => {
    for (const window of moved) await countAtOwner(window);
    console.log(`${name} is one of ${after.size}, and handed over ${moved.length} users`);
  });
});

const app = Fastify();
app.post('/internal/count', async ({ body }) => count(body));
app.get('/hello/:user', async ({ params: { user } }, reply) => {
  const counted = await countAtOwner({ user, used: 1, endsAt: Date.now() + WINDOW_MS });
  return reply.code(counted.used > LIMIT ? 429 : 200).send(counted);
});
await app.listen({ host, port: Number(httpPort) });
await serf.start();

for (const signal of ['SIGINT', 'SIGTERM']) {
  process.once(signal, async () => {
    await serf.leave();
    await handover;
    await Promise.all([serf.stop(), app.close()]);
  });
}
await serf.retryJoin(peers);
