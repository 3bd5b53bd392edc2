import type { RoutePlan } from '@konsul/mesh/core';
import { expect, test } from 'vitest';
import { noEffectNotice } from '../../features/mesh/config-entries/effect.js';
import { envoyRouteOf, isSendable } from './route-messages.js';

const NONE = { add: {}, set: {}, remove: [] };

function routeWith(changes: object, methods: string[] = []) {
  const headers = { ...NONE, ...changes };
  const share = { share: 1, targets: [], requestHeaders: headers, responseHeaders: headers };
  const match = { path: { type: 'prefix', text: '/' }, methods, headers: [], queryParameters: [] };
  const route = { ...share, match, shares: [share] } as unknown as RoutePlan;
  return envoyRouteOf(route, () => 'api');
}

test.each([
  ['%ENVIRONMENT(CONSUL_HTTP_TOKEN)%', '%%ENVIRONMENT(CONSUL_HTTP_TOKEN)%%'],
  ['%%%ENVIRONMENT(A)%', '%%%%ENVIRONMENT(A)%%'],
  ['%PROTOCOL%ENVIRONMENT(A)%', '%PROTOCOL%ENVIRONMENT(A)%%'],
  ['%CEL(xds.node)%', '%%CEL(xds.node)%%'],
  ['100%', '100%%'],
  ['100%%', '100%%'],
  ['a%20b%20c', 'a%%20b%%20c'],
  ['%DOWNSTREAM_REMOTE_ADDRESS_WITHOUT_PORT%', '%DOWNSTREAM_REMOTE_ADDRESS_WITHOUT_PORT%'],
  ['%REQ(x-id)% %REQ(:path)%', '%REQ(x-id)% %REQ(:path)%'],
  ['t=%START_TIME(%s.%3f)%', 't=%START_TIME(%s.%3f)%'],
])('the value %s reaches Envoy as %s, in routes and in splits', (value, sent) => {
  const text = JSON.stringify(routeWith({ set: { a: value }, add: { b: value } }));
  expect(text.split(`"value":${JSON.stringify(sent)}`)).toHaveLength(9);
});

test('a change for which Envoy would refuse all routes is left out', () => {
  const set = {
    host: 'a',
    ':path': '/',
    '': 'a',
    a: 'b\r\nc: d',
    long: '%a'.repeat(6000),
    ok: '1',
  };
  expect(routeWith({ set, remove: ['host', ':method', 'gone'] })).toMatchObject({
    requestHeadersToAdd: [{ header: { key: 'ok' } }],
    requestHeadersToRemove: ['gone'],
  });
});

test('a method is no pattern', () => {
  expect(JSON.stringify(routeWith({}, ['GET', '(']))).toContain(JSON.stringify('GET|\\('));
});

test('the writer of an entry is told', () => {
  const notice = (changes: object) =>
    noEffectNotice({
      kind: 'service-router',
      name: 'api',
      content: { Routes: [{ Destination: { RequestHeaders: changes } }] },
    });
  expect(notice({ Set: { a: '%ENVIRONMENT(HOME)%' } })).toContain('are sent as text');
  expect(notice({ Remove: ['Host'] })).toContain('are left out');
  expect(notice({ Add: { a: '100% %PROTOCOL%' } })).toBe(notice({}));
});

test.each([
  ['/a/(', false],
  ['/(?!admin).*', false],
  ['*.png', false],
  [String.raw`(a)\1`, false],
  [String.raw`/a/\d+`, true],
  [String.raw`/\pL+`, true],
  ['(?U)/a+', true],
  ['/[a-z]{1,1000}/[a-z]{1,1000}', true],
  ['/a'.repeat(300), true],
  [`${'('.repeat(40)}a${')'.repeat(40)}`, true],
])('a route with the pattern %s is sent: %s', (text, isSent) => {
  const condition = { type: 'regex', text };
  const plain = { path: { type: 'prefix', text }, headers: [], queryParameters: [] };
  const parts = [{ path: condition }, { headers: [condition] }, { queryParameters: [condition] }];
  const routes = parts.map((part) => ({ match: { ...plain, ...part } }) as unknown as RoutePlan);
  expect(routes.map(isSendable)).toEqual([isSent, isSent, isSent]);
  const content = { Routes: [{ Match: { HTTP: { Header: [{ Name: 'a', Regex: text }] } } }] };
  const notice = noEffectNotice({ kind: 'service-router', name: 'api', content });
  expect(notice?.includes('not valid RE2')).toBe(!isSent);
});
