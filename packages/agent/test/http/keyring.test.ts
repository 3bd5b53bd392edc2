import { afterEach, beforeEach, expect, test } from 'vitest';
import type {
  KeyringRequest,
  KeyringResult,
} from '../../src/features/operations/keyring/endpoints.js';
import { HttpHarness, parse } from './http-harness.js';

let api: HttpHarness;
let asked: KeyringRequest[];
let answer: Partial<KeyringResult>;

beforeEach(async () => {
  api = await new HttpHarness().start();
  asked = [];
  answer = {};
  api.requester.served.set('Catalog.Datacenters', () => ['dc1']);
  api.requester.served.set('Keyring.Operate', (request: KeyringRequest) => {
    asked.push(request);
    const { isWan } = request;
    const keys = [
      { key: 'new=', memberCount: 3, primaryCount: 3 },
      { key: 'old=', memberCount: 2, primaryCount: 0 },
    ];
    const result = { datacenter: 'dc1', segment: '', memberCount: 3, messages: [], error: '' };
    return [{ ...result, failedServers: [], failedClients: [], isWan, keys, ...answer }];
  });
});

afterEach(() => api.stop());

/** Sends a body with its length, because Node omits the length for methods that seldom have a body. */
function withKey(method: string, query = ''): ReturnType<HttpHarness['send']> {
  const body = '{"Key":"new="}';
  const headers = { 'content-length': String(body.length) };
  return api.send(method, `/v1/operator/keyring${query}`, { body, headers });
}

test('the keys of each pool are listed, with those in use', async () => {
  const pool = {
    Datacenter: 'dc1',
    Segment: '',
    Keys: { 'new=': 3, 'old=': 2 },
    PrimaryKeys: { 'new=': 3 },
    NumNodes: 3,
  };
  expect(parse(await api.get('/v1/operator/keyring'))).toEqual([
    { ...pool, WAN: true },
    { ...pool, WAN: false },
  ]);
  expect(parse(await api.get('/v1/operator/keyring?local-only=true'))).toHaveLength(1);
});

test.each([
  ['POST', 'install'],
  ['PUT', 'use'],
  ['DELETE', 'remove'],
])('%s lets every pool %s a key', async (method, operation) => {
  expect(await withKey(method, '?relay-factor=2')).toMatchObject({ status: 200, body: '' });
  const request = { operation, key: 'new=', relayFactor: 2, isForced: false };
  // Compare as sets: the pools are asked at the same time, in any order.
  expect(new Set(asked)).toEqual(
    new Set([
      { ...request, isWan: true },
      { ...request, isWan: false },
    ]),
  );
});

test('members that failed are named for each pool', async () => {
  const text = 'Removing the primary key is not allowed';
  answer = { error: '1/3 nodes reported failure', messages: [{ member: 's1', text }] };
  const lines = (pool: string): string =>
    `\t* ${pool} error: 1/3 nodes reported failure\n\t* s1: ${text}\n`;
  expect(await withKey('DELETE')).toMatchObject({
    status: 500,
    body: `4 errors occurred:\n${lines('WAN')}${lines('dc1 (LAN)')}\n`,
  });
});

test.each([
  ['GET', 'relay-factor=6', 'Error parsing relay factor: must be in range: [0, 5]'],
  ['PUT', 'local-only', 'argument error: LocalOnly can only be used for List operations'],
])('%s ?%s is refused', async (method, query, body) => {
  expect(await withKey(method, `?${query}`)).toMatchObject({ status: 400, body });
  expect(asked).toEqual([]);
});

test('pool limits a change to one pool of this datacenter, and never means another', async () => {
  for (const query of ['?pool=', '?pool=all', '?pool=lan&dc=dc2']) {
    expect(await withKey('POST', query)).toMatchObject({ status: 400 });
  }
  expect(await withKey('POST', '?pool=wan&dc=DC1')).toMatchObject({ status: 200 });
  expect(asked).toMatchObject([{ operation: 'install', isWan: true }]);
});
