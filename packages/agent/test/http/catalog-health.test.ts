import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { plainPart } from '../../src/config/plain-fields.js';
import { serviceFields } from '../../src/config/service-fields.js';
import { plainView } from '../../src/kit/plain-views.js';
import { HttpHarness, parse, until } from './http-harness.js';

let api: HttpHarness;

beforeEach(async () => {
  api = await new HttpHarness({ config: { translateWanAddresses: true } }).start();
});

afterEach(() => api.stop());

const node = { Node: 'n1', Address: '10.0.0.1' };
const web = { ID: 'web-1', Service: 'web', Tags: ['Prod', 'v1'], Port: 80 };

async function register(body: object): Promise<void> {
  expect(await api.put('/v1/catalog/register', body)).toMatchObject({ status: 200, body: 'true' });
}

describe('registering in the catalogue', () => {
  test('a node is shown with all fields, empty ones included', async () => {
    await register(node);
    expect(parse(await api.get('/v1/catalog/nodes'))).toEqual([
      {
        ID: '',
        Node: 'n1',
        Address: '10.0.0.1',
        Datacenter: 'dc1',
        TaggedAddresses: null,
        Meta: {},
        CreateIndex: 1,
        ModifyIndex: 1,
      },
    ]);
  });

  test('an invalid port is refused', async () => {
    for (const Port of [70_000, -1]) {
      expect(
        await api.put('/v1/catalog/register', { ...node, Service: { ...web, Port } }),
      ).toMatchObject({ status: 400, body: `Invalid Port: must be from 0 to 65535, got ${Port}` });
    }
    expect(await api.get('/v1/catalog/nodes')).toMatchObject({ body: '[]' });
  });

  test('a service is shown in one object with all fields that clients read', async () => {
    await register({ ...node, Service: web });
    expect(parse(await api.get('/v1/catalog/service/web'))).toEqual([
      {
        ID: '',
        Node: 'n1',
        Address: '10.0.0.1',
        Datacenter: 'dc1',
        TaggedAddresses: null,
        NodeMeta: {},
        ServiceKind: '',
        ServiceID: 'web-1',
        ServiceName: 'web',
        ServiceTags: ['Prod', 'v1'],
        ServiceAddress: '',
        ServiceWeights: { Passing: 1, Warning: 1 },
        ServiceMeta: {},
        ServicePort: 80,
        ...plainView(serviceFields, plainPart(serviceFields, {}), 'Service'),
        ServiceSocketPath: '',
        ServiceEnableTagOverride: false,
        ServiceProxy: { Mode: '', MeshGateway: {}, Expose: {} },
        ServiceConnect: {},
        CreateIndex: 1,
        ModifyIndex: 1,
      },
    ]);
  });

  test('an answer can be used to register the same data again', async () => {
    const check = { CheckID: 'c', Name: 'c', Status: 'passing', ServiceID: 'web-1' };
    const definition = { HTTP: 'http://x', Interval: '10s', Timeout: 1_000_000_000 };
    await register({ ...node, Service: web, Check: { ...check, Definition: definition } });
    const shown = parse(await api.get('/v1/health/service/web')) as {
      Service: object;
      Checks: object[];
    }[];
    expect(shown[0]?.Checks[0]).toMatchObject({
      Definition: { HTTP: 'http://x', Interval: '10s', Timeout: '1s' },
    });
    await register({ ...node, Service: shown[0]?.Service, Checks: shown[0]?.Checks });
    expect(parse(await api.get('/v1/health/service/web'))).toEqual(shown);
  });

  test('the settings of a check are kept completely, and shown wherever the check is shown', async () => {
    const Definition = {
      H2PING: 'db.example:443',
      H2PingUseTLS: true,
      GRPC: 'db.example:50051/ready',
      GRPCUseTLS: true,
      TCP: 'db.example:5432',
      TCPUseTLS: true,
      UDP: 'db.example:53',
      HTTP: 'https://db.example',
      Header: { Accept: ['text/plain'] },
      Method: 'POST',
      Body: '{}',
      DisableRedirects: true,
      TLSServerName: 'db',
      TLSSkipVerify: true,
      OSService: 'postgres',
      ScriptArgs: ['/bin/check', '-v'],
      DockerContainerID: 'c0ffee',
      Shell: '/bin/sh',
      AliasNode: 'n2',
      AliasService: 'db',
      OutputMaxSize: 4096,
      Interval: '10s',
      Timeout: '1s',
      DeregisterCriticalServiceAfter: '1h0m0s',
      TTL: 30_000_000_000,
    };
    const check = { CheckID: 'c', Name: 'c', Status: 'passing', ServiceID: 'web-1' };
    await register({
      ...node,
      Service: web,
      Check: { ...check, Definition: { ...Definition, TTL: '30s', SessionName: '' } },
    });
    const expected = [expect.objectContaining({ CheckID: 'c', Definition })];
    for (const path of ['checks/web', 'node/n1', 'state/passing', 'checks/web?filter=Name==c']) {
      expect(parse(await api.get(`/v1/health/${path}`))).toEqual(expected);
    }
    expect(parse(await api.get('/v1/health/service/web'))).toMatchObject([{ Checks: expected }]);
    const get = [{ Check: { Verb: 'get', Check: { Node: 'n1', CheckID: 'c' } } }];
    expect(parse(await api.put('/v1/txn', get))).toMatchObject({
      Results: [{ Check: { Definition } }],
    });
  });

  test('a check that follows sessions names the session that it follows', async () => {
    const Check = { Name: 'c', Type: 'session', Definition: { SessionName: 'leader' } };
    await register({ ...node, Check });
    expect(parse(await api.get('/v1/health/node/n1'))).toMatchObject([
      { Type: 'session', Status: 'critical', Definition: { SessionName: 'leader' } },
    ]);
  });

  test('an empty check or service is ignored', async () => {
    await register({ ...node, Service: {}, Check: {}, Checks: [{ Name: '', Definition: {} }] });
    expect(await api.get('/v1/health/node/n1')).toMatchObject({ body: '[]' });
    expect(await api.get('/v1/catalog/services')).toMatchObject({ body: '{}' });
  });

  test('the locality of a service is kept and shown', async () => {
    const Locality = { Region: 'eu-1', Zone: 'b' };
    await register({ ...node, Service: { ...web, Locality } });
    const [shown] = parse(await api.get('/v1/health/service/web')) as { Service: object }[];
    expect(shown).toMatchObject({ Service: { Locality } });
    await register({ ...node, Service: shown?.Service });
    expect(parse(await api.get('/v1/catalog/service/web'))).toMatchObject([
      { ServiceLocality: Locality },
    ]);
  });

  test("several ports are kept and shown, and the default one is also the service's port", async () => {
    const Ports = [
      { Name: 'http', Port: 8080, Default: true },
      { Name: 'metrics', Port: 9090, Default: false },
    ];
    await register({ ...node, Service: { ...web, Port: 0, Ports } });
    const [shown] = parse(await api.get('/v1/health/service/web')) as { Service: object }[];
    expect(shown).toMatchObject({ Service: { Port: 8080, Ports } });
    await register({ ...node, Service: shown?.Service });
    expect(parse(await api.get('/v1/catalog/service/web'))).toMatchObject([
      { ServicePort: 8080, ServicePorts: Ports },
    ]);
    const both = { ...node, Service: { ...web, Port: 80, Ports } };
    expect((await api.put('/v1/catalog/register', both)).body).toMatch(/^Port cannot be given/);
  });

  test('a proxy is shown as it was registered, and found by the name of its service', async () => {
    const reported = {
      DestinationServiceName: 'web',
      DestinationServiceID: 'web-1',
      LocalServicePort: 80,
      Config: { nested: { a: [1, 'x', null] } },
      Upstreams: [{ DestinationName: 'db', LocalBindPort: 9191 }],
      TransparentProxy: {},
    };
    const Service = {
      ID: 'p',
      Service: 'web-proxy',
      Kind: 'connect-proxy',
      Port: 21000,
      Proxy: reported,
    };
    await register({ ...node, Service: web });
    await register({ ...node, Service });
    const shown = parse(await api.get('/v1/health/connect/web')) as { Service: object }[];
    expect(shown).toMatchObject([
      {
        Service: {
          ID: 'p',
          Kind: 'connect-proxy',
          Proxy: {
            DestinationServiceName: 'web',
            DestinationServiceID: 'web-1',
            LocalServicePort: 80,
            Mode: '',
            MeshGateway: {},
            Expose: {},
            Config: { nested: { a: [1, 'x', null] } },
            Upstreams: [
              {
                DestinationType: '',
                DestinationName: 'db',
                LocalBindPort: 9191,
                MeshGateway: {},
              },
            ],
          },
        },
      },
    ]);
    await register({ ...node, Service: shown[0]?.Service });
    expect(parse(await api.get('/v1/health/connect/web'))).toEqual(shown);
    expect(parse(await api.get('/v1/catalog/connect/WEB'))).toMatchObject([{ ServiceID: 'p' }]);
    expect(await api.get('/v1/catalog/connect/web-proxy')).toMatchObject({ body: '[]' });
    const stray = { ...node, Service: { ...Service, Proxy: {} } };
    expect((await api.put('/v1/catalog/register', stray)).body).toMatch(
      /^Proxy\.DestinationServiceName must be non-empty/,
    );
  });

  test('a service with native mesh support is listed as its own proxy', async () => {
    await register({ ...node, Service: { ...web, Connect: { Native: true } } });
    expect(parse(await api.get('/v1/catalog/connect/web'))).toMatchObject([
      { ServiceID: 'web-1', ServiceConnect: { Native: true } },
    ]);
  });

  test('the number of registered services can be requested, by kind too', async () => {
    const reported = { DestinationServiceName: 'web' };
    const proxy = { ID: 'p', Service: 'p', Kind: 'connect-proxy', Port: 1, Proxy: reported };
    await register({ ...node, Service: { ...web, Connect: { Native: true } } });
    await register({ ...node, Service: proxy });
    await register({ ...node, Service: { ID: 'consul', Service: 'consul' } });
    api.requester.served.set('Catalog.Datacenters', () => ['dc1']);
    const usage = await api.get('/v1/operator/usage?global');
    expect(usage.headers['X-Consul-Index']).toBe('3');
    expect(parse(usage)).toMatchObject({
      Usage: {
        dc1: {
          Nodes: 1,
          Services: 3,
          ServiceInstances: 3,
          ConnectServiceInstances: { 'connect-native': 1, 'connect-proxy': 1, 'mesh-gateway': 0 },
          BillableServiceInstances: 1,
        },
      },
      Index: 3,
      LastContact: 0,
      KnownLeader: true,
    });
  });

  test('weights of 0 and 0 count as not set, because clients send them then', async () => {
    await register({ ...node, Service: { ...web, Weights: { Passing: 0, Warning: 0 } } });
    expect(parse(await api.get('/v1/catalog/service/web'))).toMatchObject([
      { ServiceWeights: { Passing: 1, Warning: 1 } },
    ]);
  });

  test.each(['http://10.0.0.5', '10.0.0.5/api', '10.0.0.5:80', 'a b'])(
    'the address %s is refused, because DNS could not return it',
    async (address) => {
      const text = `"${address}" is neither an IP address nor a host name`;
      for (const [body, of] of [
        [{ ...node, Service: { ...web, Address: address } }, 'service'],
        [{ ...node, Address: address }, 'node'],
      ] as const) {
        expect(await api.put('/v1/catalog/register', body)).toMatchObject({
          status: 400,
          body: `Invalid ${of} address: ${text}`,
        });
      }
    },
  );

  test('brackets around an address are removed', async () => {
    await register({ ...node, Service: { ...web, Address: ' [2001:db8::1] ' } });
    expect(parse(await api.get('/v1/catalog/service/web'))).toMatchObject([
      { ServiceAddress: '2001:db8::1' },
    ]);
  });

  test('a node keeps its services if it is registered in another letter case', async () => {
    const ID = '11111111-2222-3333-4444-555555555555';
    await register({ ...node, ID, Service: { Service: 'one' } });
    await register({ ...node, ID, Node: node.Node.toUpperCase(), Service: { Service: 'two' } });
    expect(parse(await api.get(`/v1/catalog/node/${node.Node}`))).toMatchObject({
      Node: { Node: node.Node },
      Services: { one: {}, two: {} },
    });
  });

  test('only the datacenter in the body of a registration counts', async () => {
    expect(await api.put('/v1/catalog/register?dc=dc2', node)).toMatchObject({ status: 200 });
    expect(parse(await api.get('/v1/catalog/nodes'))).toHaveLength(1);
    await register({ ...node, Datacenter: 'dc2' });
    expect(parse(await api.get('/v1/catalog/nodes?dc=dc2'))).toMatchObject([{ Datacenter: 'dc2' }]);
  });

  test('a datacenter is found by its name in any letter case', async () => {
    await register({ ...node, Datacenter: 'DC2' });
    expect(parse(await api.get('/v1/catalog/nodes?dc=Dc2'))).toMatchObject([{ Datacenter: 'dc2' }]);
    await api.put('/v1/catalog/deregister', { Node: node.Node, Datacenter: 'DC2' });
    expect(await api.get('/v1/catalog/nodes?dc=dc2')).toMatchObject({ body: '[]' });
  });

  test.each([
    [{}, 'Must provide node'],
    [{ Node: 'n' }, 'Must provide address if SkipNodeUpdate is not set'],
    [{ ...node, Service: { ID: 'x' } }, 'Must provide service name (Service.Service)'],
    [{ ...node, Service: { Service: 'x', Address: '0.0.0.0' } }, 'Invalid service address'],
    [{ ...node, Check: { Name: 'c', ServiceID: 'x' } }, "Unknown service ID 'x' for check ID 'c'"],
  ])('%j is refused by the servers', async (body, text) => {
    const answer = await api.put('/v1/catalog/register', body);
    expect(answer.status).toBe(500);
    expect(answer.body).toContain(text);
  });

  test('a negative weight is refused by its name', async () => {
    const Service = { ...web, Weights: { Passing: 1, Warning: -2 } };
    expect(await api.put('/v1/catalog/register', { ...node, Service })).toMatchObject({
      status: 400,
      body: 'Invalid Weights: must not be negative, got -2',
    });
  });

  test('settings that this agent does not support are refused, not ignored', async () => {
    const Connect = { SidecarService: { Port: 1 } };
    const withProxy = { ...node, Service: { ...web, Connect } };
    expect(await api.put('/v1/catalog/register', withProxy)).toMatchObject({
      status: 400,
      body: 'Request decode failed: SidecarService is not supported',
    });
    await register({ ...node, Service: { ...web, Proxy: null, Connect: {} } });
    const status = { ...node, Check: { Name: 'c', Status: 'fine' } };
    expect(await api.put('/v1/catalog/register', status)).toMatchObject({
      status: 400,
      body: "Invalid check status: 'fine'",
    });
  });

  test('deregistering removes a check, a service, or the whole node, and may be repeated', async () => {
    await register({ ...node, Service: web, Check: { CheckID: 'c', Name: 'c' } });
    const gone = { status: 200, body: 'true' };
    const out = (body: object): Promise<unknown> => api.put('/v1/catalog/deregister', body);
    expect(await out({ Node: 'n1', CheckID: 'c' })).toMatchObject(gone);
    expect(await api.get('/v1/health/node/n1')).toMatchObject({ body: '[]' });
    expect(await out({ Node: 'n1', ServiceID: 'web-1' })).toMatchObject(gone);
    expect(await api.get('/v1/catalog/services')).toMatchObject({ body: '{}' });
    expect(await out({ Node: 'n1' })).toMatchObject(gone);
    expect(await out({ Node: 'n1' })).toMatchObject(gone);
    expect(await api.get('/v1/catalog/nodes')).toMatchObject({ body: '[]' });
    expect(await out({})).toMatchObject({ status: 500, body: 'Must provide node' });
  });
});

