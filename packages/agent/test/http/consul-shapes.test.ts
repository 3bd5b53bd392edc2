// The fields and objects that Consul 1.22 always returns, and that tools read without a check.
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { HttpHarness, parse, until } from './http-harness.js';

const NO_EFFECT = 'X-Konsul-No-Effect';

let api: HttpHarness;

beforeEach(async () => {
  api = await new HttpHarness().start();
});

afterEach(() => api.stop());

const read = async (path: string) => parse(await api.get(`/v1/${path}`));

async function register(Node: string, rest: object = {}) {
  const answer = await api.put('/v1/catalog/register', { Node, Address: '10.0.0.1', ...rest });
  expect(answer.status, answer.body).toBe(200);
  return answer;
}

describe('config entries', () => {
  const ofProxies = { TransparentProxy: {}, MeshGateway: {}, Expose: {} };
  const upstream = { Peer: '', MeshGateway: {} };

  test.each([
    ['service-defaults', 'web', {}, { Protocol: '', ...ofProxies }],
    [
      'service-defaults',
      'web',
      {
        Protocol: 'http',
        TransparentProxy: null,
        MeshGateway: { Mode: 'local' },
        UpstreamConfig: { Defaults: {}, Overrides: [{ Name: 'db' }] },
      },
      {
        TransparentProxy: {},
        Expose: {},
        UpstreamConfig: { Defaults: upstream, Overrides: [{ Name: 'db', ...upstream }] },
      },
    ],
    ['proxy-defaults', 'global', {}, { ...ofProxies, AccessLogs: {} }],
    ['jwt-provider', 'okta', { Issuer: 'okta' }, { ClockSkewSeconds: 30 }],
    ['mesh', 'mesh', {}, { TransparentProxy: { MeshDestinationsOnly: false } }],
    [
      'ingress-gateway',
      'edge',
      { Listeners: [{ Port: 80 }] },
      { TLS: { Enabled: false }, Listeners: [{ Port: 80, Protocol: 'tcp' }] },
    ],
    [
      'service-intentions',
      'db',
      {
        Sources: [
          { Name: 'web', Action: 'allow', Precedence: 0, Type: '' },
          { Name: '*', Action: 'deny' },
        ],
      },
      {
        Sources: [
          { Name: 'web', Action: 'allow', Precedence: 9, Type: 'consul' },
          { Name: '*', Action: 'deny', Precedence: 8, Type: 'consul' },
        ],
      },
    ],
  ])(
    '%s %s is completed, and keeps its index if it is written back',
    async (Kind, Name, given, added) => {
      const written = await api.put('/v1/config', { Kind, Name, ...given });
      const shown = { Kind, Name, ...given, ...added, CreateIndex: 1, ModifyIndex: 1 };
      expect(await read(`config/${Kind}/${Name}`)).toEqual(shown);
      expect(await read(`config/${Kind}`)).toEqual([shown]);

      const again = await api.put('/v1/config?cas=1', shown);
      expect(again.body).toBe('true');
      expect(again.headers[NO_EFFECT]).toBe(written.headers[NO_EFFECT]);
      expect(await read(`config/${Kind}/${Name}`)).toEqual(shown);

      const changed = { ...shown, Meta: { team: 'a' } };
      expect((await api.put('/v1/config', changed)).headers[NO_EFFECT]).toBe(
        written.headers[NO_EFFECT],
      );
      expect(await read(`config/${Kind}/${Name}`)).toEqual({ ...changed, ModifyIndex: 3 });
    },
  );
});

