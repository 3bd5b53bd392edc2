import { warnOnce } from '@konsul/runtime/internal';
import { expect, test } from 'vitest';
import { checkWarnings, expectWarning } from './warnings.js';

test('a warning that no test expects is a failure', () => {
  expectWarning('one');
  warnOnce('one');
  warnOnce('another');
  expect(checkWarnings).toThrow('without expectWarning:\nanother');
});

test('an expected warning that does not come is a failure', () => {
  expectWarning(/never/);
  expect(checkWarnings).toThrow('missing:\n/never/');
});

test.each([1, 2])('test %i gets a warning that the process would give only once', () => {
  expectWarning('once');
  warnOnce('once');
});