describe('reading the catalogue', () => {
  beforeEach(async () => {
    const meta = { NodeMeta: { rack: 'a', zone: '1' } };
    await register({ ...node, ...meta, Service: web });
    await register({ Node: 'n2', Address: '10.0.0.2', Service: { ...web, Tags: ['v2'] } });
    await register({ ...node, ...meta, Service: { Service: 'db', Port: 5432 } });
  });

  const names = async (path: string, field: string): Promise<unknown[]> =>
    (parse(await api.get(path)) as Record<string, unknown>[]).map((view) => view[field]);

  test('services are shown with all of their tags', async () => {
    expect(parse(await api.get('/v1/catalog/services'))).toEqual({
      db: [],
      web: ['Prod', 'v1', 'v2'],
    });
    expect(parse(await api.get('/v1/catalog/services?node-meta=rack:b'))).toEqual({});
  });

  test('several tags must all match, in any letter case', async () => {
    expect(await names('/v1/catalog/service/web', 'Node')).toEqual(['n1', 'n2']);
    expect(await names('/v1/catalog/service/web?tag=prod&tag=V1', 'Node')).toEqual(['n1']);
    expect(await names('/v1/catalog/service/web?tag=v1&tag=v2', 'Node')).toEqual([]);
  });

  test('several metadata values must all match', async () => {
    expect(await names('/v1/catalog/nodes?node-meta=rack:a&node-meta=zone:1', 'Node')).toEqual([
      'n1',
    ]);
    expect(await names('/v1/catalog/nodes?node-meta=rack:a&node-meta=zone:2', 'Node')).toEqual([]);
    expect(await names('/v1/catalog/nodes?node-meta=rack', 'Node')).toEqual([]);
  });

  test('a filter keeps the matching items, in lists and in maps', async () => {
    const filter = (expression: string): string => `filter=${encodeURIComponent(expression)}`;
    expect(await names(`/v1/catalog/nodes?${filter('Node == n2')}`, 'Node')).toEqual(['n2']);
    expect(await names(`/v1/catalog/service/web?${filter('v2 in ServiceTags')}`, 'Node')).toEqual([
      'n2',
    ]);
    const found = parse(await api.get(`/v1/catalog/node/n1?${filter('Service == db')}`));
    expect(Object.keys((found as { Services: object }).Services)).toEqual(['db']);
    const answer = await api.get(`/v1/catalog/nodes?${filter('Bogus == 1')}`);
    expect(answer.status).toBe(400);
    expect(answer.body).toContain(
      'Failed to create boolean expression evaluator: Selector "Bogus"',
    );
  });

  test('a filter on services is applied to their instances, and a wrong filter is refused', async () => {
    const filtered = (path: string, expression: string): ReturnType<typeof api.get> =>
      api.get(`/v1/${path}?filter=${encodeURIComponent(expression)}`);
    const services = async (expression: string): Promise<unknown> =>
      parse(await filtered('catalog/services', expression));
    expect(await services('v2 in ServiceTags')).toEqual({ web: ['v2'] });
    expect(await services('ServiceName == db')).toEqual({ db: [] });
    expect(await services('ServiceKind == ""')).toEqual({ db: [], web: ['Prod', 'v1', 'v2'] });
    for (const path of ['catalog/services', 'catalog/connect/web', 'health/connect/web']) {
      expect(await filtered(path, 'Bogus == 1'), path).toMatchObject({ status: 400 });
    }
  });

  test('a request for an unknown peer returns nothing, never local data', async () => {
    for (const [path, body] of [
      ['catalog/nodes', '[]'],
      ['catalog/services', '{}'],
      ['catalog/service/web', '[]'],
      ['catalog/node/n1', 'null'],
      ['health/service/web', '[]'],
      ['health/node/n1', '[]'],
      ['health/checks/web', '[]'],
      ['health/state/any', '[]'],
    ]) {
      const answer = await api.get(`/v1/${path}?peer=elsewhere`);
      expect(answer, path).toMatchObject({ status: 200, body });
      expect(Number(answer.headers['X-Consul-Index']), path).toBeGreaterThan(0);
    }
  });

  test('a node is returned with its services by id, or as a list; an unknown node is null', async () => {
    expect(parse(await api.get('/v1/catalog/node/n1'))).toMatchObject({
      Node: { Node: 'n1' },
      Services: { 'web-1': { ID: 'web-1', Tags: ['Prod', 'v1'] }, db: { Service: 'db' } },
    });
    expect(await api.get('/v1/catalog/node/nope')).toMatchObject({ status: 200, body: 'null' });
    expect(await api.get('/v1/catalog/node/')).toMatchObject({
      status: 400,
      body: 'Missing node name',
    });
    const listed = parse(await api.get('/v1/catalog/node-services/n1')) as { Services: object[] };
    expect(listed.Services).toHaveLength(2);
    expect(parse(await api.get('/v1/catalog/node-services/nope'))).toEqual({
      Node: null,
      Services: null,
    });
  });

  test('an empty result is an empty list', async () => {
    for (const path of [
      'catalog/service/nope',
      'catalog/connect/web',
      'catalog/gateway-services/web',
      'health/ingress/web',
      'health/service/nope',
      'health/connect/web',
      'health/node/nope',
      'health/checks/nope',
      'health/state/bogus',
      'coordinate/nodes',
    ]) {
      const answer = await api.get(`/v1/${path}`);
      expect(answer, path).toMatchObject({ status: 200, body: '[]' });
      expect(Number(answer.headers['X-Consul-Index']), path).toBeGreaterThan(0);
    }
  });

  test('datacenters are listed in the order of the servers, without an index', async () => {
    api.requester.served.set('Catalog.Datacenters', () => ['dc2', 'dc1']);
    const answer = await api.get('/v1/catalog/datacenters');
    expect(answer.body).toBe('["dc2","dc1"]');
    expect(answer.headers).not.toHaveProperty('X-Consul-Index');
  });

  test('a change of another service does not wake a blocking query', async () => {
    const index = (await api.get('/v1/catalog/service/web')).headers['X-Consul-Index'];
    const waiting = api.get(`/v1/catalog/service/web?index=${index}`);
    await until(() => api.requester.waiterCount === 1);
    await register({ ...node, SkipNodeUpdate: true, Service: { Service: 'cache' } });
    expect(api.requester.waiterCount).toBe(1);
    await register({ ...node, SkipNodeUpdate: true, Service: { ...web, Port: 81 } });
    expect(parse(await waiting)).toMatchObject([{ ServicePort: 81 }, { ServicePort: 80 }]);
  });
});