describe('the lists for consoles', () => {
  beforeEach(async () => {
    const nodeCheck = { CheckID: 'disk', Name: 'disk', Status: 'passing' };
    const check = (ServiceID: string, Status: string) => ({
      CheckID: ServiceID,
      ServiceID,
      Status,
    });
    await register('b', {
      NodeMeta: { rack: '2' },
      Service: { ID: 'web-1', Service: 'web', Tags: ['v2', 'blue'] },
      Checks: [nodeCheck, check('web-1', 'passing')],
    });
    await register('b', {
      NodeMeta: { rack: '2' },
      Service: { ID: 'web-2', Service: 'web', Meta: { 'external-source': 'nomad' } },
      Check: check('web-2', 'critical'),
    });
    await register('a', { Service: { Service: 'web', Tags: ['blue'] } });
    await register('a', {
      Service: {
        Kind: 'connect-proxy',
        Service: 'web-proxy',
        Port: 21000,
        Proxy: { DestinationServiceName: 'web' },
      },
      Check: check('web-proxy', 'warning'),
    });
  });

  test("a service counts its proxies' checks, and those of a node once", async () => {
    expect(await read('internal/ui/services')).toMatchObject([
      {
        Name: 'web',
        Datacenter: 'dc1',
        Tags: ['blue', 'v2'],
        Nodes: ['a', 'b'],
        ExternalSources: ['nomad'],
        InstanceCount: 3,
        InstancesCritical: 1,
        ChecksPassing: 2,
        ChecksWarning: 1,
        ChecksCritical: 1,
        ConnectedWithProxy: true,
        TransparentProxy: false,
        GatewayConfig: {},
      },
      { Name: 'web-proxy', Kind: 'connect-proxy', Tags: [], ConnectedWithProxy: false },
    ]);
  });

  test('the short list has the same counts, and nothing that grows with the instances', async () => {
    const short = (await read('internal/ui/short-services')) as object[];
    expect(await read('internal/ui/services')).toMatchObject(short);
    expect(short[0]).not.toHaveProperty('Nodes');
  });

  test('a filter selects instances, or nodes', async () => {
    const filtered = (path: string, filter: string) =>
      api.get(`/v1/internal/ui/${path}?filter=${encodeURIComponent(filter)}`);
    expect(parse(await filtered('services', 'Node.Meta.rack == "2"'))).toMatchObject([
      { Name: 'web', Nodes: ['b'], InstanceCount: 2, InstancesPassing: 1, ChecksWarning: 0 },
    ]);
    expect(parse(await filtered('nodes', 'Checks.Status == warning'))).toMatchObject([
      { Node: 'a' },
    ]);
    expect(await filtered('nodes', 'Bogus == 1')).toMatchObject({ status: 400 });
  });

  test('a node has its instances and checks', async () => {
    const { Services } = (await read('catalog/node-services/b')) as { Services: unknown };
    const node = {
      ID: '',
      Node: 'b',
      Address: '10.0.0.1',
      TaggedAddresses: null,
      Meta: { rack: '2' },
      Services,
      Checks: await read('health/node/b'),
    };
    expect(await read('internal/ui/node/b')).toEqual(node);
    expect(await read('internal/ui/nodes')).toEqual([expect.objectContaining({ Node: 'a' }), node]);
    expect(await api.get('/v1/internal/ui/node/c')).toMatchObject({ status: 404 });
  });

  test('a node with very many instances is listed once', async () => {
    const operations = Array.from({ length: 120 }, (_, at) => ({
      Service: { Verb: 'set', Node: 'b', Service: { ID: `db-${at}`, Service: 'db' } },
    }));
    await api.put('/v1/txn', operations);
    expect(await read('internal/ui/nodes')).toMatchObject([{}, { Services: { length: 122 } }]);
    expect(await read('internal/ui/services')).toMatchObject([
      { Name: 'db', InstanceCount: 120, ChecksPassing: 1 },
      { Name: 'web', ChecksPassing: 2 },
      {},
    ]);
  });

  test.each(['services', 'nodes', 'node/a'])(
    'a blocking query of %s sees a new check',
    async (path) => {
      const before = await api.get(`/v1/internal/ui/${path}`);
      const waiting = api.get(`/v1/internal/ui/${path}?index=${before.headers['X-Consul-Index']}`);
      await until(() => api.requester.waiterCount > 0);
      await register('a', { Check: { CheckID: 'new', Status: 'passing' } });
      expect((await waiting).body).toMatch(/"CheckID":"new"|"ChecksPassing":3/);
    },
  );
});

