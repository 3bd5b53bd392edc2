import { randomInt } from 'node:crypto';
import cookie from '@fastify/cookie';
import session from '@fastify/session';
import { startCluster } from '@konsul/cluster'; // cluster
import { keyvStore } from '@konsul/cluster/keyv'; // cluster
import { sessionStore } from '@konsul/cluster/session'; // cluster
import { createCache } from 'cache-manager';
import Fastify from 'fastify';
import Keyv from 'keyv';

const { CLUSTER_NAME: name = 'shop', CLUSTER_PORT: port, CLUSTER_SECRET, PEERS } = process.env; // cluster
const { DATA, HOST = '127.0.0.1', PORT, SESSION_SECRET } = process.env;
const HOUR_MS = 3_600_000;

const cluster = await startCluster({ name, port, peers: PEERS, secret: CLUSTER_SECRET }); // cluster
cluster.on('fault', () => process.exit(1)); // cluster
const store = await cluster.openStore({ directory: DATA, expect: 3 }); // cluster

const app = Fastify();
app.get('/ready', (_, res) => {
  const { isReady, isLeader, missingVoters } = store.status(); // cluster
  const code = isReady && cluster.status().isReady ? 200 : 503; // cluster
  return res.code(code).send({ isLeader, missing: missingVoters.length });
});

// Sessions. A real service checks a password.
app.register(cookie).register(session, {
  store: sessionStore(store), // cluster
  secret: SESSION_SECRET,
  cookie: { maxAge: HOUR_MS, sameSite: 'lax', secure: 'auto' },
  saveUninitialized: false,
});
app.post('/login/:user', async (req, res) => {
  await req.session.regenerate();
  req.session.user = req.params.user;
  return res.code(204).send();
});
app.post('/logout', async (req, res) => {
  await req.session.destroy();
  return res.code(204).send();
});
app.get('/me', async (req) => ({ user: req.session.user ?? null }));

// A cache. The random price stands for a slow query.
const cache = new Keyv({ store: keyvStore(store, { bytesMax: 2 ** 26 }) }); // cluster
const prices = createCache({ stores: [cache], ttl: HOUR_MS });
app.get('/prices/:item', async ({ params: { item } }) => ({
  price: await prices.wrap(item, () => randomInt(1e9)),
}));

console.log(`listening at ${await app.listen({ host: HOST, port: Number(PORT) })}`);
process.once('SIGTERM', () => app.close().then(() => cluster.close())); // cluster
