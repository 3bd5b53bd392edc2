// One of two members, for ../hosts.mjs. It prints its address once it sees the other, and keeps running.
import { setTimeout as delay } from 'node:timers/promises';
import { startCluster } from '@konsul/cluster';

const [, , secret, peers, host] = process.argv;
const cluster = await startCluster({ name: 'hosts', secret, peers, host });
while (cluster.members().length < 2) await delay(50);
console.log(`joined at ${cluster.members().find(({ name }) => name === cluster.name).host}.`);
