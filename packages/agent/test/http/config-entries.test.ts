import { afterEach, beforeEach, expect, test } from 'vitest';
import { HttpHarness, parse } from './http-harness.js';

let api: HttpHarness;

beforeEach(async () => {
  api = await new HttpHarness().start();
});

afterEach(() => api.stop());

test("an entry is written in the format of files, and shown with the API's names", async () => {
  const entry = {
    kind: 'service-defaults',
    name: 'web',
    protocol: 'http',
    external_sni: 'web.example',
    meta: { team_name: 'a' },
    upstream_config: { defaults: { connect_timeout_ms: 500 } },
  };
  const written = await api.put('/v1/config', entry);
  expect(written).toMatchObject({ status: 200, body: 'true' });
  expect(written.headers['X-Konsul-No-Effect']).toBe(
    'in effect, but only Envoy acts on Protocol, UpstreamConfig.Defaults.ConnectTimeoutMs, and nothing here acts on ExternalSNI',
  );
  const shown = {
    Kind: 'service-defaults',
    Name: 'web',
    Protocol: 'http',
    ExternalSNI: 'web.example',
    Meta: { team_name: 'a' },
    UpstreamConfig: { Defaults: { ConnectTimeoutMs: 500, Peer: '', MeshGateway: {} } },
    TransparentProxy: {},
    MeshGateway: {},
    Expose: {},
    CreateIndex: 1,
    ModifyIndex: 1,
  };
  expect(parse(await api.get('/v1/config/service-defaults/web'))).toEqual(shown);
  expect(parse(await api.get('/v1/config/service-defaults'))).toEqual([shown]);
  // An entry can be written back as it was read, and nothing changes.
  expect((await api.put('/v1/config', shown)).body).toBe('true');
  expect(parse(await api.get('/v1/config/service-defaults/web'))).toEqual(shown);
  expect((await api.send('DELETE', '/v1/config/service-defaults/web')).body).toBe('{}');
  expect(await api.get('/v1/config/service-defaults/web')).toMatchObject({
    status: 404,
    body: 'Config entry not found for "service-defaults" / "web"',
  });
});

test('entries are listed and filtered', async () => {
  for (const [Name, MutualTLSMode] of Object.entries({
    web: 'permissive',
    db: 'strict',
    api: '',
  })) {
    await api.put('/v1/config', { Kind: 'service-defaults', Name, MutualTLSMode });
  }
  const filtered = (expression: string): ReturnType<typeof api.get> =>
    api.get(`/v1/config/service-defaults?filter=${encodeURIComponent(expression)}`);
  expect(parse(await filtered('MutualTLSMode == "permissive"'))).toMatchObject([{ Name: 'web' }]);
  expect(await filtered('MutualTLSMode ==')).toMatchObject({ status: 400 });
});

test('an entry can be changed on a condition', async () => {
  const entry = { Kind: 'service-resolver', Name: 'web', ConnectTimeout: '1s' };
  expect((await api.put('/v1/config?cas=7', entry)).body).toBe('false');
  expect((await api.put('/v1/config?cas=0', entry)).body).toBe('true');
  expect((await api.put('/v1/config?cas=0', { ...entry, ConnectTimeout: '2s' })).body).toBe(
    'false',
  );
  expect((await api.send('DELETE', '/v1/config/service-resolver/web?cas=99')).body).toBe('false');
  expect(await api.put('/v1/config?cas=x', entry)).toMatchObject({
    status: 400,
    body: 'error parsing cas value: strconv.ParseUint: parsing "x": invalid syntax',
  });
});

test('the only possible entry of a kind needs no name', async () => {
  expect((await api.put('/v1/config', { Kind: 'proxy-defaults', Config: { a_b: 1 } })).status).toBe(
    200,
  );
  expect(parse(await api.get('/v1/config/proxy-defaults/global'))).toMatchObject({
    Name: 'global',
    Config: { a_b: 1 },
  });
});

test.each([
  [{ Name: 'web' }, 'payload does not contain a Kind/kind key'],
  [{ Kind: 'nonsense', Name: 'web' }, 'invalid config entry kind: nonsense'],
  [{ Kind: 'constructor', Name: 'web' }, 'invalid config entry kind: constructor'],
  [{ Kind: 'service-defaults' }, 'Name is required'],
  [{ Kind: 'proxy-defaults', Name: 'mine' }, 'only "global" is supported'],
  [
    { Kind: 'service-intentions', Name: 'db', Sources: [{ Name: 'a', Action: 'b' }] },
    'Sources[0].Action',
  ],
  [{ Kind: 'service-intentions', Name: 'db', Sources: {} }, 'Sources must be a list'],
  [
    { Kind: 'service-intentions', Name: 'db', Sources: [{ Name: 'a', Action: 'deny', Nme: 'b' }] },
    'invalid config key "Sources[0].Nme"; there are Action, ',
  ],
  [
    { Kind: 'service-intentions', Name: 'db', Sources: [{ Name: 'a', Permissions: [{}] }] },
    'Sources[0].Permissions[0].Action must be set',
  ],
  [[], 'a config entry must be an object'],
])('%j is refused', async (entry, text) => {
  const answer = await api.put('/v1/config', entry);
  expect(answer.status).toBe(400);
  expect(answer.body).toContain(text);
});