describe('translated addresses', () => {
  const translated = {
    ...node,
    Datacenter: 'dc2',
    TaggedAddresses: { wan: '1.2.3.4' },
    Service: {
      ...web,
      Address: '10.0.0.5',
      TaggedAddresses: { wan: { Address: '5.6.7.8', Port: 0 } },
    },
  };

  test('are shown for other datacenters, but not inside the same one', async () => {
    await register(translated);
    await register({ ...translated, Datacenter: 'dc1' });
    expect(parse(await api.get('/v1/catalog/nodes?dc=dc2'))).toMatchObject([
      { Address: '1.2.3.4' },
    ]);
    expect(parse(await api.get('/v1/catalog/service/web?dc=dc2'))).toMatchObject([
      { Address: '1.2.3.4', ServiceAddress: '5.6.7.8', ServicePort: 80 },
    ]);
    expect(parse(await api.get('/v1/health/service/web?dc=dc2'))).toMatchObject([
      { Node: { Address: '1.2.3.4' }, Service: { Address: '5.6.7.8', Port: 80 } },
    ]);
    expect(parse(await api.get('/v1/catalog/service/web?dc=dc1'))).toMatchObject([
      { Address: '10.0.0.1', ServiceAddress: '10.0.0.5' },
    ]);
  });
});

