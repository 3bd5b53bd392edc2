import { expect, test } from 'vitest';
import { nextToken, tokenAtTermStart } from './tokens.js';

const WALL_MS = Date.UTC(2026, 0, 1);

test('a token is the next number, or the first of its term', () => {
  expect(nextToken({ token: 30_000_000 }, 3)).toBe(30_000_001);
  expect(nextToken({ token: 30_000_005 }, 4)).toBe(40_000_000);
});

test('a term begins at the wall clock, or skips its terms if the clocks are behind', () => {
  const last = { token: WALL_MS * 1_000, wallTerm: 3 };
  expect(tokenAtTermStart(last, 5, WALL_MS + 1)).toBe(last.token + 1_000);
  expect(tokenAtTermStart(last, 5, WALL_MS)).toBe(last.token + 20_000_000);
  expect(tokenAtTermStart(last, 1_000_003, 0)).toBe(last.token + 1e13);
});

test('no clock makes a token unsafe', () => {
  expect(tokenAtTermStart({ token: 0, wallTerm: 0 }, 1, 8.64e15)).toBe(8e15);
});
