import { expect, test } from 'vitest';
import { mayRequest, type Permission, type RequestHead } from './http-permissions.js';

type Rule = NonNullable<Permission['HTTP']>;

function allows(HTTP: Rule, request: Partial<RequestHead>): boolean {
  const rules = { permissions: [{ Action: 'allow', HTTP }], isAllowedByDefault: false };
  return mayRequest(rules, { method: 'GET', target: '/', headers: {}, ...request });
}

test.each<[Rule, string, string]>([
  [{ PathExact: '/a' }, '/a?b=/c', '/a/'],
  [{ PathPrefix: '/v1/' }, '/v1/a%20b', '/v1'],
  [{ PathRegex: '/user/\\d+' }, '/user/12', '/user/12/keys'],
  [{ PathRegex: '(?i)/a\\-b|/c' }, '/A-B', '/a-b/c'],
  [{ PathRegex: '/[[:alpha:]]+' }, '/ab', '/a]'],
  [{ PathRegex: '(?i)/[^a]' }, '/b', '/a'],
  [{ PathRegex: '/\\Qa.b' }, '/a.b', '/a-b'],
  [{ PathExact: '/my%20file' }, '/my%20file', '/my%20files'],
  [{ PathExact: '/café' }, '/caf%c3%a9', '/cafe'],
  [{ PathPrefix: '/group%2Fproject' }, '/group%2fproject', '/group/project'],
])('%j matches %s and not %s', (rule, matching, other) => {
  expect([matching, other].map((target) => allows(rule, { target }))).toEqual([true, false]);
});

test('all conditions of a permission must hold', () => {
  const rule = { Methods: ['get', 'HEAD'], Header: [{ Name: 'X-Team', Exact: 'a' }] };
  expect(allows(rule, { headers: { 'x-team': ['a'] } })).toBe(true);
  expect(allows(rule, { headers: { 'x-team': ['a'] }, method: 'PUT' })).toBe(false);
  expect(allows(rule, { headers: { 'x-team': ['a', 'b'] } })).toBe(false);
  expect(allows(rule, {})).toBe(false);
  const ofHost = { Header: [{ Name: ':authority', Exact: 'db' }] };
  expect(allows(ofHost, { headers: { host: ['db'] } })).toBe(true);
});

test.each([
  [{ Present: true }, 'x', undefined],
  [{ Present: true, Invert: true }, undefined, 'x'],
  [{ Exact: 'a', Invert: true }, 'b', undefined],
  [{ Prefix: 'Bearer ', IgnoreCase: true }, 'bearer x', 'Basic x'],
  [{ Suffix: '.org' }, 'a.org', 'a.ORG'],
  [{ Contains: 'b' }, 'abc', 'ac'],
  [{ Regex: 'v[12]' }, 'v1', 'v12'],
])('the header rule %j matches %j and not %j', (rule, matching, other) => {
  const withValue = (value: string | undefined): boolean =>
    allows({ Header: [{ Name: 'H', ...rule }] }, { headers: value ? { h: [value] } : {} });
  expect([matching, other].map(withValue)).toEqual([true, false]);
});

test.each([
  '/admin',
  '/%61dmin',
  '//admin',
  '/;x/admin',
  '/%2fadmin',
  '/\\admin',
  '/a/../admin',
  '/a/%2E%2e/admin',
  '/a/..;/admin',
  'http://db/admin',
])('%s does not get past a permission that denies /admin', (target) => {
  const permissions = [{ Action: 'deny', HTTP: { PathPrefix: '/admin' } }];
  const may = (path: string): boolean =>
    mayRequest(
      { permissions, isAllowedByDefault: true },
      { method: 'GET', target: path, headers: {} },
    );
  expect([may(target), may('/group%2Fproject')]).toEqual([false, true]);
});

test('a permission that cannot be applied allows nothing', () => {
  expect(() => allows({ PathRegex: '/(?=a)a' }, { target: '/a' })).toThrow(SyntaxError);
  expect(() => allows({ PathRegex: '/a)|(/b' }, { target: '/a' })).toThrow(SyntaxError);
  const permissions = [{ Action: 'allow', JWT: { Providers: [{ Name: 'okta' }] } }];
  const request = { method: 'GET', target: '/', headers: {} };
  expect(mayRequest({ permissions, isAllowedByDefault: true }, request)).toBe(false);
});

const ofPath = (rule: object): Rule => ({ Header: [{ Name: ':path', ...rule }] });

test.each<[Rule, string]>([
  [ofPath({ Prefix: '/admin' }), '/%61dmin'],
  [ofPath({ Exact: '/admin?a=1' }), '//admin?%61=1'],
  [ofPath({ Regex: '/admin.*' }), '/;x/admin%0A'],
  [ofPath({ Suffix: '/my%20admin' }), '/my%20%61dmin'],
  [ofPath({ Contains: '%2f' }), '/a%2Fb'],
  [{ PathPrefix: '/my%20admin' }, '/my%20%61dmin'],
  [{ PathExact: '/caf%c3%a9' }, '/caf%C3%A9'],
  [{ PathExact: '/café' }, '//caf%c3%A9'],
  [{ PathExact: '/café' }, '/caf\xc3\xa9'],
  [{ PathPrefix: '/a;debug' }, '/%61;debug'],
  [{ PathRegex: '/my%20admin.*' }, '//my%20%61dmin'],
  [{ PathRegex: '/a%2Bb' }, '/a+b'],
  [{ PathRegex: '/caf%c3%a9|/thé' }, '/caf%C3%A9'],
  [{ PathRegex: '/caf%c3%a9|/thé' }, '/th%c3%a9'],
  [{ PathRegex: '\\Q/my%20admin\\E.*' }, '/my%20%61dmin'],
  [{ PathRegex: '.*%2[EF].*|.*%5c.*' }, '/a%2fb'],
])('a denial of %j stops %s, and lets other paths pass', (HTTP, target) => {
  const rules = { permissions: [{ Action: 'deny', HTTP }], isAllowedByDefault: true };
  const may = (path: string): boolean =>
    mayRequest(rules, { method: 'GET', target: path, headers: {} });
  expect([may(target), may('/a/b.txt')]).toEqual([false, true]);
});

test('a pattern with nested repetitions decides about a long text', () => {
  const [pattern, text] = ['/v1/([a-z0-9]+/?)+', `/v1/${'a'.repeat(5000)}`];
  expect(allows({ PathRegex: pattern }, { target: text })).toBe(true);
  expect(allows({ PathRegex: pattern }, { target: `${text}!` })).toBe(false);
  const headers = { h: [`${text}!`] };
  expect(allows({ Header: [{ Name: 'h', Regex: pattern }] }, { headers })).toBe(false);
});
