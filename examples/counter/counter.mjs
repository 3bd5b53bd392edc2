import { setTimeout } from 'node:timers/promises';
import { startCluster } from '@konsul/cluster';

const { CLUSTER_SECRET: secret, PEERS: peers } = process.env; // no peers: on this machine
const cluster = await startCluster({ name: 'counter', secret, peers });
const store = await cluster.openStore({ directory: process.argv[2], expect: 3 });
const counts = store.map('counts'); // all processes share it

while (await setTimeout(1000, true)) {
  const answer = await counts.increment('total').catch((error) => error.message);
  console.log(`process ${process.pid}: ${answer}`);
}
