import { fc, test } from '@fast-check/vitest';
import { expect } from 'vitest';
import { buildRequest } from './build-request.js';
import { parseJson, stringifyJson } from './json.js';

test.prop([fc.string({ unit: 'grapheme' })])('any key arrives as it was given', (key) => {
  const { target } = buildRequest('GET /v1/kv/*key', { params: { key } });
  expect(target).not.toMatch(/[?# ]/);
  expect(decodeURIComponent(target)).toBe(`/v1/kv/${key}`);
});

test.each([
  ['a/b.c/.d/', 'a/b.c/.d/'],
  ['/a/b', '%2Fa%2Fb'],
  ['a//b', 'a%2F%2Fb'],
  ['a/../b', 'a%2F..%2Fb'],
  ['a/.', 'a%2F.'],
  ['..', '%2E%2E'],
])('the key %s is sent as %s, which nobody cleans', (key, sent) => {
  expect(buildRequest('GET /v1/kv/*key', { params: { key } }).target).toBe(`/v1/kv/${sent}`);
});

test('a segment cannot reach another route', () => {
  const target = (id: string): string =>
    buildRequest('DELETE /v1/query/:id', { params: { id } }).target;
  expect(target('a/execute?x')).toBe('/v1/query/a%2Fexecute%3Fx');
  expect(() => target('')).toThrow('/v1/query/:id needs a string for "id", got ""');
  expect(() => target('\ud800')).toThrow('not well-formed');
  expect(() => buildRequest('DELETE /v1/kv/*key', {})).toThrow('needs a string for "key"');
  expect(() => buildRequest('/v1/kv', {})).toThrow('a route is named like');
});

test('false and undefined are not sent, and lists are repeated', () => {
  const query = {
    recurse: false,
    dc: undefined,
    stale: true,
    tag: ['a', 'b&c'],
    cas: 0,
    failover: '',
  };
  const { target } = buildRequest('GET /v1/kv/*key?keys', { params: { key: '' }, query });
  expect(target).toBe('/v1/kv/?keys=&stale=true&tag=a&tag=b%26c&cas=0&failover=');
});

test.prop([fc.bigInt(0n, 2n ** 64n - 1n), fc.string()])(
  'flags keep all their digits',
  (Flags, Key) => {
    const text = stringifyJson([{ Key: `"Flags":${Flags}${Key}`, Flags }]);
    expect(text).toContain(`"Flags":${Flags}}`);
    const exact = Flags > Number.MAX_SAFE_INTEGER ? Flags : Number(Flags);
    expect(parseJson(text)).toEqual([{ Key: `"Flags":${Flags}${Key}`, Flags: exact }]);
  },
);
