import { expect, test } from 'vitest';
import { HeldLists, type HeldPart } from './held-lists.js';

const partsOf = (ids: string): HeldPart[] =>
  [...ids].map((id) => ({ id, hash: id, items: [id], weight: 10_000, length: 1 }));

test('a part counts once, and stays as long as a list has it', () => {
  const held = new HeldLists(35_000);
  const [first] = held.keep('one', partsOf('ab'));
  expect(held.keep('other', partsOf('ab'))[0]).toBe(first);
  held.keep('one', partsOf('ac'));
  expect(held.part('b')).toBeDefined();
  held.keep('other', partsOf('ac'));
  expect(held.part('b')).toBeUndefined();
  for (const key of ['one', 'other']) held.drop(key);
  expect(held.bytes).toBe(0);
});

test('the list that was read longest ago makes room', () => {
  const held = new HeldLists(35_000);
  for (const ids of ['a', 'b', 'a', 'cd']) held.keep(ids, partsOf(ids));
  expect(['a', 'b', 'cd'].map((key) => held.list(key).length)).toEqual([1, 0, 2]);
  expect(held.keep('huge', partsOf('wxyz'))).toHaveLength(4);
  expect(held.bytes).toBe(0);
});

test('a part that no list has stays until its last pin is gone', () => {
  const held = new HeldLists(35_000);
  const parts = partsOf('aa');
  for (const part of parts) held.pin(part);
  for (const part of parts) {
    expect(held.part('a')).toBe(parts[0]);
    held.unpin(part);
  }
  expect(held.part('a')).toBeUndefined();
});
