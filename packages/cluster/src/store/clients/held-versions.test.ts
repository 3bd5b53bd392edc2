import { World } from '@konsul/simulation';
import { expect, test } from 'vitest';
import { pureStore } from '../../../test/store/pure-store.js';
import { HeldVersions } from './held-versions.js';

function withVersions(bytesMax) {
  const world = new World({ seed: 1 });
  const store = pureStore();
  let onChange: (keys?: string[]) => void;
  store.onChange = (listener) => {
    onChange = listener;
  };
  const versions = new HeldVersions(store, world.clock, bytesMax);
  const set = (value) => {
    store.set('m1:ma', value);
    onChange(['m1:ma']);
    return versions.holdNewest();
  };
  const valueAt = (number) => versions.get(number)?.rows.get('m1:ma').value[0];
  return { world, set, valueAt, replace: () => onChange() };
}

test('the oldest versions go when the rows that only they keep pass the bound', () => {
  const { set, valueAt, replace } = withVersions(25_000);
  const numbers = [...'abcd'].map((letter) => set(letter.repeat(10_000)));
  expect(numbers.map(valueAt)).toEqual([undefined, 'b', 'c', 'd']);
  replace();
  expect(valueAt(numbers[3])).toBeUndefined();
});

test('a thousand versions are held, each for as long as it is read', () => {
  const { world, set, valueAt } = withVersions(1e9);
  const [first, second, third] = Array.from({ length: 1_001 }, () => set('a'));
  expect(valueAt(first)).toBeUndefined();
  for (const atMs of [4_000, 8_000, 12_000]) {
    world.run(atMs);
    expect(valueAt(second)).toBe('a');
  }
  expect(valueAt(third)).toBeUndefined();
});
