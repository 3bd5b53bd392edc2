import { silentLogger } from '@konsul/runtime';
import { expect, test, vi } from 'vitest';
import { createHashRing, createSerf, type HashRing, type SerfOptions } from '../src/index.js';
import { SerfCluster } from './support/serf-cluster.js';

const KEYS = Array.from({ length: 300 }, (_, at) => `user:${at}`);
const ownersOf = (ring: HashRing): string[] =>
  KEYS.map((key) => String(ring.owners(key).map(({ name }) => name)));
const namesOf = (ring: HashRing): string[] => ring.members().map(({ name }) => name);

test.each<[string, Partial<SerfOptions>]>([
  ['single', {}],
  ['coalesced', { tuning: { memberCoalesceMs: 3_000, memberQuiescentMs: 1_000 } }],
])(
  'members agree and know their keys after joins, failures and leaves, with %s events',
  async (_, defaults) => {
    const cluster = new SerfCluster({ seed: 1, defaults });
    const holders = new Map<string, { ring: HashRing; held: Set<string> }>();
    const add = async (name: string): Promise<void> => {
      const { serf } = await cluster.add(name);
      const ring = createHashRing(serf, { replicas: 2 });
      const held = new Set(KEYS.filter((key) => ring.isOwner(key)));
      ring.on('owners-changed', ({ lost, gained }) => {
        for (const key of lost(held)) held.delete(key);
        for (const key of gained(KEYS)) held.add(key);
      });
      holders.set(name, { ring, held });
      if (name !== 'a') await cluster.settle(cluster.join(name, 'a'));
    };
    const expectAgreement = async (names: string[]): Promise<void> => {
      await cluster.until(() => cluster.isWhole(), 60_000);
      await cluster.run(4_000);
      const late = createHashRing(cluster.serf('a'), { replicas: 2 });
      expect(namesOf(late)).toEqual(names);
      for (const name of names) {
        const { ring, held } = holders.get(name) ?? expect.unreachable();
        expect(ownersOf(ring)).toEqual(ownersOf(late));
        expect(held).toEqual(new Set(KEYS.filter((key) => ring.isOwner(key))));
      }
      for (const key of KEYS) {
        expect(names.filter((name) => holders.get(name)?.held.has(key))).toHaveLength(2);
      }
    };
    for (const name of ['a', 'b', 'c', 'd', 'e']) await add(name);
    await expectAgreement(['a', 'b', 'c', 'd', 'e']);
    await cluster.settle(cluster.serf('b').setTags({ weight: '3' }));
    cluster.node('c').kill();
    await cluster.settle(cluster.serf('d').leave());
    expect(holders.get('d')?.held.size, 'a member that leaves loses its keys').toBe(0);
    cluster.node('d').kill();
    await add('f');
    await expectAgreement(['a', 'b', 'e', 'f']);
  },
);

test('each side of a partition names its own owners, until it heals', async () => {
  const cluster = new SerfCluster({ seed: 2 });
  await cluster.grow(2);
  const left = createHashRing(cluster.serf('n0'));
  const right = createHashRing(cluster.serf('n1'));
  cluster.network.partition([[cluster.node('n0').host], [cluster.node('n1').host]]);
  await cluster.until(() => left.members().length + right.members().length === 2, 60_000);
  expect(KEYS.every((key) => left.isOwner(key) && right.isOwner(key))).toBe(true);
  cluster.network.heal();
  await cluster.until(() => cluster.isWhole(), 300_000);
  expect(ownersOf(left)).toEqual(ownersOf(right));
});

test('a member that returns with another weight within one coalesced burst gets that weight', async () => {
  const cluster = new SerfCluster({ seed: 3 });
  const tuning = { memberCoalesceMs: 30_000, memberQuiescentMs: 30_000 };
  const ring = createHashRing((await cluster.add('a', { tuning })).serf);
  const { host } = await cluster.add('b');
  await cluster.settle(cluster.join('b', 'a'));
  await cluster.run(31_000);
  expect(namesOf(ring)).toEqual(['a', 'b']);
  await cluster.settle(cluster.serf('b').leave());
  cluster.node('b').kill();
  await cluster.add('b', { host, tags: { weight: '0' } });
  await cluster.settle(cluster.join('b', 'a'));
  await cluster.run(31_000);
  expect(cluster.statusOf('a', 'b')).toBe('alive');
  expect(namesOf(ring)).toEqual(['a']);
});

test('tags select and weigh members, and only a move is an event', async () => {
  const cluster = new SerfCluster({ seed: 4 });
  const { serf } = await cluster.add('a');
  const warn = vi.fn();
  const options = {
    tags: { role: 'cache' },
    weightTag: 'cores',
    logger: { ...silentLogger, warn },
  };
  const ring = createHashRing(serf, options);
  const weights: number[] = [];
  ring.on('owners-changed', ({ after }) => weights.push(after.weightOf('a')));
  expect([ring.owner('k'), ring.owners('k'), ring.isOwner('k')]).toEqual([undefined, [], false]);
  for (const cores of [' 2.5\n', '2.50', '', '0', '-3', '.5']) {
    await cluster.settle(serf.setTags({ role: 'cache', cores }));
    if (cores === '2.50') expect(ring.owner('k')?.tags).toEqual({ role: 'cache', cores });
  }
  await cluster.settle(serf.setTags({ role: 'cache-2' }));
  expect(weights).toEqual([2.5, 1, 0, 1, 0.5, 0]);
  expect(warn).toHaveBeenCalledExactlyOnceWith(expect.any(String), {
    member: 'a',
    tag: 'cores',
    value: '-3',
  });
  await ring[Symbol.asyncDispose]();
  await cluster.settle(serf.setTags({ role: 'cache' }));
  expect(ring.members()).toEqual([]);
});

test('wrong options and keys are refused', () => {
  const serf = createSerf({ name: 'a', wire: { label: '' } });
  expect(() => createHashRing(serf, { replicas: 0 })).toThrow(
    'replicas must be an integer of 1 to',
  );
  expect(() => createHashRing(serf, { tag: {} } as never)).toThrow('did you mean tags?');
  expect(() => createHashRing({ serf } as never)).toThrow('the first argument, a Serf, must have');
  expect(() => createHashRing(serf).owner(42 as never)).toThrow(
    'key must be a string or a Uint8Array',
  );
});
