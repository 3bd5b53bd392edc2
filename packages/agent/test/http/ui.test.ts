import { afterEach, beforeEach, expect, test } from 'vitest';
import { autopilotState } from '../../src/features/operations/autopilot/endpoints.js';
import { answerFile } from '../../src/features/operations/ui/page-routes.js';
import { RequestError } from '../../src/request/request-error.js';
import { HttpHarness, parse } from './http-harness.js';

let api: HttpHarness;

beforeEach(async () => {
  api = await new HttpHarness({
    config: { ui: { isEnabled: true, contentPath: 'tools/konsul' } },
  }).start();
});

afterEach(() => api.stop());

const files = [
  { path: 'index.html', contentType: 'text/html', text: '<meta name="api" content="%API%">' },
  { path: 'assets/a-1.js', contentType: 'text/javascript', text: '' },
];

test('the pages allow scripts of the agent alone, and browsers keep only files with a hash', () => {
  const page = answerFile(files, '', '/tools/konsul/');
  expect(page.headers).toMatchObject({
    'Content-Security-Policy': expect.stringContaining("default-src 'none'; script-src 'self'"),
    'Cache-Control': 'no-cache',
  });
  expect(answerFile(files, 'assets/a-1.js', '/ui/').headers).toMatchObject({
    'Cache-Control': expect.stringContaining('immutable'),
  });
  expect(answerFile(files, '../secret', '/ui/')).toMatchObject({ status: 404 });
});

test('the page names the way to the API from wherever it is served', () => {
  const apiOf = (root: string): string => {
    const page = answerFile(files, '', root);
    return page.type === 'bytes' ? Buffer.from(page.bytes).toString() : '';
  };
  expect(apiOf('/ui/')).toContain('"../v1/"');
  expect(apiOf('/tools/konsul/')).toContain('"../../v1/"');
  expect(apiOf('/')).toContain('"v1/"');
});

test('other paths lead to the interface, and none of them hides the API', async () => {
  expect(await api.get('/')).toMatchObject({ headers: { Location: 'tools/konsul/' } });
  expect(await api.get('/tools/konsul')).toMatchObject({ headers: { Location: 'konsul/' } });
  expect(await api.get('/tools/konsul/missing.js')).toMatchObject({ status: 404 });
  expect(await api.get('/v1/status')).toMatchObject({ status: 404 });
});

test.each([
  ['dc1', ''],
  ['dc1/overview/server-status', '#/servers'],
  ['dc1/services', '#/services'],
  [
    '_default/~default/dc2/services/web/instances/a/web-1/health-checks',
    '?dc=dc2#/instances/a/web-1',
  ],
  ['dc1/nodes/edge-1/health-checks', '#/nodes/edge-1'],
  ['dc1/kv', '#/keys'],
  ['dc1/kv/app/', '#/folder/app%2F'],
  ['dc1/kv/app/create', '#/folder/app%2F'],
  ['dc1/kv/edit/edit', '#/keys/edit'],
  ['dc2/kv/app/gr%C3%B6%C3%9Fe%20100%25/edit', '?dc=dc2#/keys/app%2Fgr%C3%B6%C3%9Fe%20100%25'],
  ['dc1/kv/app%2Fport/edit', '#/keys/app%2Fport'],
  ['dc1/intentions/create', '#/intentions'],
  ['dc1/acls', '#/tokens'],
  ['dc1/acls/policies/create', '#/policies'],
  ['dc1/acls/roles/1234', '#/roles/1234'],
])("Consul's link %s leads to its page, also below the prefix of a proxy", async (link, page) => {
  const { status, headers } = await api.get(`/tools/konsul/${link}`);
  expect(status).toBe(307);
  const pages = 'http://proxy/prefix/tools/konsul/';
  expect(new URL(String(headers['Location']), pages + link).href).toBe(pages + page);
});

test.each(['dc2', 'assets/a-2.js', 'dc1/unknown', 'dc1/constructor', 'v1/services'])(
  '%s is no link of Consul',
  async (path) => expect(await api.get(`/tools/konsul/${path}`)).toMatchObject({ status: 404 }),
);

test('a search covers all keys, and its answer stays short', async () => {
  for (let at = 0; at < 1003; at += 1) await api.put(`/v1/kv/app/${at}/Port`, `${8000 + at}`);
  const all = parse(await api.get('/v1/internal/ui/keys?search=port'));
  expect(all).toMatchObject({ Count: 1003, Keys: { length: 1000 } });
  expect(parse(await api.get('/v1/internal/ui/keys?search=9002&values'))).toEqual({
    Count: 1,
    Keys: [{ Key: 'app/1002/Port', Size: 4, Locked: false, Excerpt: '9002' }],
  });
  expect(await api.get(`/v1/internal/ui/keys?search=${'x'.repeat(1001)}`)).toMatchObject({
    status: 400,
  });
});

test('instances are listed and searched with their tags and metadata', async () => {
  for (const [Node, tag, version] of [
    ['a', 'canary', '1.5'],
    ['b', 'stable', '1.4'],
  ]) {
    const Service = { Service: 'Web', Tags: [tag], Meta: { version } };
    const node = { Node, Address: '10.0.0.1', NodeMeta: { rack: Node } };
    await api.put('/v1/catalog/register', JSON.stringify({ ...node, Service }));
  }
  const read = async (path: string) => parse(await api.get(`/v1/internal/ui/${path}`));
  expect(await read('instances/web')).toMatchObject([
    { Tags: ['canary'], Meta: { version: '1.5' } },
    {},
  ]);
  expect(await read('short-nodes')).toContainEqual(
    expect.objectContaining({ Meta: { rack: 'b' } }),
  );
  for (const search of ['tag:canary', '1.5', '-meta:version=1.4 health:passing']) {
    expect(await read(`instance-search?search=${encodeURIComponent(search)}`)).toEqual({
      Services: [{ Name: 'web', InstanceCount: 1 }],
      Nodes: ['a'],
    });
  }
});

test('a search of instances has at most 20 terms', async () => {
  const search = (count: number) =>
    api.get(`/v1/internal/ui/instance-search?search=${'a%20'.repeat(count)}`);
  expect((await search(20)).status).toBe(200);
  expect((await search(21)).status).toBe(400);
});

test('the state of the cluster is also answered when nobody leads', async () => {
  api.requester.served.set('Status.Leader', () => '');
  api.requester.served.set(autopilotState.name, () => {
    throw new RequestError('DENIED', 'lacks permission');
  });
  const answer = await api.get('/v1/internal/ui/now');
  expect(answer.status).toBe(200);
  expect(parse(answer)).toMatchObject({
    Datacenter: 'dc1',
    Leader: { Value: '' },
    Raft: { Value: null, Denied: true },
    Causes: { Value: [] },
  });
});
