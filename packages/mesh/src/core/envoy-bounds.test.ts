import { expect, test } from 'vitest';
import { callerGroupsOf } from './caller-groups.js';
import { envoyWarningsOf } from './entry-warnings.js';
import { boundedBalancingOf, boundedRoutesOf } from './envoy-bounds.js';
import type { Permission } from './http-permissions.js';
import { closedAccess } from './plan-access.js';
import { requestConditionsOf } from './request-condition.js';

const ignore = (): void => {};
const ring = (RingHashConfig: object) => ({ Policy: 'ring_hash', RingHashConfig });
const choices = (ChoiceCount: number) => ({
  Policy: 'least_request',
  LeastRequestConfig: { ChoiceCount },
});

test.each([
  [choices(1), { choiceCount: 2 }, 1],
  [choices(3), { choiceCount: 3 }, 0],
  [choices(4e9), { choiceCount: 100 }, 1],
  [ring({}), { ringSizeMin: 1024, ringSizeMax: 16_384 }, 0],
  [ring({ MaximumRingSize: 10 }), { ringSizeMin: 10, ringSizeMax: 10 }, 0],
  [ring({ MinimumRingSize: 9, MaximumRingSize: 8 }), { ringSizeMin: 8, ringSizeMax: 8 }, 1],
  [ring({ MinimumRingSize: 8e6, MaximumRingSize: 8e6 }), { ringSizeMin: 16_384 }, 2],
  [{ Policy: 'maglev', HashPolicies: [{ Field: 'header' }] }, { hashKeys: [] }, 1],
])('the load balancer %j becomes %j, with %i warnings', (LoadBalancer, plan, count) => {
  expect(boundedBalancingOf(LoadBalancer, ignore)).toMatchObject(plan);
  expect(envoyWarningsOf('service-resolver', { LoadBalancer })).toHaveLength(count);
});

test.each([
  { Header: [{ Exact: 'a' }] },
  { Header: [{ Name: 'a\nb' }] },
  { Header: [{ Name: 'a', Prefix: [] }] },
  { QueryParam: [{ Name: 'é'.repeat(513) }] },
  { PathRegex: String.raw`\p{Nope}` },
])('a route with a condition that Envoy refuses is left out as a whole: %#', (HTTP) => {
  const Routes = [{ Match: { HTTP } }, { Match: { HTTP: { PathExact: '/b' } } }];
  expect(boundedRoutesOf(Routes, ignore).map(([stored]) => stored)).toEqual([Routes[1]]);
  expect(envoyWarningsOf('service-router', { Routes })).toEqual([
    expect.stringContaining('Routes[0] is left out'),
  ]);
});

test('the patterns of a router share one bound', () => {
  const route = { Match: { HTTP: { PathRegex: String.raw`\pL{300}` } } };
  expect(boundedRoutesOf(Array(100).fill(route), ignore)).toHaveLength(4);
});

test('a condition in an unusual form still narrows its route, and a rewrite gets no line end', () => {
  const Match = [{ HTTP: { Methods: 'get', Header: { Name: 'a' }, PathPrefix: 5 } }];
  const [route] = boundedRoutesOf([{ Match, Destination: { PrefixRewrite: '/a\n' } }], ignore);
  expect(route?.[1]).toMatchObject({
    match: { methods: ['GET'], headers: [{ name: 'a' }], path: { text: '5' } },
    prefixRewrite: '/a%0A',
  });
});

test.each<object>([
  { Header: [{ Exact: 'a' }] },
  { Header: [{ Name: 'a', Exact: 5 }] },
  { Methods: 'GET' },
  { Methods: '' },
  { PathRegex: '{2}' },
])('the permission %j denies all that earlier ones do not allow', (HTTP) => {
  const first: Permission = { Action: 'allow', HTTP: { PathPrefix: '/a' } };
  const onlyFirst = requestConditionsOf({ permissions: [first], isAllowedByDefault: false });
  for (const Action of ['allow', 'deny']) {
    const permissions = [first, { Action, HTTP }, { Action: 'allow' }];
    expect(requestConditionsOf({ permissions, isAllowedByDefault: true })).toEqual(onlyFirst);
    const content = { Sources: [{ Permissions: permissions }] };
    expect(envoyWarningsOf('service-intentions', content)).toEqual([
      expect.stringContaining('Sources[0].Permissions[1]'),
    ]);
  }
});

test.each<[unknown]>([[''], [false], [true], [0], [5], ['\ud800'], [[]], [[null]], [[['a']]]])(
  'a write that has %j in any field gets its warnings, and no error',
  (value) => {
    const each = (names: string): object[] =>
      names.split(' ').map((name) => ({ Name: 'a', [name]: value }));
    const conditions = each('Name Exact Prefix Suffix Contains Regex Present Invert');
    const rules = [
      ...each('PathExact PathPrefix PathRegex Methods'),
      ...conditions.map((one) => ({ Header: [one], QueryParam: [one] })),
    ].map((HTTP) => ({ HTTP }));
    const destinations = each(
      'PrefixRewrite RequestTimeout IdleTimeout NumRetries RetryOn RetryOnStatusCodes',
    );
    const content = {
      Sources: rules.map((rule) => ({ Permissions: [rule] })),
      Routes: [
        ...rules.map((Match) => ({ Match })),
        ...destinations.map((Destination) => ({ Destination })),
      ],
    };
    expect(() => envoyWarningsOf('service-router', content)).not.toThrow();
  },
);

test('a denied caller with a very long name stays denied, and others stay allowed', () => {
  const source = 'x'.repeat(20_000);
  const rules = [{ source, ignoresCase: false, decision: false }];
  const plan = { ...closedAccess(''), rules, regions: [], isAllowedByDefault: true };
  const [group] = callerGroupsOf(plan, 'd');
  const pattern = new RegExp(`^${group?.pattern.replaceAll('(?i:', '(?:')}$`);
  const isAllowed = (name: string): boolean =>
    pattern.test(`spiffe://d/ns/default/dc/dc1/svc/${name}`);
  expect([source, 'x', 'xxy', 'web'].map(isAllowed)).toEqual([false, true, true, true]);
});
