import { expect, test } from 'vitest';
import { ClusterError, failureOf } from '../../errors.js';
import { jobErrorOf } from './job-error.js';

const ofPostgres = Object.assign(new Error('duplicate key'), {
  code: '23505',
  detail: 'Key (email)=(ann@example.com) already exists.',
});
const refused = new AggregateError([new Error('refused ::1'), new Error('refused 127.0.0.1')]);
const circular = new Error('a', { cause: new Error('b') });
circular.cause.cause = circular;

test.each([
  [ofPostgres, 'duplicate key'],
  [new ClusterError('TIMEOUT', 'no answer'), 'no answer'],
  [refused, 'AggregateError: refused ::1; refused 127.0.0.1'],
  [new TypeError('fetch failed', { cause: new Error('reset') }), 'fetch failed: reset'],
  [new Error('it failed: reset', { cause: new Error('reset') }), 'it failed: reset'],
  [new Error('no', { cause: { password: 'secret' } }), 'no'],
  [circular, 'a: b'],
  [{ message: 'plain', detail: 'secret' }, 'plain'],
  [{ status: 502 }, expect.stringMatching(/^the handler threw .*status/)],
  [undefined, 'undefined'],
  [Object.create(null), 'the handler threw a value that is no error'],
])('a job keeps the message with its causes: case %#', (thrown, error) => {
  expect(jobErrorOf(thrown).error).toEqual(error);
});

test('a long message is cut, and leaves the calls in the stack', () => {
  const { error, stack } = jobErrorOf(new Error('e'.repeat(5_000)));
  expect(error).toHaveLength(1_000);
  expect(stack).toContain('job-error.test.ts');
  expect(stack.length).toBeLessThanOrEqual(1_000);
});

test("the caller of a method does not get the detail of another library's error", () => {
  expect(failureOf(ofPostgres)).toEqual({ code: '23505', message: 'duplicate key' });
});
