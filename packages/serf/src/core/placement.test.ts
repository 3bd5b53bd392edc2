// The placement is a format: members of different releases must agree. Never change these values. A
// separate program in Python computed them from ADR 43, with the MurmurHash3 of the package mmh3.
import { expect, test, vi } from 'vitest';
import { drawOf, hashKey, seedsOf } from './key-hash.js';
import { Placement } from './placement.js';
import { movedKeys } from './placement-change.js';

const WEIGHTS = { a: 1, b: 1, c: 2, 'web-1': 0.5, köln: 3 };
const placement = new Placement().with(
  Object.entries(WEIGHTS).map(([name, weight]) => ({ member: { name }, weight })),
);

test.each([
  ['', 0x00000000, 0x42e05a79, 'c köln web-1 b a'],
  ['a', 0x3c2569b2, 0x86afe3fc, 'c köln b web-1 a'],
  ['user:42', 0xc7a6a375, 0xa1969141, 'a c köln b web-1'],
  ['user:43', 0xde29fa97, 0x72f0232d, 'a köln b web-1 c'],
  ['/orders/2026/12', 0x938a1991, 0xbebb020c, 'b köln c a web-1'],
  ['größe', 0xe3d3963f, 0x4ed7c24a, 'b web-1 köln c a'],
  ['鍵', 0xccceff4c, 0xfbb07d04, 'köln b c a web-1'],
  ['🔑 key', 0x9fdfe8c2, 0x9ecfff45, 'b köln c web-1 a'],
])('the key "%s" has its hash, its draw for web-1 and its owners', (key, hash, draw, owners) => {
  const { mask, factor } = seedsOf('web-1');
  expect(hashKey(key) >>> 0).toBe(hash);
  expect(drawOf(hash, mask, factor)).toBe(draw);
  expect(placement.owners(key, 5).map(({ name }) => name)).toEqual(owners.split(' '));
});

test('10,000 keys have their first owners', () => {
  const counts: Record<string, number> = {};
  for (let at = 0; at < 10_000; at += 1) {
    const name = placement.owner(`key-${at}`)?.name ?? '';
    counts[name] = (counts[name] ?? 0) + 1;
  }
  expect(counts).toEqual({ a: 1301, b: 1345, c: 2595, köln: 4074, 'web-1': 685 });
});

test('a join among 10,000 members reads few of them, and a holder checks few keys in full', () => {
  let readCount = 0;
  const weighted = (at: number) => ({
    weight: 1,
    member: {
      get name(): string {
        readCount += 1;
        return `web-${at}`;
      },
    },
  });
  const before = new Placement().with(Array.from({ length: 10_000 }, (_, at) => weighted(at)));
  const newcomer = weighted(10_000);
  readCount = 0;
  const after = before.with([newcomer]);
  expect(readCount).toBeLessThan(150);
  expect([before.size, after.size]).toEqual([10_000, 10_001]);

  // A low draw picks the member's likely keys, and spares most lookups.
  const { mask, factor } = seedsOf('web-7');
  const held = Array.from({ length: 100_000 }, (_, at) => `key-${at}`)
    .filter((key) => drawOf(hashKey(key), mask, factor) < 2 ** 32 / 10_000)
    .filter((key) => before.owner(key)?.name === 'web-7');
  const lookups = vi.spyOn(before, 'owners');
  const change = { before, after, changed: [newcomer.member], replicas: 1 };
  expect(held.length).toBeGreaterThan(0);
  expect(movedKeys(change, { name: 'web-7', keys: held, way: 'lost' })).toEqual([]);
  expect(lookups).not.toHaveBeenCalled();
});
