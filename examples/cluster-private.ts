import assert from 'node:assert/strict';
import { type Cluster, startPrivateCluster } from '@konsul/cluster';

async function startCounter(cluster: Cluster) {
  let count = 0;
  const machine = {
    apply: (step: number) => (count += step),
    snapshot: () => count,
    restore: (saved: number) => (count = saved),
  };
  const group = await cluster.replicate({ directory: '/var/lib/counter', expect: 3, machine });
  group.watch(() => console.log(`the count is ${count}`));
  return group;
}

const cluster = await startPrivateCluster({ codec: 'typed' });
const counter = await startCounter(cluster);
assert.equal(await counter.submit(2), 2);
await cluster.close();
