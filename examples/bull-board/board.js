// Shows queues in Bull Board, as a client of their store: node board.js QUEUE...
import { createBullBoard } from '@bull-board/api';
import { ExpressAdapter } from '@bull-board/express';
import { connectStore } from '@konsul/cluster';
import express from 'express';
import { QueueAdapter } from './adapter.js';

const { CLUSTER_NAME, CLUSTER_PORT: port, PEERS: peers, PORT } = process.env;
const name = CLUSTER_NAME || 'jobs';
const secret = [process.env.CLUSTER_SECRET, process.env.OLD_CLUSTER_SECRET];
const queueNames = process.argv.slice(2);
if (queueNames.length === 0) {
  console.error('Usage: node board.js QUEUE...\n`konsul-cluster jobs` lists the queues.');
  process.exit(2);
}

const store = connectStore({ name, port, peers, secret });
// A wrong secret or address ends the program here, with its cause.
await store.queue(queueNames[0]).status();

const serverAdapter = new ExpressAdapter();
createBullBoard({
  serverAdapter,
  queues: queueNames.map((queue) => new QueueAdapter(store, queue)),
  options: { uiConfig: { boardTitle: name, hideRedisDetails: true } },
});

const app = express();
app.use(({ hostname }, response, next) => {
  // The board has no login, and a foreign page could point its own DNS name at this address.
  if (hostname !== '127.0.0.1' && hostname !== 'localhost')
    return response.status(403).send('Open this page at 127.0.0.1 or localhost.');
  // The page would load fonts from Google.
  response.set(
    'content-security-policy',
    "default-src 'self' 'unsafe-inline' 'unsafe-eval' data:; frame-ancestors 'none'",
  );
  next();
});
// A foreign page can send a POST without the browser asking first.
app.post('/{*path}', ({ headers: { origin, host } }, response, next) =>
  origin === undefined || origin === `http://${host}` ? next() : response.sendStatus(403),
);
app.use(serverAdapter.getRouter());
const server = app.listen(Number(PORT || 3000), '127.0.0.1', (error) => {
  if (error) throw error;
  console.log(`listening at http://127.0.0.1:${server.address().port}`);
});
