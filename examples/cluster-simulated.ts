import { type Cluster, silentLogger, startCluster } from '@konsul/cluster';
import { World } from '@konsul/simulation';

const world = new World({ seed: 1 });
const names = ['a', 'b', 'c'];
const clusters = new Map<string, Cluster>();
const gaps: string[] = [];

world.dns.set('shop.internal', names);
for (const name of names) {
  // This function runs again at each restart of the node.
  world.addNode(name, async ({ address: host, network, lookup, clock, rng, disk }) => {
    const machine = { host, network, lookup, clock, rng, disk, logger: silentLogger };
    const cluster = await startCluster({ name: 'shop', peers: 'shop.internal', ...machine });
    cluster.topic('stale').subscribe(() => undefined, { onGap: () => gaps.push(name) });
    clusters.set(name, cluster);
  });
}

await world.runUntilAsync(() => clusters.get('a')?.members().length === 3, 10_000);
world.crash('c');
await world.runUntilAsync(() => gaps.includes('a') && gaps.includes('b'), 60_000);
console.log(`a and b know of the gap after ${Math.round(world.clock.nowMs())} ms`);
if (clusters.get('a')?.members().length !== 2) throw new Error('a must have given c up');
