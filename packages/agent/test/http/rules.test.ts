import { once } from 'node:events';
import { request as sendRequest } from 'node:http';
import { gunzipSync } from 'node:zlib';
import { silentLogger } from '@konsul/runtime';
import { CountingMetrics } from '@konsul/runtime/testing/internal';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { defaultSettings } from '../../src/config/defaults.js';
import type { AclBearer, AclPermissions } from '../../src/request/access-rule.js';
import { openAuthorizer } from '../../src/request/authorizer.js';
import { RequestError, type RequestErrorCode } from '../../src/request/request-error.js';
import { defaultConfig, HttpHarness, parse, until } from './http-harness.js';

let api: HttpHarness;

beforeEach(async () => {
  api = await new HttpHarness().start();
});

afterEach(() => api.stop());

/** Runs a test against its own HTTP API. */
async function withApi<T>(
  options: ConstructorParameters<typeof HttpHarness>[0],
  run: (own: HttpHarness) => Promise<T>,
): Promise<T> {
  const own = await new HttpHarness(options).start();
  try {
    return await run(own);
  } finally {
    await own.stop();
  }
}

describe('paths and methods', () => {
  test('a path outside the API leads to an error that says so', async () => {
    const outside = await api.get('/kv/a');
    expect(outside.status).toBe(404);
    expect(outside.body).toContain("ensure the path starts with '/v1/'");
    const unknown = await api.get('/v1/nothing');
    expect(unknown).toMatchObject({
      status: 404,
      body: 'Invalid URL path: not a recognized HTTP API endpoint',
    });
    expect(unknown.headers['Content-Type']).toBe('text/plain; charset=utf-8');
  });

  test.each([
    ['GET', '//v1/health/service/web?passing=1&tag=a', '/v1/health/service/web?passing=1&tag=a'],
    ['PUT', '/v1//agent/check/pass/service%3Aweb', '/v1/agent/check/pass/service%3Aweb'],
    ['PUT', '///v1//kv/a//b', '/v1/kv/a//b'],
  ])('%s %s, from a base URL that ends in a slash, is redirected', async (method, path, meant) => {
    const { status, headers } = await api.send(method, path);
    expect([status, headers['Location']]).toEqual([307, meant]);
  });

  test.each(['internal/ui/gateway-services-nodes', 'namespaces'])(
    '%s, which Konsul does not have, leads to the same error as an unknown path',
    async (path) => {
      for (const method of ['GET', 'PUT', 'POST', 'DELETE']) {
        expect(await api.send(method, `/v1/${path}`), method).toMatchObject({
          status: 404,
          body: 'Invalid URL path: not a recognized HTTP API endpoint',
        });
      }
    },
  );

  test('a browser with many cookies gets an answer', async () => {
    const Cookie = `session=${'x'.repeat(200_000)}`;
    const answer = await withApi({ config: { http: defaultSettings.http } }, (own) =>
      own.get('/v1/catalog/nodes', { headers: { Cookie } }),
    );
    expect(answer).toMatchObject({ status: 200 });
  });

  test('the root page says how to switch the web interface on', async () => {
    expect(await api.get('/')).toMatchObject({
      status: 200,
      body: expect.stringContaining('start the agent with -ui'),
    });
  });

  test.each([
    ['GET', '/v1/kv/%zz', 'a percent sign must be followed by two hexadecimal digits'],
    ['GET', '/v1/catalog/node/a%00b', 'a name cannot contain U+0000'],
    ['GET', '/v1/config/service-defaults/a%00b', 'a name cannot contain U+0000'],
  ])('%s %s is refused with the reason', async (method, path, reason) => {
    const body = `Invalid URL path: ${reason}`;
    expect(await api.send(method, path)).toMatchObject({ status: 400, body });
  });

  test.each(['a\u00a0b', 'a\0b', 'a\r\n', '\u200b', 'a//b', '/a', 'a?b#c', '100%'])(
    'the stored key %j can be read, written again and deleted by its name',
    async (Key) => {
      await api.put('/v1/txn', [{ KV: { Verb: 'set', Key, Value: btoa('old') } }]);
      const path = `/v1/kv/${encodeURIComponent(Key)}`;
      expect(await api.get(`${path}?raw`)).toMatchObject({ status: 200, body: 'old' });
      expect(await api.send('PUT', path, { body: 'new' })).toMatchObject({ body: 'true' });
      expect(await api.send('DELETE', path)).toMatchObject({ body: 'true' });
      expect(await api.get(path)).toMatchObject({ status: 404 });
    },
  );

  test('nodes, services and entries with unprintable names are found by name', async () => {
    const [name, inPath] = ['a\u00a0b', 'a%C2%A0b'];
    const node = { Node: name, Address: '10.0.0.1', Service: { Service: name } };
    await api.put('/v1/catalog/register', node);
    await api.put('/v1/config', { Kind: 'service-defaults', Name: name });
    for (const path of ['catalog/node', 'health/service', 'config/service-defaults']) {
      expect((await api.get(`/v1/${path}/${inPath}`)).body, path).toContain(name);
    }
    await api.send('DELETE', `/v1/config/service-defaults/${inPath}`);
    expect(await api.get('/v1/config/service-defaults')).toMatchObject({ body: '[]' });
  });

  test('a wrong method leads to an error with the allowed methods', async () => {
    const answer = await api.send('POST', '/v1/catalog/nodes');
    expect(answer).toMatchObject({ status: 405, body: 'method POST not allowed' });
    expect(answer.headers['Allow']).toBe('OPTIONS,GET');
    expect(await api.send('HEAD', '/v1/catalog/nodes')).toMatchObject({ status: 405, body: '' });
  });

  test('OPTIONS lists the methods in order', async () => {
    const answer = await api.send('OPTIONS', '/v1/kv/a');
    expect(answer).toMatchObject({ status: 200, body: '' });
    expect(answer.headers['Allow']).toBe('OPTIONS,GET,PUT,DELETE');
  });

  test('blocked endpoints are blocked for every method', async () => {
    const http = {
      ...defaultSettings.http,
      blockEndpoints: ['/v1/agent/self'],
      responseHeaders: { 'X-Own': 'yes' },
    };
    await withApi({ config: { http } }, async (own) => {
      const answer = await own.get('/v1/agent/self');
      expect(answer).toMatchObject({
        status: 403,
        body: 'Endpoint is blocked by agent configuration',
      });
      expect(answer.headers['X-Own']).toBe('yes');
      expect(await own.get('/v1/agent/members')).toMatchObject({ status: 200 });
    });
  });

  test('writes can be limited to certain networks', async () => {
    const limitedTo = (network: string): { http: object } => ({
      http: {
        blockEndpoints: [],
        responseHeaders: {},
        allowWriteHttpFrom: [network],
        allowedHosts: [],
        headerBytesMax: 16_384,
      },
    });
    await withApi({ config: limitedTo('10.0.0.0/8') as never }, async (own) => {
      expect(await own.put('/v1/kv/a', 'x')).toMatchObject({
        status: 403,
        body: 'Access is restricted',
      });
      expect(await own.get('/v1/catalog/nodes')).toMatchObject({ status: 200 });
    });
    await withApi({ config: limitedTo('127.0.0.0/8') as never }, async (own) => {
      expect(await own.put('/v1/kv/a', 'x')).toMatchObject({ status: 200 });
    });
  });

  test('routes of access control answer that it is off', async () => {
    expect(await api.get('/v1/acl/tokens')).toMatchObject({
      status: 401,
      body: 'ACL support disabled',
    });
  });
});

