import type { RoutePlan } from '@konsul/mesh/core/internal';
import { expect, test } from 'vitest';
import { noEffectNotice } from '../../features/mesh/config-entries/effect.js';
import { envoyRouteOf } from './route-messages.js';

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

test('Envoy gets at most 1,000 new headers, and the writer is told', () => {
  const set = Object.fromEntries(Array.from({ length: 1001 }, (_, at) => [`h${at}`, 'a']));
  expect(routeWith({ set }).requestHeadersToAdd).toHaveLength(1000);
  const content = { Splits: [{ RequestHeaders: { Set: set } }] };
  expect(noEffectNotice({ kind: 'service-splitter', name: 'api', content })).toContain(
    'first 1000',
  );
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
  expect(notice({ Set: { a: '%ENVIRONMENT(HOME)%' } })).toContain('are sent literally');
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
  [String.raw`\p{Nope}`, false],
  [String.raw`\pL(`, false],
  [`${'/a'.repeat(300)}(`, false],
  [String.raw`\pL{1000}`, false],
])('a route with the pattern %s is sent: %s', (text, isSent) => {
  const conditions = [{ Name: 'a', Regex: text }];
  for (const HTTP of [{ PathRegex: text }, { Header: conditions }, { QueryParam: conditions }]) {
    const content = { Routes: [{ Match: { HTTP } }] };
    const notice = noEffectNotice({ kind: 'service-router', name: 'api', content });
    expect(notice?.includes('is left out: a regular expression is not valid RE2')).toBe(!isSent);
  }
});
