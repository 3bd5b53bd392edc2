import { expect, test } from 'vitest';
import { errorCodesOf } from './error-codes.js';

const errorWith = (fields: object, cause?: unknown): Error =>
  Object.assign(new Error('ENOTFOUND', { cause }), fields);

test('the codes of all causes are listed once, and no text is', () => {
  const inner = errorWith({ code: 'EPIPE', faultCode: 'CLOSED' }, 'a text');
  const middle = errorWith({ code: 20 }, errorWith({ code: 'FAILED' }, inner));
  const outer = errorWith({ code: 'FAILED', refusalCode: 'BUSY' }, middle);
  expect(errorCodesOf(outer)).toEqual(['FAILED', 'BUSY', 'EPIPE', 'CLOSED']);
  expect(errorCodesOf('EPIPE')).toEqual([]);
});

test('an error may be its own cause', () => {
  const error = errorWith({ code: 'LOOP' });
  error.cause = error;
  expect(errorCodesOf(error)).toEqual(['LOOP']);
});
