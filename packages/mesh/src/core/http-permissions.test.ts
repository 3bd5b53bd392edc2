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
  expect(() => allows({ PathRegex: '/[[:alpha:]]+' }, { target: '/a]' })).toThrow(SyntaxError);
  const permissions = [{ Action: 'allow', JWT: { Providers: [{ Name: 'okta' }] } }];
  const request = { method: 'GET', target: '/', headers: {} };
  expect(mayRequest({ permissions, isAllowedByDefault: true }, request)).toBe(false);
});
