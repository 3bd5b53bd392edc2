import { setTimeout } from 'node:timers/promises';
import { startCluster } from '@konsul/cluster';

const { CLUSTER_SECRET: secret, PEERS: peers } = process.env; // no peers: on this machine
const cluster = await startCluster({ name: 'counter', secret, peers, codec: 'typed' });

let count = 0; // every process has a copy, which only `apply` changes
const machine = {
  apply: () => ++count,
  snapshot: () => count,
  restore: (saved) => (count = saved),
};
const group = await cluster.replicate({ directory: process.argv[2], expect: 3, machine });

while (await setTimeout(1000, true)) {
  const answer = await group.submit('add one').catch((error) => error.message);
  console.log(`process ${process.pid}: ${answer}`);
}
