import { expect, test } from 'vitest';
import { FENCING_TOKEN_MIN, nextFencingToken } from './lock-items.js';

const NOW_MS = Date.UTC(2030, 0);

test('a fencing token exceeds the last one and every log index, whatever the clock says', () => {
  expect(nextFencingToken(0, 0)).toBe(FENCING_TOKEN_MIN);
  const last = nextFencingToken(0, NOW_MS);
  expect(nextFencingToken(last, NOW_MS - 86_400_000)).toBe(last + 1);
});

test('a fencing token rises with the clock after the last one was lost', () => {
  expect(nextFencingToken(0, NOW_MS + 1)).toBeGreaterThan(nextFencingToken(0, NOW_MS));
});

test('a clock that is far ahead leaves room for further safe integers', () => {
  expect(Number.isSafeInteger(nextFencingToken(0, Date.UTC(9999, 0)) + 1e15)).toBe(true);
});
