import { createReplicator, MemoryPeers, MemoryStore } from '@konsul/replicator';

// In production, each store is persistent, and the peers are connections between datacenters.
const peers = new MemoryPeers();
const osloStore = new MemoryStore('oslo');
const berlinStore = new MemoryStore('berlin');

function start(datacenter: string, store: MemoryStore) {
  const mayJoin = (name: string) => name === 'berlin';
  const replicator = createReplicator({ datacenter, store, peers: peers.of(datacenter), mayJoin });
  peers.attach(datacenter, replicator);
  return replicator;
}

// Both replicators stop at the end of the program.
await using oslo = start('oslo', osloStore);
await using berlin = start('berlin', berlinStore);

// Oslo becomes the primary, which accepts the writes. Berlin replicates them.
await oslo.bootstrap();
await berlin.join('oslo');

const version = await oslo.set('greeting', 'hello');
await berlin.whenHeld(version, 5000); // Waits up to 5 s until Berlin has this write.

const greeting = new TextDecoder().decode(berlinStore.get('greeting')?.value);
if (greeting !== 'hello') throw new Error('berlin must be in sync');
console.log(`berlin reads ${greeting}`);