describe('health', () => {
  beforeEach(async () => {
    await register({
      ...node,
      Service: web,
      Checks: [
        { CheckID: 'serfHealth', Name: 'Serf Health Status', Status: 'passing' },
        { CheckID: 'service:web-1', Name: 'c', Status: 'warning', ServiceID: 'web-1' },
      ],
    });
    await register({ Node: 'n2', Address: '10.0.0.2', Service: web });
    await register({
      Node: 'n2',
      Address: '10.0.0.2',
      Check: { CheckID: 'disk', Name: 'disk' },
    });
  });

  const nodesOf = async (query: string): Promise<unknown[]> => {
    const views = parse(await api.get(`/v1/health/service/web?${query}`));
    return (views as { Node: { Node: string } }[]).map((view) => view.Node.Node);
  };

  test('an instance is shown with the checks of its node and its own, whatever their status', async () => {
    const [first, second] = parse(await api.get('/v1/health/service/web')) as {
      Checks: { CheckID: string; Status: string }[];
    }[];
    expect(first?.Checks.map(({ CheckID }) => CheckID)).toEqual(['serfHealth', 'service:web-1']);
    expect(second?.Checks).toMatchObject([{ CheckID: 'disk', Status: 'critical' }]);
  });

  test('a check is shown with all fields', async () => {
    expect(parse(await api.get('/v1/health/checks/web'))).toEqual([
      {
        Node: 'n1',
        CheckID: 'service:web-1',
        Name: 'c',
        Status: 'warning',
        Notes: '',
        Output: '',
        ServiceID: 'web-1',
        ServiceName: 'web',
        ServiceTags: ['Prod', 'v1'],
        Type: '',
        Interval: '',
        Timeout: '',
        ExposedPort: 0,
        Definition: {},
        CreateIndex: 1,
        ModifyIndex: 1,
      },
    ]);
  });

  test('?passing leaves out instances with other checks', async () => {
    expect(await nodesOf('')).toEqual(['n1', 'n2']);
    expect(await nodesOf('passing=false')).toEqual(['n1', 'n2']);
    expect(await nodesOf('passing')).toEqual([]);
    expect(await nodesOf('passing=1')).toEqual([]);
    expect(await api.get('/v1/health/service/web?passing=maybe')).toMatchObject({
      status: 400,
      body: 'Invalid value for ?passing',
    });
  });

  test('a state selects the checks', async () => {
    const idsIn = async (state: string): Promise<unknown[]> =>
      (parse(await api.get(`/v1/health/state/${state}`)) as { CheckID: string }[]).map(
        ({ CheckID }) => CheckID,
      );
    expect(await idsIn('any')).toHaveLength(3);
    expect(await idsIn('passing')).toEqual(['serfHealth']);
    expect(await idsIn('warning')).toEqual(['service:web-1']);
    expect(await idsIn('critical')).toEqual(['disk']);
  });

  test('filters can use the fields of checks and services', async () => {
    expect(await nodesOf('filter=Checks.Status+%3D%3D+critical')).toEqual(['n2']);
    const answer = await api.get('/v1/health/node/n1?filter=Status+%3D%3D+passing');
    expect(parse(answer)).toMatchObject([{ CheckID: 'serfHealth' }]);
  });
});

