import { expect, test } from 'vitest';
import { mergeDrafts } from './merge-drafts';

test('a text field follows the other editor unless the user has changed it', () => {
  expect(
    mergeDrafts(
      { a: 'old', b: 'old', c: 'old' },
      { a: 'old', b: 'own', c: '' },
      { a: 'other', b: 'other', c: 'old' },
    ),
  ).toEqual({ a: 'other', b: 'own', c: '' });
});

test('a list keeps the additions and the removals of both editors, each once', () => {
  const listOf = (letters: string) => ({ list: [...letters].map((name) => ({ name })) });
  expect(mergeDrafts(listOf('abc'), listOf('abxz'), listOf('acyz'))).toEqual(listOf('axzy'));
});
