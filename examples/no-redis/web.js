// A web tier of the shop. It has no disk and no vote, so run as many as you like.
import { connectStore } from '@konsul/cluster';
import { sessionStore } from '@konsul/cluster/session';
import express from 'express';
import session from 'express-session';

const { CLUSTER_NAME: name = 'shop', CLUSTER_SECRET, PEERS } = process.env;
const { HOST = '127.0.0.1', PORT, SESSION_SECRET } = process.env;
const store = connectStore({ name, peers: PEERS, secret: CLUSTER_SECRET });

const app = express();
app.use(
  session({
    store: sessionStore(store, { Store: session.Store }),
    secret: SESSION_SECRET,
    resave: false,
    saveUninitialized: false,
  }),
);
app.get('/me', (req, res) => res.json({ user: req.session.user ?? null }));

// A process of the shop runs the job.
app.post('/confirmations/:number', async ({ params }, res) => {
  await store.queue('confirmations').add({ number: Number(params.number) });
  res.sendStatus(202);
});

const server = app.listen(Number(PORT), HOST, () => console.log(`listening at port ${PORT}`));
process.once('SIGTERM', () => server.close());
