import { expect, test } from 'vitest';
import { PENDING, TableSource } from '../../test/table-source.js';
import type { SidecarPlan } from './mesh-plan.js';
import { decideAccess, planAccess } from './plan-access.js';
import { planSidecar } from './plan-sidecar.js';

const ACCESS = { Intentions: [], DefaultAllow: true, Regions: [] };
const Upstreams = [{ DestinationName: 'db', LocalBindPort: 9191, Config: { protocol: 'grpc' } }];

function planOf(proxy: object, answers: object = {}) {
  const settings = { DestinationServiceName: 'web', LocalServicePort: 8080, Upstreams, ...proxy };
  const registration = { ID: 'p', Kind: 'connect-proxy', Port: 21_000, Proxy: settings };
  const source = new TableSource({
    ...{ 'agent/service/p': registration, 'connect/access/web': ACCESS },
    'agent/connect/ca/leaf/web': { CertPEM: 'leaf', PrivateKeyPEM: 'key' },
    ...answers,
  });
  return planSidecar(source, { id: 'p', datacenter: 'dc1' });
}

test('a registration wins over the defaults of its service, and those over the defaults of all', () => {
  const Config = { protocol: 'http2', local_connect_timeout_ms: 1, a: 1, b: 1 };
  const answers = {
    'config/proxy-defaults/global': { Config },
    'config/service-defaults/web': { Protocol: 'http', LocalConnectTimeoutMs: 2 },
  };
  expect(planOf({ Config: { b: 2 } }, answers)).toMatchObject({
    inbound: { listen: { port: 21_000 }, protocol: 'http', connectTimeoutMs: 2 },
    certificates: { trustDomain: 'x.consul', certificatePem: 'leaf', privateKeyPem: 'key' },
    upstreams: [{ name: 'db:127.0.0.1:9191', listen: { port: 9191 }, protocol: 'grpc' }],
    ...{ config: { a: 1, b: 2 }, warnings: [] },
  });
  expect(planOf({ Config: { protocol: 'tcp' } }, answers)).toMatchObject({
    inbound: { protocol: 'tcp' },
  });
});

test('access rules wait neither for upstreams nor for certificates', () => {
  const answers = { 'health/connect/db': PENDING, 'agent/connect/ca/leaf/web': PENDING };
  expect(planOf({}, answers)).toMatchObject({
    ...{ upstreams: undefined, certificates: undefined },
    access: { isAllowedByDefault: true },
  });
});

test("values out of Envoy's bounds in stored entries are replaced, and get a warning", () => {
  const LoadBalancer = { Policy: 'least_request', LeastRequestConfig: { ChoiceCount: 1 } };
  const Routes = [{ Match: { HTTP: { PathRegex: '(' } } }, { Destination: { Service: '\ud800' } }];
  const Paths = [9191, 70_000].map((ListenerPort) => ({ Path: '/', ListenerPort }));
  const answers = {
    'config/service-resolver': [{ Name: 'db', LoadBalancer }],
    'config/service-router': [{ Name: 'db', Routes }],
    'config/service-defaults/web': { Expose: { Paths } },
  };
  const routes = [[], [{ balancing: { choiceCount: 2 } }]].map((targets) => ({
    shares: [{ targets }],
  }));
  expect(planOf({}, answers)).toMatchObject({
    upstreams: [{ routes }],
    exposed: [],
    warnings: [
      'already listens on the port 9191',
      '1 to 65535',
      'service-router of "db", Routes[0] is left out',
      'service-resolver of "db", ChoiceCount',
    ].map((part) => expect.stringContaining(part)),
  });
});

test('a socket path that is too long for Envoy leaves the other ports working', () => {
  const [longest, tooLong] = [`/${'a'.repeat(106)}`, `/a${'é'.repeat(53)}`];
  const sockets = [longest, tooLong].map((LocalBindSocketPath) => ({
    DestinationName: 'db',
    LocalBindSocketPath,
  }));
  expect(planOf({ Upstreams: sockets, LocalServiceSocketPath: tooLong })).toMatchObject({
    inbound: undefined,
    upstreams: [{ listen: { path: longest } }],
    warnings: ['takes no calls', '"db" is left out'].map((part) => expect.stringContaining(part)),
  });
});

test('the entries of an upstream lead to at most 1,000 targets, and its own come first', () => {
  const names = Array.from({ length: 1500 }, (_, at) => `s${at}`);
  const plansOf = (answers: object) => {
    const plan = planOf({}, answers) as SidecarPlan;
    expect(plan.warnings).toEqual([expect.stringContaining('"db" lead to more than 1000 targets')]);
    return plan.upstreams?.[0]?.routes.map(({ shares }) => shares.flatMap((one) => one.targets));
  };
  const Routes = names.map((Service) => ({ Destination: { Service } }));
  const routed = plansOf({ 'config/service-router': [{ Name: 'db', Routes }] });
  expect(routed?.flat().map(({ service }) => service)).toEqual([...names.slice(0, 999), 'db']);
  const Failover = { '*': { Datacenters: names } };
  expect(plansOf({ 'config/service-resolver': [{ Name: 'db', Failover }] })?.[0]).toHaveLength(
    1000,
  );
  const Splits = names.slice(0, 100).map((Service) => ({ Service, Weight: 1 }));
  const multiplied = plansOf({
    'config/service-splitter': [{ Name: 'db', Splits }],
    'config/service-router': [{ Name: 'db', Routes: names.map(() => ({})) }],
  });
  expect(multiplied?.map(({ length }) => length)).toEqual(Array(200).fill(100));
});

test('exposed paths get their ports, and settings without an effect get a warning', () => {
  const Paths = [{ Path: '/health', ListenerPort: 21_500, LocalPathPort: 81 }, { Path: '/x' }];
  const Intentions = [{ SourceName: 'shop', Permissions: [{ Action: 'allow' }] }];
  const answers = { 'connect/access/web': { ...ACCESS, Intentions } };
  expect(planOf({ Expose: { Checks: true, Paths } }, answers)).toMatchObject({
    exposed: [{ listen: { port: 21_500 }, path: '/health', local: { port: 81 }, protocol: 'http' }],
    warnings: ['"shop" has Permissions', 'Expose.Checks', 'Expose.Paths[1]'].map((part) =>
      expect.stringContaining(part),
    ),
  });
});

test('a missing or invalid registration is named, and a failed read is neither', () => {
  expect(planOf({}, { 'agent/service/p': undefined })).toMatchObject({ type: 'missing' });
  expect(planOf({ Upstreams: [{ DestinationName: 'db' }] })).toMatchObject({
    ...{ type: 'invalid', message: expect.stringContaining('needs a LocalBindPort') },
    access: { isAllowedByDefault: true },
  });
  expect(planOf({}, { 'agent/service/p': new Error('away') })).toBeUndefined();
  expect(planOf({}, { 'connect/access/web': new Error('no leader') })).toBeUndefined();
});

test('with an agent that cannot tell the default and the regions, only allowed neighbours pass', () => {
  const web = [{ SourceName: 'shop', Action: 'allow' }];
  const source = new TableSource({ 'connect/intentions/match?by=destination&name=web': { web } });
  const plan = planAccess(source, { service: 'web', datacenter: 'dc1' });
  const decisions = ['dc1/svc/shop', 'dc2/svc/shop', 'dc1/svc/other'].map(
    (end) => plan && decideAccess(plan, `spiffe://x.consul/ns/default/dc/${end}`),
  );
  expect([plan?.isExact, ...decisions]).toEqual([false, true, false, false]);
});
