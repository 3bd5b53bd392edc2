import { expect, test } from 'vitest';
import { instancesAt, PENDING, TableSource } from '../../test/table-source.js';
import type { Wanted } from './index.js';
import type { Calling } from './mesh-plan.js';
import { planUpstream } from './plan-upstream.js';

type Answers = Readonly<Record<string, unknown>>;
type Options = Partial<Wanted> & { proxy?: Calling['proxy']; protocol?: string };

function planOf(answers: Answers | TableSource, options: Options = {}) {
  const { proxy = 'envoy', protocol, ...wanted } = options;
  return planUpstream(answers instanceof TableSource ? answers : new TableSource(answers), {
    calling: { service: 'web', datacenter: 'dc1', proxy },
    wanted: { service: 'db', subset: '', datacenters: [], gatewayMode: '', ...wanted },
    protocol,
  });
}

const shareOf = (answers: Answers, options?: Options) =>
  planOf(answers, options)?.routes.at(-1)?.shares[0];
const hostsOf = (answers: Answers, options?: Options) =>
  shareOf(answers, options)?.targets.flatMap(({ addresses }) => addresses.map(({ host }) => host));

const FAR = {
  'health/connect/db?dc=dc2': instancesAt('instance'),
  'health/service/mesh-gateway': instancesAt('local'),
  'health/service/mesh-gateway?dc=dc2': instancesAt('remote'),
};
const REGION = 'connect/region/db?target=dc2';
const TO_DC2 = { datacenters: ['dc2'] };

test('a target has its server name, its identity, its timeout and its WAN addresses', () => {
  const wan = { Address: 'wan', Port: 443 };
  const TaggedAddresses = { grpc: { Address: 'grpc://10.7.0.1:9000', Port: 9000 }, wan };
  const Service = { Address: 'lan', Port: 1, TaggedAddresses, Weights: { Passing: 7 } };
  const resolver = { Name: 'DB', ConnectTimeout: '2s', Subsets: { v2: { Filter: 'two' } } };
  const answers = {
    'config/service-resolver': [resolver],
    'health/connect/db?dc=dc2&filter=two': [{ Node: {}, Service }],
  };
  expect(shareOf(answers, { ...TO_DC2, subset: 'v2' })?.targets).toEqual([
    {
      ...{ name: 'db/v2/dc2', service: 'db', subset: 'v2', datacenter: 'dc2', filter: 'two' },
      serverName: 'v2.db.default.dc2.internal.x.consul',
      identity: 'spiffe://x.consul/ns/default/dc/dc2/svc/db',
      addresses: [{ host: 'wan', port: 443, weight: 7 }],
      ...{ connectTimeoutMs: 2000, isThroughGateway: false, isKnown: true },
    },
  ]);
  expect(shareOf(answers, { subset: 'V2' })?.targets[0]?.filter).toBe('two');
});

test('a warning gives an instance its weight for warnings, unless its subset has OnlyPassing', () => {
  const instance = (Address: string, statuses: readonly string[], Warning = 2) => ({
    Node: { Address },
    Service: { Address: '', Port: 80, Weights: { Passing: 5, Warning } },
    Checks: statuses.map((Status) => ({ Status })),
  });
  const answers = {
    'config/service-resolver': [{ Name: 'db', Subsets: { strict: { OnlyPassing: true } } }],
    'health/connect/db': [
      instance('well', ['passing']),
      instance('warned', ['passing', 'warning']),
      instance('weightless', ['warning'], 0),
      instance('failed', ['warning', 'critical']),
    ],
  };
  for (const proxy of ['built-in', 'envoy'] as const) {
    expect(shareOf(answers, { proxy })?.targets[0]?.addresses).toEqual([
      { host: 'well', port: 80, weight: 5 },
      { host: 'warned', port: 80, weight: 2 },
    ]);
    expect(hostsOf(answers, { proxy, subset: 'STRICT' })).toEqual(['well']);
  }
});

test("another datacenter calls the node's WAN address, unless the service has an address", () => {
  const Node = { Address: 'lan', TaggedAddresses: { wan: 'wan' } };
  const list = ['', 'own'].map((Address) => ({ Node, Service: { Address, Port: 80 } }));
  const answers = { 'health/connect/db': list, 'health/connect/db?dc=dc2': list };
  expect([hostsOf(answers), hostsOf(answers, TO_DC2)]).toEqual([
    ['lan', 'own'],
    ['wan', 'own'],
  ]);
});

test.each([
  ['', 'remote'],
  ['none', 'instance'],
  ['local', 'local'],
  ['remote', 'remote'],
] as const)('the gateway mode "%s" leads to the %s address', (gatewayMode, host) => {
  for (const proxy of ['built-in', 'envoy'] as const) {
    expect(hostsOf(FAR, { ...TO_DC2, gatewayMode, proxy })).toEqual([host]);
    const forbidden = { ...FAR, [REGION]: { Allowed: false, Reason: 'outside' } };
    expect(shareOf(forbidden, { ...TO_DC2, gatewayMode, proxy })).toMatchObject({
      targets: [{ addresses: [] }],
      problem: { message: 'outside' },
    });
  }
});

test('only the built-in proxy gets a gateway that has no known instance behind it', () => {
  const answers = { ...FAR, 'health/connect/db?dc=dc2': [] };
  expect(hostsOf(answers, { ...TO_DC2, proxy: 'built-in' })).toEqual(['remote']);
  expect(hostsOf(answers, TO_DC2)).toEqual([]);
});