const permission = { Action: 'allow', HTTP: { PathPrefx: '/admin' } };
const upstream = { defaults: { limits: { max_conections: 5 } } };
test.each([
  [
    { Kind: 'service-intentions', Name: 'a', Sources: [{ Name: 'b', Permissions: [permission] }] },
    'invalid config key "Sources[0].Permissions[0].HTTP.PathPrefx"; there are Header, Methods, Path',
  ],
  [
    { kind: 'service-defaults', name: 'a', upstream_config: upstream },
    'invalid config key "UpstreamConfig.Defaults.Limits.max_conections"; there are MaxConcurrent',
  ],
  [
    { Kind: 'service-resolver', Name: 'a', Subsets: { v1: { Fliter: 'x' } } },
    'invalid config key "Subsets.v1.Fliter"; there are Filter, OnlyPassing',
  ],
  [{ Kind: 'mesh', TLS: { Incoming: { MinVersion: '' } } }, '"TLS.Incoming.MinVersion"'],
  [{ Kind: 'proxy-defaults', Confg: {} }, 'invalid config key "Confg"; there are AccessLogs, '],
  [
    { Kind: 'http-route', Name: 'a', Rules: [{ Matches: [{ Pth: {} }] }] },
    'Rules[0].Matches[0].Pth',
  ],
  [{ Kind: 'service-defaults', Name: 'a', MeshGateway: 'local' }, 'MeshGateway must be an object'],
  [{ Kind: 'service-defaults', Name: 'a', Protocol: {} }, 'Protocol must be a plain value'],
])('%j is refused because of an unknown field', async (entry, text) => {
  const answer = await api.put('/v1/config', entry);
  expect(answer.status).toBe(400);
  expect(answer.body).toContain(text);
});

test.each([
  [
    {
      kind: 'terminating-gateway',
      name: 'gate',
      services: [
        { name: 'db', ca_file: '/ca.pem', cert_file: '/c.pem', key_file: '/k.pem', sni: 'x' },
      ],
    },
    {
      Services: [
        { Name: 'db', CAFile: '/ca.pem', CertFile: '/c.pem', KeyFile: '/k.pem', SNI: 'x' },
      ],
    },
  ],
  [
    {
      kind: 'service-defaults',
      name: 'web',
      upstream_config: {
        overrides: [{ name: 'db', envoy_listener_json: '{}', envoy_cluster_json: '' }],
      },
      max_request_headers_kb: 96,
      envoy_extensions: [{ name: 'builtin/lua', arguments: { proxy_type: 'x', Script: 'y' } }],
    },
    {
      UpstreamConfig: {
        Overrides: [
          { Name: 'db', EnvoyListenerJSON: '{}', EnvoyClusterJSON: '', Peer: '', MeshGateway: {} },
        ],
      },
      MaxRequestHeadersKB: 96,
      EnvoyExtensions: [
        {
          Name: 'builtin/lua',
          Arguments: { proxy_type: 'x', Script: 'y' },
          Required: false,
          ConsulVersion: '',
          EnvoyVersion: '',
        },
      ],
      Protocol: '',
      TransparentProxy: {},
      MeshGateway: {},
      Expose: {},
    },
  ],
  [
    {
      kind: 'service-resolver',
      name: 'web',
      subsets: { my_v1: { filter: 'Service.Meta.v == 1', only_passing: true } },
      failover: { '*': { targets: [{ peer: 'east' }, { datacenter: 'dc2' }] } },
      load_balancer: {
        hash_policies: [{ source_ip: true }],
        ring_hash_config: { minimum_ring_size: 2 },
      },
    },
    {
      Subsets: { my_v1: { Filter: 'Service.Meta.v == 1', OnlyPassing: true } },
      Failover: { '*': { Targets: [{ Peer: 'east' }, { Datacenter: 'dc2' }] } },
      LoadBalancer: { HashPolicies: [{ SourceIP: true }], RingHashConfig: { MinimumRingSize: 2 } },
    },
  ],
  [
    {
      kind: 'exported-services',
      name: 'default',
      services: [{ name: 'web', consumers: [{ peer_name: 'east' }] }],
    },
    { Services: [{ Name: 'web', Consumers: [{ Peer: 'east' }] }] },
  ],
  [
    { kind: 'mesh', tls: { incoming: { tls_min_version: 'TLSv1_2' } }, peering: null },
    {
      TLS: { Incoming: { TLSMinVersion: 'TLSv1_2' } },
      Peering: null,
      TransparentProxy: { MeshDestinationsOnly: false },
    },
  ],
  [
    {
      kind: 'jwt-provider',
      name: 'okta',
      json_web_key_set: { remote: { uri: 'https://a', jwks_cluster: { connect_timeout: '5s' } } },
    },
    {
      JSONWebKeySet: { Remote: { URI: 'https://a', JWKSCluster: { ConnectTimeout: '5s' } } },
      ClockSkewSeconds: 30,
    },
  ],
])("%j is returned with the API's names", async (entry, shown) => {
  expect(await api.put('/v1/config', entry)).toMatchObject({ status: 200, body: 'true' });
  const { kind, name = 'mesh' } = entry as { kind: string; name?: string };
  expect(parse(await api.get(`/v1/config/${kind}/${name}`))).toEqual({
    ...{ Kind: kind, Name: name, CreateIndex: 1, ModifyIndex: 1 },
    ...shown,
  });
});

test('an entry with a misspelled field is refused, and the old intentions stay', async () => {
  const sources = [{ Name: 'web', Action: 'deny' }];
  const entry = { Kind: 'service-intentions', Name: 'db' };
  await api.put('/v1/config', { ...entry, Sources: sources });
  const refused = await api.put('/v1/config', { ...entry, Source: sources });
  expect(refused.status).toBe(400);
  expect(refused.body).toContain('invalid config key "Source"; there are JWT, ');
  expect(parse(await api.get('/v1/config/service-intentions/db'))).toMatchObject({
    Sources: sources,
  });
});
