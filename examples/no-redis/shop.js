import { randomInt } from 'node:crypto';
import { appendFile, readFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { startCluster } from '@konsul/cluster'; // cluster
import { keyvStore } from '@konsul/cluster/keyv'; // cluster
import { rateLimitStore } from '@konsul/cluster/rate-limit'; // cluster
import { sessionStore } from '@konsul/cluster/session'; // cluster
import { clusterAdapter } from '@konsul/cluster/socket.io'; // cluster
import express from 'express';
import { rateLimit } from 'express-rate-limit';
import session from 'express-session';
import Keyv from 'keyv';
import { Server } from 'socket.io';

const { CLUSTER_NAME: name = 'shop', CLUSTER_PORT: port, CLUSTER_SECRET, PEERS } = process.env; // cluster
const { DATA, HOST = '127.0.0.1', PORT, SESSION_SECRET, ORDERS, CRON = '* * * * *' } = process.env;
const HOUR_MS = 3_600_000;

const cluster = await startCluster({ name, port, peers: PEERS, secret: CLUSTER_SECRET }); // cluster
cluster.on('fault', () => process.exit(1)); // cluster
const store = await cluster.openStore({ directory: DATA, expect: 3 }); // cluster

const app = express();
const server = createServer(app);
const io = new Server(server, { adapter: clusterAdapter(cluster) }); // cluster
app.get('/ready', (_, res) => {
  const { isReady, isLeader, missingVoters } = store.status(); // cluster
  const code = isReady && cluster.status().isReady ? 200 : 503; // cluster
  res.status(code).json({ isLeader, missing: missingVoters.length });
});

// Sessions. A real service checks a password.
app.use(
  session({
    store: sessionStore(store, { Store: session.Store }), // cluster
    secret: SESSION_SECRET,
    cookie: { maxAge: HOUR_MS, sameSite: 'lax' },
    resave: false,
    saveUninitialized: false,
  }),
);
app.post('/login/:user', (req, res, next) =>
  req.session.regenerate((error) => {
    if (error) return next(error);
    req.session.user = req.params.user;
    req.session.save((failure) => (failure ? next(failure) : res.sendStatus(204)));
  }),
);
app.post('/logout', (req, res, next) =>
  req.session.destroy((error) => (error ? next(error) : res.sendStatus(204))),
);
app.get('/me', (req, res) => res.json({ user: req.session.user ?? null }));

// A cache. The random price stands for a slow query.
const prices = new Keyv({ store: keyvStore(store, { bytesMax: 2 ** 26 }), ttl: HOUR_MS }); // cluster
app.get('/prices/:item', async ({ params: { item } }, res) => {
  let price = await prices.get(item);
  if (price === undefined) {
    price = randomInt(1e9);
    await prices.set(item, price);
  }
  res.json({ price });
});

// A rate limit for each client, over all processes.
const searches = rateLimitStore(store, { name: 'limits' }); // cluster
const limit = rateLimit({ store: searches, windowMs: HOUR_MS, limit: 20 });
app.get('/search', limit, (_, res) => res.json([]));

// Jobs. Any process confirms an order, to the browsers of all.
const confirmations = store.queue('confirmations'); // cluster
confirmations.work((order) => io.emit('confirmed', order)); // cluster

// A lock around a file that all processes share. Each order gets the number of its line.
async function recordOrder(item, fencingToken) {
  const number = (await readFile(ORDERS, { encoding: 'utf8', flag: 'a+' })).split('\n').length;
  const order = { number, item, fencingToken };
  await appendFile(ORDERS, `${JSON.stringify(order)}\n`);
  return order;
}
app.post('/orders/:item', async ({ params: { item } }, res) => {
  const order = await store.lock('orders', (_, token) => recordOrder(item, token)); // cluster
  await confirmations.add(order); // cluster
  res.status(201).json(order);
});

// Cron. One process runs each tick.
store.schedule('offers', CRON, (at) => console.log(`sent the offers of ${at.toISOString()}`)); // cluster

server.listen(Number(PORT), HOST, () => console.log(`listening at port ${PORT}`));
process.once('SIGTERM', () => io.close().then(() => cluster.close())); // cluster
