import { afterEach, beforeEach, describe, expect, onTestFinished, test } from 'vitest';
import type { Authorizer } from '../../src/request/authorizer.js';
import { RequestError } from '../../src/request/request-error.js';
import { startTestAgent } from '../../src/testing/index.js';
import { HttpHarness, parse } from './http-harness.js';

/** The token `narrow` may use only the keys below `cfg/`. */
const authorizer: Authorizer = {
  permissionsOf(token) {
    if (token === 'unknown') throw new RequestError('DENIED', 'ACL not found');
    return (demand) => token !== 'narrow' || ('name' in demand && demand.name.startsWith('cfg/'));
  },
};

let api: HttpHarness;

beforeEach(async () => {
  api = await new HttpHarness({ authorizer }).start();
});

afterEach(() => api.stop());

/** The status of a request such as `GET /v1/kv/a`, and the target of its redirect. */
async function outcome(line: string): Promise<string> {
  const [method = '', path = ''] = line.split(' ');
  const { status, headers } = await api.send(method, path);
  return `${status} ${headers['Location'] ?? ''}`.trim();
}

async function store(key: string, query = ''): Promise<void> {
  const path = `/v1/kv/${encodeURIComponent(key)}${query}`;
  expect(await api.put(path, 'old')).toMatchObject({ status: 200 });
}

test.each([
  ['GET /v1/kv//cfg/one', '/v1/kv/cfg/one'],
  ['PUT /v1/kv/a///b/?cas=0&dc=dc2', '/v1/kv/a/b/?cas=0&dc=dc2'],
  ['DELETE /v1/kv//cfg/one', '/v1/kv/cfg/one'],
  ['PUT /v1/kv/locks//job?acquire=a', '/v1/kv/locks/job?acquire=a'],
  ['PUT /v1/kv/a/./b/../c%2F%2Fd', '/v1/kv/a/c%2F%2Fd'],
  ['GET /v1/kv/a/.', '/v1/kv/a'],
  ['GET /v1/kv//?keys&separator=//', '/v1/kv/?keys=&separator=%2F%2F'],
  ['GET /v1/kv/../../../v1/agent/self', '/v1/agent/self'],
  ['GET /v1/health/service//web', '/v1/health/service/web'],
  ['GET /v1/catalog//services', '/v1/catalog/services'],
  ['PUT /v1/agent/service//register', '/v1/agent/service/register'],
  ['GET //example.com/v1/kv/a', '/example.com/v1/kv/a'],
  ['GET /.//\\example.com', '/%5Cexample.com'],
  ['GET //v1/..//example.com', '/example.com'],
  ['GET //', '/'],
])('%s is redirected to %s', async (line, clean) => {
  expect(await outcome(line)).toBe(`307 ${clean}`);
  expect(parse(await api.get('/v1/kv/?keys'))).toEqual([]);
});

test.each(['a/...', 'a/.b/c.', 'a%2F%2Fb', 'a/%2E%2E/b'])('%s is a clean name', async (name) => {
  expect(await outcome(`PUT /v1/kv/${name}`)).toBe('200');
  expect(parse(await api.get('/v1/kv/?keys'))).toEqual([decodeURIComponent(name)]);
});

test.each(['/v1/kv/../agent/leave', '//v1/kv/../agent/leave'])(
  'a write to %s is not led to another route',
  async (path) => expect(await outcome(`PUT ${path}`)).toBe('400'),
);

test.each(['cfg/x/../', 'cfg/.'])('the prefix %s after a doubled base is refused', async (prefix) =>
  expect(await outcome(`DELETE //v1/kv/${prefix}?recurse`)).toBe('400'),
);

test.each(['/', '/cfg/', 'cfg//', 'cfg/.', 'cfg/x/..', 'cfg/x/../'])(
  'deleting the prefix %s does not delete the folder around it',
  async (prefix) => {
    expect(await outcome(`DELETE /v1/kv/${prefix}?recurse`)).toBe('200');
    for (const key of ['cfg/one', `${prefix}own`]) await store(key);
    expect(await outcome(`DELETE /v1/kv/${prefix}?recurse`)).toBe('200');
    expect(await outcome(`DELETE /v1/kv/${prefix}?recurse`)).toBe('400');
    expect(parse(await api.get('/v1/kv/?keys'))).toEqual(['cfg/one']);
  },
);