test('no gateway is used while the regions are unknown', () => {
  const answers = { ...FAR, [REGION]: new Error('no leader') };
  expect(hostsOf(answers, TO_DC2)).toEqual(['instance']);
  expect(shareOf(answers, { ...TO_DC2, gatewayMode: 'remote' })).toMatchObject({
    targets: [{ addresses: [], isKnown: false }],
    problem: { message: 'no leader' },
  });
});

test('all lists are asked for together, but none before the config entries are known', () => {
  const listsAsked = (answers: Answers): readonly string[] => {
    const source = new TableSource(answers);
    expect(planOf(source, { datacenters: ['dc1', 'dc2'] })).toBeUndefined();
    return [...source.asked].filter((path) => /^(health|connect)/.test(path));
  };
  expect(listsAsked({ 'health/connect/db': PENDING })).toEqual([
    ...['health/connect/db', REGION, 'health/connect/db?dc=dc2'],
    'health/service/mesh-gateway?dc=dc2',
  ]);
  expect(listsAsked({ 'config/service-resolver': PENDING })).toEqual([]);
  expect(listsAsked({ 'config/service-router': new Error('no leader') })).toEqual([]);
});

test('the most specific protocol wins', () => {
  const ofAll = { 'config/proxy-defaults/global': { Config: { protocol: 'http' } } };
  const ofUpstream = { ...ofAll, 'config/service-defaults/db': { Protocol: 'GRPC' } };
  const UpstreamConfig = {
    Defaults: { Protocol: 'tcp' },
    Overrides: [{ Name: 'DB', Protocol: 'http2' }],
  };
  const ofCaller = { ...ofUpstream, 'config/service-defaults/web': { UpstreamConfig } };
  const protocols = [{}, ofAll, ofUpstream, ofCaller].map((one) => planOf(one)?.protocol);
  expect(protocols).toEqual(['tcp', 'http', 'grpc', 'http2']);
  expect(planOf(ofCaller, { service: 'other' })?.protocol).toBe('tcp');
  expect(planOf(ofCaller, { protocol: 'http' })?.protocol).toBe('http');
  expect(planOf(ofCaller, { proxy: 'built-in' })?.protocol).toBe('tcp');
});

test('a router gives routes with retries, timeouts and header changes, unless the protocol is tcp', () => {
  const HTTP = {
    ...{ PathPrefix: '/admin', Methods: ['get'] },
    Header: [{ Name: 'x-debug', Exact: '1', Invert: true }],
    QueryParam: [{ Name: 'v', Present: true }],
  };
  const Destination = {
    ...{ Service: 'admin', PrefixRewrite: '/', RequestTimeout: '1.5s', NumRetries: 2 },
    ...{ RetryOnStatusCodes: [503], RequestHeaders: { Remove: ['Cookie'] } },
  };
  const Routes = [{ Match: { HTTP }, Destination }, { Destination: { Namespace: 'team' } }];
  const answers = {
    'config/service-router': [{ Name: 'db', Routes }],
    'config/service-resolver': [{ Name: 'db', RequestTimeout: '9s' }],
    'config/service-splitter': [
      {
        Name: 'admin',
        Splits: [{ Weight: 100, Service: 'inner', RequestHeaders: { Set: { A: '1', B: '1' } } }],
      },
      { Name: 'inner', Splits: [{ Weight: 100, RequestHeaders: { Set: { b: '2' } } }] },
    ],
  };
  const routes = planOf(answers, { protocol: 'http' })?.routes;
  expect(routes).toMatchObject([
    {
      match: {
        ...{ path: { type: 'prefix', text: '/admin' }, methods: ['GET'] },
        headers: [{ name: 'x-debug', type: 'exact', text: '1', isInverted: true }],
        queryParameters: [{ name: 'v', type: 'present' }],
      },
      ...{ prefixRewrite: '/', requestTimeoutMs: 1500, requestHeaders: { remove: ['cookie'] } },
      retry: { count: 2, onConnectFailure: false, onStatusCodes: [503] },
      shares: [{ service: 'inner', share: 1, requestHeaders: { set: { a: '1', b: '2' } } }],
    },
    { shares: [{ name: 'db//foreign', targets: [] }] },
    { match: { path: { text: '/' } }, requestTimeoutMs: 9000, shares: [{ name: 'db/' }] },
  ]);
  expect(planOf(answers)?.routes).toEqual(routes?.slice(-1));
});

test('a caller without a proxy gets the addresses of the service itself', () => {
  const answers = { ...FAR, 'health/service/db?dc=dc2': instancesAt('plain') };
  expect(hostsOf(answers, { ...TO_DC2, proxy: 'none' })).toEqual(['plain']);
});

test('a prepared query names the target', () => {
  const found = { Service: 'db', Datacenter: 'dc2', Nodes: instancesAt('best') };
  const answers = { 'query/best/execute?connect=true': found };
  expect(shareOf(answers, { service: 'best', isQuery: true })?.targets).toMatchObject([
    { serverName: 'db.default.dc2.internal.x.consul', addresses: [{ host: 'best' }] },
  ]);
});

test('a malformed resolver is named as the problem', () => {
  const answers = {
    'config/service-resolver': [{ Name: 'db', Failover: { '*': { Datacenters: 'dc2' } } }],
  };
  expect(shareOf(answers)?.problem?.message).toContain('its service-resolver is not usable');
});
