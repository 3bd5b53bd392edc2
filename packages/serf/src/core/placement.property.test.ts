import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { drawOf, hashKey, seedsOf } from './key-hash.js';
import { costOf, type Named, Placement, type Weighted } from './placement.js';
import { movedKeys } from './placement-change.js';

const KEYS = Array.from({ length: 60 }, (_, at) => `key-${at}`);
const name = fc.nat(25).map((at) => `web-${at}`);
const weight = fc.constantFrom(0, 1, 1, 1, 2, 0.25, 1000);
const changes = fc.array(fc.record({ member: fc.record({ name }), weight }), { maxLength: 40 });
const replicas = fc.integer({ min: 1, max: 4 });

const placementOf = (list: readonly Weighted<Named>[]) => new Placement().with(list);
const ownersOf = (placement: Placement<Named>, key: string, count: number): string[] =>
  placement.owners(key, count).map((owner) => owner.name);

/** The specification: sort all members by their cost. */
function sortedOwners(list: readonly Weighted<Named>[], key: string): string[] {
  return [...new Map(list.map(({ member, weight }) => [member.name, weight]))]
    .filter(([, weight]) => weight > 0)
    .map(([name, weight]) => {
      const { mask, factor } = seedsOf(name);
      return { name, cost: costOf(drawOf(hashKey(key), mask, factor), weight) };
    })
    .sort((a, b) => a.cost - b.cost || (a.name < b.name ? -1 : 1))
    .map(({ name }) => name);
}

/** The largest relative difference between a member's keys and its share by weight. */
function imbalance(list: readonly Weighted<Named>[], prefix: string, keyCount: number): number {
  const placement = placementOf(list);
  const counts = new Map<Named | undefined, number>();
  for (let at = 0; at < keyCount; at += 1) {
    const owner = placement.owner(prefix + at);
    counts.set(owner, (counts.get(owner) ?? 0) + 1);
  }
  const perWeight = keyCount / list.reduce((sum, { weight }) => sum + weight, 0);
  return Math.max(
    ...list.map(({ member, weight }) =>
      Math.abs((counts.get(member) ?? 0) / perWeight / weight - 1),
    ),
  );
}

test('the owners depend on the members alone, whatever the order of the changes', async () => {
  await fc.assert(
    fc.property(changes, replicas, (list, count) => {
      const oneByOne = list.reduce((placement, one) => placement.with([one]), placementOf([]));
      const last = [...new Map(list.map((one) => [one.member.name, one])).values()];
      const expected = KEYS.map((key) => sortedOwners(list, key).slice(0, count));
      for (const placement of [oneByOne, placementOf(list), placementOf(last.reverse())]) {
        expect(KEYS.map((key) => ownersOf(placement, key, count))).toEqual(expected);
      }
    }),
  );
});

test('a join moves keys only to the newcomer, and its leave moves them back', async () => {
  await fc.assert(
    fc.property(changes, weight, replicas, (list, weight, count) => {
      const before = placementOf(list);
      const member = { name: 'newcomer' };
      const after = before.with([{ member, weight }]);
      const again = after.with([{ member, weight: 0 }]);
      for (const key of KEYS) {
        const owners = ownersOf(before, key, count);
        const others = ownersOf(after, key, count).filter((owner) => owner !== member.name);
        expect(others.join()).toBe(owners.slice(0, others.length).join());
        expect(ownersOf(again, key, count).join()).toBe(owners.join());
      }
    }),
  );
});

test('the lost and gained keys are those of a full comparison', async () => {
  await fc.assert(
    fc.property(changes, changes, replicas, (first, second, count) => {
      const few = second.slice(0, 3);
      const before = placementOf(first);
      const after = before.with(few);
      const change = { before, after, changed: few.map(({ member }) => member), replicas: count };
      for (const { name } of [...after.members().slice(0, 3), ...change.changed]) {
        const [had = [], has = []] = [before, after].map((placement) =>
          KEYS.filter((key) => ownersOf(placement, key, count).includes(name)),
        );
        const moved = (way: 'lost' | 'gained') => movedKeys(change, { name, keys: KEYS, way });
        expect(moved('lost')).toEqual(had.filter((key) => !has.includes(key)));
        expect(moved('gained')).toEqual(has.filter((key) => !had.includes(key)));
      }
    }),
  );
});

// With 4,000 keys for a member, chance explains 1.5 %; 10 % is more than six times as much.
test('the load of ten members with any names is within 10 % of even', async () => {
  const numbered = fc
    .tuple(fc.string(), fc.nat(), fc.string())
    .map(([head, first, tail]) =>
      Array.from({ length: 10 }, (_, at) => head + (first + at) + tail),
    );
  const any = fc.uniqueArray(fc.string({ unit: 'grapheme' }), { minLength: 10, maxLength: 10 });
  await fc.assert(
    fc.property(fc.oneof(numbered, any), fc.string(), (names, prefix) => {
      const list = names.map((name) => ({ member: { name }, weight: 1 }));
      expect(imbalance(list, prefix, 40_000)).toBeLessThan(0.1);
    }),
    { numRuns: 30 },
  );
});

test('the load follows the weights', async () => {
  const weights = fc.array(fc.constantFrom(0.5, 1, 1.5, 2), { minLength: 2, maxLength: 4 });
  await fc.assert(
    fc.property(weights, fc.string(), (all, head) => {
      const list = all.map((weight, at) => ({ member: { name: head + at }, weight }));
      expect(imbalance(list, 'user:', 60_000)).toBeLessThan(0.1);
    }),
    { numRuns: 10 },
  );
});

test('a text and its bytes in UTF-8 are the same key, even with lone surrogates', async () => {
  const unit = fc.oneof(fc.nat(0xff), fc.nat(0xffff), fc.integer({ min: 0xd800, max: 0xdfff }));
  await fc.assert(
    fc.property(fc.array(unit), (units) => {
      const text = String.fromCharCode(...units);
      expect(hashKey(text)).toBe(hashKey(new TextEncoder().encode(text)));
    }),
  );
});