describe('web pages of other sites', () => {
  test('can send no changes, and read nothing under a foreign host name', async () => {
    const query = { body: '{"Name":"foreign","Service":{"Service":"web"}}' };
    const headers = { Origin: 'http://127.0.0.2:8080', 'Content-Type': 'text/plain' };
    expect(await api.send('POST', '/v1/query', { ...query, headers })).toMatchObject({
      status: 403,
      body: expect.stringContaining('http://127.0.0.2:8080 may not change anything'),
    });
    expect(parse(await api.get('/v1/query'))).toEqual([]);
    const renamed = { headers: { Host: 'other.example.com' } };
    expect(await api.get('/v1/query', renamed)).toMatchObject({ status: 403 });
    expect(await api.send('POST', '/v1/query', query)).toMatchObject({ status: 200 });
  });

  test('have no token, so a valid one is accepted under any host name; refusals are logged', async () => {
    const bearers: Record<string, object> = {
      valid: {},
      anonymous: { isAnonymous: true },
      unverified: { unknownBecause: 'no server answers' },
    };
    const permissionsOf = (token: string): AclPermissions => {
      if (bearers[token] === undefined) throw new RequestError('DENIED', 'ACL not found');
      const bearer = { accessorId: token, isAnonymous: false, ...bearers[token] } as AclBearer;
      return Object.assign(() => true, { bearer });
    };
    const logged: unknown[] = [];
    const logger = { ...silentLogger, warn: (_: string, fields: unknown) => logged.push(fields) };
    const acl = { ...defaultConfig.acl, isEnabled: true, tokens: { default: 'valid' } };
    const options = { authorizer: { ...openAuthorizer, permissionsOf }, logger, config: { acl } };
    const statusWith = async (own: HttpHarness, token: string): Promise<number> => {
      const headers = { Host: 'consul.example.com', 'X-Consul-Token': token };
      return (await own.get('/v1/catalog/nodes', { headers })).status;
    };
    await withApi(options, async (own) => {
      expect(await statusWith(own, 'valid')).toBe(200);
      for (const token of ['', 'anonymous', 'unknown', 'unverified']) {
        expect(await statusWith(own, token), token).toBe(403);
      }
    });
    expect(logged).toEqual([
      { from: '127.0.0.1', reason: expect.stringContaining('"consul.example.com" is not a name') },
    ]);
    expect(await statusWith(api, 'any token, without access control')).toBe(403);
  });
});