describe('a stored key with an unclean name', () => {
  beforeEach(() => store('/cfg/one'));

  test('is read, written and deleted under that name, beside the clean one', async () => {
    await store('cfg/one');
    await api.send('PUT', '/v1/kv//cfg/one', { body: 'new' });
    for (let count = 0; count < 3; count += 1) {
      expect((await api.get('/v1/kv//cfg/one?raw')).body).toBe('new');
    }
    expect(await outcome('DELETE /v1/kv//cfg/one')).toBe('200');
    expect(await outcome('GET /v1/kv//cfg/one?raw')).toBe('307 /v1/kv/cfg/one?raw=');
    expect((await api.get('/v1/kv/cfg/one?raw')).body).toContain('old');
  });

  test('keeps its folders, which also take the new keys below them', async () => {
    for (const path of ['/cfg/?recurse', '/cfg?keys', '/c?keys']) {
      expect(await outcome(`GET /v1/kv/${path}`), path).toBe('200');
    }
    for (const path of ['/cfg', '/cfg/']) expect(await outcome(`GET /v1/kv/${path}`)).toBe('404');
    for (const key of ['/cfg/two', '/cfg/sub/three']) await api.put(`/v1/kv/${key}`, 'new');
    const keys = parse(await api.get('/v1/kv//cfg/?keys'));
    expect(keys).toEqual(['/cfg/one', '/cfg/sub/three', '/cfg/two']);
    expect(await outcome('GET /v1/kv//other/one')).toBe('307 /v1/kv/other/one');
  });

  test('counts only in its datacenter', async () => {
    await store('a//b', '?dc=dc2');
    expect(await outcome('GET /v1/kv/a//b?dc=dc2')).toBe('200');
    expect(await outcome('GET /v1/kv/a//b')).toBe('307 /v1/kv/a/b');
  });

  test.each(['narrow', 'unknown'])('looks like a missing one to the token %s', async (token) => {
    const headers = { 'X-Consul-Token': token };
    const ask = () =>
      Promise.all(['one', '?keys'].map((end) => api.get(`/v1/kv//cfg/${end}`, { headers })));
    const shown = async () => (await ask()).map((one) => [one.status, { ...one.headers, Date: 0 }]);
    const stored = await shown();
    await api.send('DELETE', '/v1/kv//cfg/one');
    expect(stored).toEqual(await shown());
    expect(stored.map(([status]) => status)).toEqual([307, 307]);
  });

  test.each([
    [new RequestError('NO_LEADER', 'No cluster leader'), '500'],
    [new RequestError('DENIED', 'Permission denied', { reason: 'RIGHTS_UNKNOWN' }), '403'],
  ])('is not redirected while the servers answer %s', async (error, status) => {
    api.requester.failure = error;
    expect(await outcome('PUT /v1/kv//cfg/one')).toBe(status);
  });
});

test('at a real agent, an id may be a URL, and the client names keys exactly', async () => {
  const agent = await startTestAgent();
  onTestFinished(() => agent.stop());
  const put = async (path: string, body?: object): Promise<number> => {
    const init = { method: 'PUT', body: JSON.stringify(body) };
    return (await fetch(`${agent.address}/v1/agent/${path}`, init)).status;
  };
  for (const ID of ['http://web', 'web']) {
    expect(await put('service//register', { ID, Name: 'web', Check: { TTL: '1h' } })).toBe(200);
  }
  expect(await put('check/pass/service:http://web')).toBe(200);
  expect(await put('check/pass//service:web')).toBe(200);
  expect(await put('service/deregister/http://web')).toBe(200);
  expect(await put('service/deregister/http://web')).toBe(404);
  const missing = `${agent.address}/v1/agent/check/pass/service:http://web`;
  expect((await fetch(missing, { method: 'PUT', redirect: 'manual' })).status).toBe(404);

  const keys = ['..', 'a/../b', 'a//b', 'a/b'];
  for (const key of keys) await agent.client.kv.put(key, key);
  const stored = await agent.client.kv.list('');
  expect(stored.map(({ key, text }) => [key, text])).toEqual(keys.map((key) => [key, key]));
});

test('the history of a deleted key is not taken for that of another', async () => {
  expect(await outcome('GET /v1/global/history/global/a//b')).not.toMatch(/^307/);
});
