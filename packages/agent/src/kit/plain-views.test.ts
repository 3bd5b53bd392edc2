import { expect, expectTypeOf, test } from 'vitest';
import { filledView, type PlainIn, plainView, storedPart } from './plain-views.js';

const fields = {
  waitMs: ['duration', 'A wait.'],
  tags: ['texts', 'Tags.'],
  path: ['text', 'A path.', { isLeftOutEmpty: true }],
} as const;

test('a view of several objects has all fields, each with the name of its object', () => {
  const object = { waitMs: 1500, tags: [], path: '' };
  expect(plainView(fields, object)).toEqual({ Wait: '1.5s', Tags: null });
  expect(plainView(fields, object, 'Service')).toEqual({
    ServiceWait: '1.5s',
    ServiceTags: null,
    ServicePath: '',
  });
});

test('a view of filled fields leaves out all others', () => {
  expect(filledView(fields, { waitMs: 0, tags: ['a'], path: '' })).toEqual({ Tags: ['a'] });
});

test('a stored field with a value of another type counts as missing', () => {
  const stored = { Wait: null, Tags: { a: 'b' }, Path: '/run', Other: 1 };
  expect(storedPart(fields, stored)).toEqual({ waitMs: 0, tags: [], path: '/run' });
});

test('the compiler knows the names that a view has at run time', () => {
  const table = {
    tcpUseTls: ['flag', 'Acronyms.'],
    ttlMs: ['duration', 'A duration.'],
    h2ping: ['text', 'A given name.', { json: 'H2PING' }],
  } as const;
  const view = plainView(table, { tcpUseTls: true, ttlMs: 1000, h2ping: 'a' });
  const expected: typeof view = { TCPUseTLS: true, TTL: '1s', H2PING: 'a' };
  expect(view).toEqual(expected);
  expectTypeOf(view).toExtend<PlainIn<Partial<typeof view>, typeof table>>();
  expectTypeOf(view).not.toExtend<PlainIn<Omit<typeof view, 'TTL'>, typeof table>>();
});