describe('parameters of every request', () => {
  test('the datacenter has two parameters, and the long one takes precedence', async () => {
    await api.get('/v1/catalog/nodes?dc=dc2');
    expect(api.requester.lastOptions.datacenter).toBe('dc2');
    await api.get('/v1/catalog/nodes?dc=dc9&datacenter=dc1');
    expect(api.requester.lastOptions.datacenter).toBe('dc1');
    expect(await api.get('/v1/catalog/nodes?dc=dc9')).toMatchObject({
      status: 500,
      body: 'No path to datacenter',
    });
  });

  test('the token comes from the query, a header, a bearer token or the configuration', async () => {
    const acl = {
      isEnabled: false,
      defaultPolicy: 'allow',
      downPolicy: 'extend-cache',
      tokens: { default: 'configured' },
    } as const;
    await withApi({ config: { acl } }, async (own) => {
      const tokenOf = async (path: string, headers: Record<string, string>): Promise<unknown> => {
        await own.get(path, { headers });
        return own.requester.lastOptions.token;
      };
      const all = { 'X-Consul-Token': 'header', Authorization: 'Bearer bearer' };
      expect(await tokenOf('/v1/catalog/nodes?token=query', all)).toBe('query');
      expect(await tokenOf('/v1/catalog/nodes', all)).toBe('header');
      expect(await tokenOf('/v1/catalog/nodes', { Authorization: 'Bearer b' })).toBe('b');
      expect(await tokenOf('/v1/catalog/nodes', {})).toBe('configured');
    });
  });

  test('namespaces and partitions are refused', async () => {
    expect(await api.get('/v1/kv/a?ns=team')).toMatchObject({
      status: 400,
      body: 'Invalid query parameter: "ns" - Namespaces are a Consul Enterprise feature',
    });
    const headers = { 'X-Consul-Namespace': 'team' };
    expect(await api.get('/v1/catalog/nodes', { headers })).toMatchObject({ status: 400 });
    expect(await api.get('/v1/catalog/nodes?partition=team')).toMatchObject({ status: 400 });
    expect(await api.get('/v1/catalog/nodes?partition=default')).toMatchObject({ status: 200 });
  });
});

