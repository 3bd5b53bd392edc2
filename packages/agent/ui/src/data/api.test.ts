import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { client, isAclOff, isDenied, reasonOf } from './api';

function readKey(status: number, headers: Record<string, string>): Promise<unknown> {
  vi.stubGlobal('fetch', async () => new Response('<html>', { status, headers }));
  return client.find('GET /v1/kv/*key', { params: { key: 'app/port' } });
}

beforeEach(() => {
  vi.stubGlobal('sessionStorage', { getItem: () => null });
  vi.stubGlobal('location', { search: '' });
  vi.stubGlobal('document', {
    baseURI: 'http://proxy/',
    querySelector: () => ({ content: 'v1/' }),
  });
});

afterEach(() => vi.unstubAllGlobals());

test.each([200, 401, 403, 404, 502])(
  "a proxy's page with status %i is not taken for the agent's answer",
  async (status) => {
    const error = await readKey(status, { 'Content-Type': 'text/html' }).catch((thrown) => thrown);
    expect(error).toBeInstanceOf(Error);
    expect(reasonOf(error as Error)).toContain(`A proxy answered with status ${status}`);
    expect([isDenied(error), isAclOff(error)]).toEqual([false, false]);
  },
);

test("the agent's own 404 means that there is no such key, with or without a code", async () => {
  expect(await readKey(404, { 'X-Konsul-Error': 'NOT_FOUND' })).toBeUndefined();
  expect(await readKey(404, { 'X-Consul-Index': '7' })).toBeUndefined();
});

test('a reason does not tell how many agents have forwarded the request', async () => {
  const text = 'rpc error making call: rpc error making call: Permission denied';
  const headers = { 'X-Konsul-Error': 'DENIED' };
  vi.stubGlobal('fetch', async () => new Response(text, { status: 403, headers }));
  const error = await client.call('GET /v1/mirror').catch((thrown) => thrown);
  expect(reasonOf(error as Error)).toBe('Permission denied');
});

test.each([
  ['secret', '', 'Your login has ended: its token was revoked or has expired.'],
  ['secret', '?dc=dc2', 'Your login has ended, or its token is not valid in dc2.'],
  [null, '', 'ACL not found'],
])('an unknown token (%s) at "%s" is explained', async (token, search, reason) => {
  vi.stubGlobal('sessionStorage', { getItem: () => token });
  vi.stubGlobal('location', { search });
  const headers = { 'X-Konsul-Error': 'UNKNOWN_TOKEN' };
  vi.stubGlobal('fetch', async () => new Response('ACL not found', { status: 403, headers }));
  expect(await client.call('GET /v1/acl/tokens', {}).catch(reasonOf)).toBe(reason);
});