describe('coordinates', () => {
  const at = (first: number): object => ({
    Vec: [first, 0, 0, 0, 0, 0, 0, 0],
    Error: 1.5,
    Adjustment: 0,
    Height: 0.001,
  });

  beforeEach(async () => {
    for (const [at_, name] of ['near', 'far', 'self'].entries()) {
      await register({ Node: name, Address: `10.0.0.${at_ + 1}`, Service: web });
    }
    for (const [name, place] of [
      ['self', 0],
      ['near', 1],
      ['far', 9],
    ] as const) {
      const body = { Node: name, Coord: at(place) };
      expect(await api.put('/v1/coordinate/update', body)).toMatchObject({ status: 200, body: '' });
    }
  });

  test('are shown as they were reported; an unknown node leads to 404', async () => {
    expect(parse(await api.get('/v1/coordinate/node/near'))).toEqual([
      { Node: 'near', Segment: '', Coord: at(1) },
    ]);
    expect(parse(await api.get('/v1/coordinate/nodes'))).toHaveLength(3);
    expect(parse(await api.get('/v1/coordinate/nodes?segment=other'))).toEqual([]);
    expect(await api.get('/v1/coordinate/node/nope')).toMatchObject({ status: 404, body: '' });
  });

  test('sort results by the distance from a node, inside its datacenter', async () => {
    const order = async (path: string): Promise<unknown[]> =>
      (parse(await api.get(path)) as { Node: string }[]).map(({ Node }) => Node);
    expect(await order('/v1/catalog/nodes')).toEqual(['far', 'near', 'self']);
    expect(await order('/v1/catalog/nodes?near=self')).toEqual(['self', 'near', 'far']);
    expect(await order('/v1/catalog/service/web?near=self')).toEqual(['self', 'near', 'far']);
    expect(await order('/v1/catalog/nodes?near=nope')).toEqual(['far', 'near', 'self']);
  });

  test('of datacenters name the area in which they were measured', async () => {
    api.requester.served.set('Coordinate.Datacenters', () => [
      { datacenter: 'dc2', areaId: 'wan', coordinates: [] },
    ]);
    expect(parse(await api.get('/v1/coordinate/datacenters'))).toEqual([
      { Datacenter: 'dc2', AreaID: 'wan', Coordinates: [] },
    ]);
  });

  test('of another form are refused', async () => {
    const body = { Node: 'near', Coord: { Vec: [1], Error: 1, Adjustment: 0, Height: 0 } };
    expect(await api.put('/v1/coordinate/update', body)).toMatchObject({ status: 400 });
  });

  test('may be switched off', async () => {
    const own = await new HttpHarness({ config: { disableCoordinates: true } }).start();
    expect(await own.get('/v1/coordinate/nodes')).toMatchObject({
      status: 401,
      body: 'Coordinate support disabled',
    });
    await own.stop();
  });
});