describe('the form of answers', () => {
  test('JSON is compact, or indented with a line end on request', async () => {
    const compact = await api.get('/v1/agent/members');
    expect(compact.body).toMatch(/^\[\{"Name":"node-1","Addr"/);
    expect(compact.headers['Content-Type']).toBe('application/json');
    const pretty = await api.get('/v1/agent/members?pretty');
    expect(pretty.body).toMatch(/^\[\n {4}\{\n {8}"Name": "node-1",\n/);
    expect(pretty.body.endsWith(']\n')).toBe(true);
    expect(parse(pretty)).toEqual(parse(compact));
  });

  test('an agent in development mode always indents, without a line end', async () => {
    await withApi({ config: { isDev: true } }, async (own) => {
      const { body } = await own.get('/v1/agent/members');
      expect(body).toMatch(/^\[\n {4}\{/);
      expect(body.endsWith(']')).toBe(true);
    });
  });

  test('a successful answer without content has no body and no media type', async () => {
    const answer = await api.put('/v1/agent/reload');
    expect(answer).toMatchObject({ status: 200, body: '' });
    expect(answer.headers).not.toHaveProperty('Content-Type');
  });

  test('headers are spelled as Go spells them', async () => {
    const { headers } = await api.get('/v1/catalog/nodes');
    expect(headers).toMatchObject({
      'X-Consul-Index': '1',
      'X-Consul-Knownleader': 'true',
      'X-Consul-Lastcontact': '0',
      'X-Consul-Effective-Consistency': 'leader',
      'X-Consul-Query-Backend': 'blocking-query',
      'X-Consul-Default-Acl-Policy': 'allow',
      Vary: 'Accept-Encoding',
    });
    expect(headers).not.toHaveProperty('X-Consul-Translate-Addresses');
  });

  test('a header says that addresses are translated', async () => {
    await withApi({ config: { translateWanAddresses: true } }, async (own) => {
      const { headers } = await own.get('/v1/agent/self');
      expect(headers['X-Consul-Translate-Addresses']).toBe('true');
    });
  });

  test('large answers are compressed if the client accepts that, and small ones never', async () => {
    await api.put('/v1/kv/big', 'x'.repeat(2000));
    await api.put('/v1/kv/small', 'x');
    const headers = { 'Accept-Encoding': 'br, gzip;q=0.5' };
    const big = await api.get('/v1/kv/big?raw', { headers });
    expect(big.headers['Content-Encoding']).toBe('gzip');
    expect(gunzipSync(big.bytes).toString()).toBe('x'.repeat(2000));
    expect(big.headers['Vary']).toBe('Accept-Encoding');
    const small = await api.get('/v1/kv/small?raw', { headers });
    expect(small.headers).not.toHaveProperty('Content-Encoding');
    const refused = await api.get('/v1/kv/big?raw', {
      headers: { 'Accept-Encoding': 'gzip;q=0' },
    });
    expect(refused.headers).not.toHaveProperty('Content-Encoding');
  });
});

describe('consistency', () => {
  const consistencyOf = async (query: string, path = '/v1/catalog/nodes'): Promise<unknown> => {
    expect(await api.get(`${path}?${query}`)).toMatchObject({ status: 200 });
    return api.requester.lastOptions.consistency;
  };

  test('each mode has its own parameter', async () => {
    expect(await consistencyOf('')).toBe('default');
    expect(await consistencyOf('stale')).toBe('stale');
    expect(await consistencyOf('consistent')).toBe('consistent');
    expect(await consistencyOf('leader')).toBe('default');
    expect(await consistencyOf('max_stale=10s')).toBe('stale');
    expect(api.requester.lastOptions.maxStaleMs).toBe(10_000);
    const { headers } = await api.get('/v1/health/state/any?stale');
    expect(headers['X-Consul-Effective-Consistency']).toBe('stale');
  });

  test('modes that exclude each other are refused', async () => {
    expect(await api.get('/v1/catalog/nodes?stale&consistent')).toMatchObject({
      status: 400,
      body: 'Cannot specify ?stale with ?consistent, conflicting semantics.',
    });
    expect(await api.get('/v1/catalog/nodes?cached&consistent')).toMatchObject({ status: 400 });
    expect(await api.get('/v1/catalog/nodes?max_stale=soon')).toMatchObject({
      status: 400,
      body: 'Invalid max_stale value "soon"',
    });
  });

  test('the configuration can make reads for service discovery stale, and no others', async () => {
    await withApi({ config: { discoveryMaxStaleMs: 5000 } }, async (own) => {
      await own.get('/v1/catalog/nodes');
      expect(own.requester.lastOptions).toMatchObject({ consistency: 'stale', maxStaleMs: 5000 });
      await own.get('/v1/catalog/nodes?leader');
      expect(own.requester.lastOptions).toMatchObject({ consistency: 'default' });
      await own.get('/v1/catalog/nodes?consistent');
      expect(own.requester.lastOptions).toMatchObject({ consistency: 'consistent' });
      await own.get('/v1/kv/a');
      expect(own.requester.lastOptions).toMatchObject({ consistency: 'default' });
    });
  });
});

describe('waiting for a change', () => {
  test('only an index above 0 makes a query wait', async () => {
    await api.get('/v1/kv/a?index=0&wait=5m');
    expect(api.requester.lastOptions).toMatchObject({ minIndex: 0, waitMs: 300_000 });
    await api.get('/v1/kv/a?wait=5m');
    expect(api.requester.lastOptions).toMatchObject({ minIndex: 0 });
  });

  test('an invalid index or time is refused', async () => {
    for (const index of ['x', '-1', '1.5', '0x10']) {
      expect(await api.get(`/v1/kv/a?index=${index}`)).toMatchObject({
        status: 400,
        body: 'Invalid index',
      });
    }
    for (const wait of ['soon', '5']) {
      expect(await api.get(`/v1/kv/a?index=1&wait=${wait}`)).toMatchObject({
        status: 400,
        body: 'Invalid wait time',
      });
    }
    expect(await api.get('/v1/kv/a?max_stale=-1s')).toMatchObject({ status: 400 });
  });

  test('the query returns when its data change', async () => {
    await api.put('/v1/kv/a', '1');
    const waiting = api.get('/v1/kv/a?index=1');
    await until(() => api.requester.waiterCount === 1);
    await api.put('/v1/kv/b', '2');
    expect(api.requester.waiterCount).toBe(1);
    await api.put('/v1/kv/a', '3');
    const answer = await waiting;
    expect(answer.headers['X-Consul-Index']).toBe('3');
    expect(parse(answer)).toMatchObject([{ Key: 'a', ModifyIndex: 3 }]);
  });

  test('the query returns the present data when its time is over', async () => {
    await api.put('/v1/kv/a', '1');
    const waiting = api.get('/v1/kv/a?index=7&wait=2s');
    await until(() => api.requester.waiterCount === 1);
    api.clock.advanceBy(2200);
    const answer = await waiting;
    expect(answer.status).toBe(200);
    expect(answer.headers['X-Consul-Index']).toBe('1');
  });

  test('a query for a missing key waits too, and returns 404 with its headers', async () => {
    await api.put('/v1/kv/a', '1');
    const waiting = api.get('/v1/kv/gone?index=1&wait=1s');
    await until(() => api.requester.waiterCount === 1);
    api.clock.advanceBy(1100);
    const answer = await waiting;
    expect(answer).toMatchObject({ status: 404, body: '' });
    expect(answer.headers['X-Consul-Index']).toBe('1');
    expect(answer.headers).not.toHaveProperty('Content-Type');
  });

  test('the query ends when the client disconnects', async () => {
    const controller = new AbortController();
    const waiting = api.get('/v1/kv/a?index=9', { signal: controller.signal });
    await until(() => api.requester.waiterCount === 1);
    controller.abort();
    await expect(waiting).rejects.toThrow();
    await until(() => api.requester.waiterCount === 0);
  });
});

describe('failures', () => {
  test.each<[RequestErrorCode, number]>([
    ['INVALID', 400],
    ['DENIED', 403],
    ['NOT_FOUND', 404],
    ['TOO_LARGE', 413],
    ['RATE_LIMITED', 429],
    ['NO_LEADER', 500],
    ['NO_SERVERS', 500],
    ['UNKNOWN_OUTCOME', 500],
    ['INTERNAL', 500],
  ])('%s becomes %i, with its text unchanged', async (code, status) => {
    api.requester.failure = new RequestError(code, 'rpc error making call: what went wrong');
    const answer = await api.get('/v1/catalog/nodes');
    expect(answer).toMatchObject({ status, body: 'rpc error making call: what went wrong' });
    expect(answer.headers).toMatchObject({
      'X-Consul-Index': '1',
      'X-Consul-Knownleader': 'false',
      'Content-Type': 'text/plain; charset=utf-8',
    });
  });

  test('an overload of the leader leads to 503', async () => {
    const detail =
      'rate limit exceeded for operation that can only be performed by the leader, try again later';
    api.requester.failure = new RequestError('RATE_LIMITED', detail, {
      reason: 'LEADER_RATE_LIMITED',
    });
    expect(await api.put('/v1/kv/a', 'x')).toMatchObject({ status: 503, body: detail });
  });

  test('an internal error is not described in the answer', async () => {
    api.requester.failure = new TypeError('secret of the inside');
    expect(await api.get('/v1/catalog/nodes')).toMatchObject({
      status: 500,
      body: 'internal error',
    });
  });
});

describe('request bodies', () => {
  test('names are accepted in any letter case, and in snake case', async () => {
    const body = {
      node: 'n',
      ADDRESS: '10.0.0.9',
      node_meta: { rack: 'b' },
      tagged_addresses: { wan: '1.2.3.4' },
      service: { service: 'web', enable_tag_override: true, tagged_addresses: null },
    };
    expect(await api.put('/v1/catalog/register', body)).toMatchObject({ status: 200 });
    expect(parse(await api.get('/v1/catalog/service/web'))).toMatchObject([
      { Node: 'n', NodeMeta: { rack: 'b' }, ServiceEnableTagOverride: true },
    ]);
  });

  test.each([
    ['{"Bogus":1}', 'Request decode failed: json: unknown field "Bogus"'],
    ['', 'Request decode failed: EOF'],
    ['{"Node":', 'Request decode failed: unexpected EOF'],
    [
      '{"Node":1}',
      'Request decode failed: json: cannot unmarshal number into Go struct field Node of type string',
    ],
    [
      '{"Check":{"Definition":{"Interval":"x"}}}',
      'Request decode failed: time: invalid duration "x"',
    ],
  ])('%s is refused', async (body, text) => {
    expect(await api.put('/v1/catalog/register', body)).toMatchObject({ status: 400, body: text });
  });

  test('malformed JSON is refused', async () => {
    const answer = await api.put('/v1/catalog/register', '{nope}');
    expect(answer.status).toBe(400);
    expect(answer.body).toMatch(/^Request decode failed: /);
  });

  test('a body that is too large is refused, and read to its end so that the client gets the answer', async () => {
    const value = await api.put('/v1/kv/a', 'x'.repeat(600_000));
    expect(value.status).toBe(413);
    expect(value.body).toMatch(
      /^Request body\(600000 bytes\) too large, max size: 524288 bytes\. See /,
    );
    const registration = await api.put('/v1/catalog/register', `"${'x'.repeat(1_100_000)}"`);
    expect(registration.status).toBe(413);
  });
});

describe('limits and the end', () => {
  test('the connections of one address are limited', async () => {
    const limits = {
      httpMaxConnectionsPerClient: 2,
      kvMaxValueBytes: 1024,
      txnMaxRequestBytes: 1024,
    };
    await withApi({ config: { limits } }, async (own) => {
      const controller = new AbortController();
      const { signal } = controller;
      const held = [1, 2].map(() => own.get('/v1/kv/a?index=9', { signal }).catch(() => 'gone'));
      await until(() => own.requester.waiterCount === 2);
      expect(await own.get('/v1/agent/self')).toMatchObject({ status: 429 });
      controller.abort();
      await Promise.all(held);
      await until(() => own.requester.waiterCount === 0);
      expect(await own.get('/v1/agent/self')).toMatchObject({ status: 200 });
    });
  });

  test('the number of requests at one time is limited', async () => {
    await withApi({ limits: { requestCountMax: 1 } }, async (own) => {
      // This request stays open until its body has arrived.
      const put = { method: 'PUT', path: '/v1/kv/a', headers: { 'Content-Length': 1 } };
      const held = sendRequest({ ...own.endpoint, ...put, agent: false });
      const answered = once(held, 'response');
      held.flushHeaders();
      for (let status = 200; status !== 429;) ({ status } = await own.get('/v1/agent/self'));
      held.end('x');
      expect(await answered).toMatchObject([{ statusCode: 200 }]);
    });
  });

  test('if too many queries wait, only the newest one is refused', async () => {
    await withApi({ limits: { requestCountMax: 1, waitingCountMax: 2 } }, async (own) => {
      const held = ['a', 'b'].map((key) => own.get(`/v1/kv/${key}?index=9`));
      await until(() => own.requester.waiterCount === 2);
      expect(await own.get('/v1/kv/c?index=9')).toMatchObject({
        status: 429,
        body: expect.stringContaining('2 blocking queries are open'),
      });
      expect(await own.put('/v1/kv/a', 'x')).toMatchObject({ status: 200 });
      expect(await own.get('/v1/kv/a')).toMatchObject({ status: 200 });
      own.clock.advanceBy(400_000);
      expect(await Promise.all(held)).toMatchObject([{ status: 200 }, { status: 404 }]);
    });
  });

  test('a client that reads nothing of a long list is disconnected, and others are not affected', async () => {
    const metrics = new CountingMetrics();
    await withApi({ limits: { stallTimeoutMs: 200 }, metrics }, async (own) => {
      // Write more data than the buffers of both sockets can hold.
      const value = new Uint8Array(500_000);
      for (let key = 0; key < 60; key += 1) await own.put(`/v1/kv/app/${key}`, value);
      const list = { path: '/v1/kv/app?recurse', agent: false };
      const [response] = await once(sendRequest({ ...own.endpoint, ...list }).end(), 'response');
      const cut = once(response, 'error');
      // The test reads nothing of the response, so the server can only send until the buffers are full.
      await metrics.reaches('http.readers_given_up', 1);
      expect(await own.get('/v1/kv/app/1')).toMatchObject({ status: 200 });
      response.resume();
      expect(await cut).toMatchObject([{ code: 'ECONNRESET' }]);
    });
  });

  test('stopping ends blocking queries', async () => {
    const own = await new HttpHarness().start();
    const waiting = own.get('/v1/kv/a?index=9');
    await until(() => own.requester.waiterCount === 1);
    const [answer] = await Promise.all([waiting, own.stop()]);
    expect(answer).toMatchObject({ status: 500, body: 'the agent is shutting down' });
    expect(answer.headers['Connection']).toBe('close');
    await expect(own.get('/v1/agent/self')).rejects.toThrow();
  });

  test('an address that is in use is named', async () => {
    const second = new HttpHarness();
    const { port } = api.endpoint;
    Object.assign(second.endpoint, { port });
    await expect(second.start()).rejects.toMatchObject({
      code: 'LISTEN_FAILED',
      detail: expect.stringContaining(`127.0.0.1:${port}`),
    });
  });
});
