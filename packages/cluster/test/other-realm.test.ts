import { runInNewContext } from 'node:vm';
import { expect, test } from 'vitest';
import { failureOf } from '../src/errors.js';
import { decodeState, encodeState } from '../src/wire/state-json.js';

// Under Jest, everything that Node's own modules make comes from another realm.

test('an error of another realm keeps its code, by which a taken port is passed over', () => {
  const error = runInNewContext("Object.assign(new Error('taken'), { code: 'EADDRINUSE' })");
  expect(failureOf(error)).toEqual({ code: 'EADDRINUSE', message: 'taken' });
});

test('a snapshot keeps the collections of another realm', () => {
  const state = runInNewContext('[new Map([[1, 2]]), new Set([3]), new Date(4), Uint8Array.of(5)]');
  const expected = [new Map([[1, 2]]), new Set([3]), new Date(4), Uint8Array.of(5)];
  expect(decodeState(encodeState(state, '$mark'))).toEqual(expected);
});
