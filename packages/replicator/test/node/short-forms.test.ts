import { expect, test } from 'vitest';
import { createReplicator, itemKinds, MemoryPeers, MemoryStore } from '../../src/index.js';

function start() {
  const store = new MemoryStore('dc1');
  const peers = new MemoryPeers().of('dc1');
  const replicator = createReplicator({ datacenter: 'dc1', store, peers, mayJoin: () => false });
  return { store, replicator };
}

test('bootstrap makes the datacenter the primary', async () => {
  const { replicator } = start();
  await using _ = replicator;
  await expect(replicator.set('k', 'v')).rejects.toMatchObject({ code: 'REFUSED' });
  await replicator.bootstrap();
  expect(replicator.status().primary).toBe('dc1');
});

test('set stores a string as UTF-8 and bytes as they are, and refuses other values', async () => {
  const { store, replicator } = start();
  await using _ = replicator;
  await replicator.bootstrap();
  const version = await replicator.set('k', 'é');
  const value = Uint8Array.of(0xc3, 0xa9);
  expect(store.get('k')).toMatchObject({ kind: itemKinds.kv, version, value });
  await replicator.set('k', Uint8Array.of(0xff));
  expect(store.get('k')?.value).toEqual(Uint8Array.of(0xff));
  await expect(replicator.set('k', 1 as never)).rejects.toMatchObject({ code: 'INVALID_CONFIG' });
});

test('a set with the id of an earlier one changes nothing', async () => {
  const { store, replicator } = start();
  await using _ = replicator;
  await replicator.bootstrap();
  const version = await replicator.set('k', 'first', { id: 'w' });
  expect(await replicator.set('k', 'second', { id: 'w' })).toEqual(version);
  expect(new TextDecoder().decode(store.get('k')?.value)).toBe('first');
});