test.each(['peerings', 'exported-services'])('%s is an empty list', async (path) => {
  await api.put('/v1/config', { Kind: 'exported-services', Services: [{ Name: 'web' }] });
  expect(await api.get(`/v1/${path}`)).toMatchObject({
    status: 200,
    body: '[]',
    headers: { 'X-Consul-Index': '1' },
  });
});

test('instances and queries name no peer, and can be written back', async () => {
  const proxy = {
    DestinationServiceName: 'web',
    Upstreams: [{ DestinationName: 'db', LocalBindPort: 1 }],
  };
  await register('a', {
    Service: { Kind: 'connect-proxy', Service: 'proxy', Port: 2, Proxy: proxy },
  });
  const [entry] = (await read('health/service/proxy')) as { Service: object }[];
  expect(entry?.Service).toMatchObject({
    PeerName: '',
    Proxy: { Upstreams: [{ Datacenter: '' }] },
  });
  await register('a', { Service: entry?.Service });
  expect(await read('health/service/proxy')).toEqual([entry]);

  const Service = { Service: 'web', Failover: { Targets: [{ Datacenter: 'dc2' }] } };
  await api.send('POST', '/v1/query', { body: JSON.stringify({ Name: 'q', Service }) });
  const explained = (await read('query/q/explain')) as { Query: { ID: string } };
  expect(explained).toMatchObject({
    Query: { Service: { Peer: '', SamenessGroup: '', Failover: { Targets: [{ Peer: '' }] } } },
    KnownLeader: true,
    ResultsFilteredByACLs: false,
  });
  expect((await api.put(`/v1/query/${explained.Query.ID}`, explained.Query)).status).toBe(200);
});

test('the agent shows a build date, and the whole definition of its checks', async () => {
  const BuildDate = '1970-01-01T00:00:01Z';
  expect(await read('agent/version')).toMatchObject({ BuildDate });
  expect(await read('agent/self')).toMatchObject({ Config: { BuildDate } });
  await api.put('/v1/agent/service/register', { Name: 'web' });
  api.local.services.setCheck({ checkId: 'c', serviceId: 'web', status: 'passing' });
  expect(await read('agent/health/service/id/web')).toMatchObject({
    Checks: [{ Definition: { HTTP: '', TCP: '', Interval: '0s', TLSSkipVerify: false } }],
  });
});

test("a node's Locality is reported as not stored", async () => {
  const Locality = { Region: 'eu', Zone: 'eu-1' };
  const notice = expect.stringContaining('Locality is not stored');
  expect((await register('a', { Locality })).headers[NO_EFFECT]).toEqual(notice);
  const Node = { Node: 'b', Address: '10.0.0.2', Locality };
  expect((await api.put('/v1/txn', [{ Node: { Verb: 'set', Node } }])).headers[NO_EFFECT]).toEqual(
    notice,
  );
  for (const empty of [null, { Region: '', Zone: '' }]) {
    expect((await register('a', { Locality: empty })).headers).not.toHaveProperty(NO_EFFECT);
  }
});

test.each([
  'catalog/service/web',
  'catalog/connect/web',
  'catalog/node-services/a',
  'health/service/web',
  'health/connect/web',
])('%s reports that it merges no defaults', async (path) => {
  await register('a', { Service: { Service: 'web' } });
  const plain = await api.get(`/v1/${path}`);
  expect(plain.headers).not.toHaveProperty(NO_EFFECT);
  expect(await api.get(`/v1/${path}?merge-central-config`)).toMatchObject({
    body: plain.body,
    headers: { [NO_EFFECT]: expect.stringContaining('merge-central-config') },
  });
});
