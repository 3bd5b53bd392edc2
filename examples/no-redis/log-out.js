// A script that ends all sessions of a user: node log-out.js USER
import { promisify } from 'node:util';
import { connectStore } from '@konsul/cluster';
import { sessionStore } from '@konsul/cluster/session';

const { CLUSTER_NAME: name = 'shop', CLUSTER_SECRET, PEERS } = process.env;
const [user] = process.argv.slice(2);
if (!user) throw new Error('name a user: node log-out.js USER');
const sessions = sessionStore(connectStore({ name, peers: PEERS, secret: CLUSTER_SECRET }));

const found = (await promisify(sessions.all)()).filter((session) => session.user === user);
for (const { id } of found) await promisify(sessions.destroy)(id);
console.log(`ended sessions of ${user}: ${found.length}`);
