import { expect, test } from 'vitest';
import { itemKinds } from '../../src/core/item.js';
import { createReplicator, MemoryPeers, MemoryStore } from '../../src/index.js';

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

test('set names its own argument when that is wrong, and quotes no value', async () => {
  const { replicator } = start();
  await using _ = replicator;
  await replicator.bootstrap();
  await expect(replicator.set('k', { secret: 1 } as never)).rejects.toThrow(
    /\] value must be a string or a Uint8Array; it is of type object$/,
  );
  await expect(replicator.set(1 as never, 'v')).rejects.toThrow(/\] key must be a string$/);
});

test('set and bootstrap reject after a stop, and a second bootstrap is refused', async () => {
  const { replicator } = start();
  await replicator.bootstrap();
  await expect(replicator.bootstrap()).rejects.toMatchObject({ refusal: 'already-federated' });
  replicator.stop();
  await expect(replicator.set('k', 'v')).rejects.toMatchObject({ code: 'STOPPED' });
  await expect(replicator.bootstrap()).rejects.toMatchObject({ code: 'STOPPED' });
});

test('a set with the id of an earlier one changes nothing', async () => {
  const { store, replicator } = start();
  await using _ = replicator;
  await replicator.bootstrap();
  const version = await replicator.set('k', 'first', { id: 'w' });
  expect(await replicator.set('k', 'second', { id: 'w' })).toEqual(version);
  expect(new TextDecoder().decode(store.get('k')?.value)).toBe('first');
});
