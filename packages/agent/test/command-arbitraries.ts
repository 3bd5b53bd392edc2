import { fc } from '@fast-check/vitest';
import { eachField } from '../src/config/plain-fields.js';
import { type ServiceFields, serviceFields } from '../src/config/service-fields.js';
import type {
  CheckDefinition,
  CheckProbe,
  NodeDefinition,
  ServiceDefinition,
} from '../src/features/data/catalog/model.js';
import { aclCommand } from './acl-arbitraries.js';
import { federationCommand } from './federation-arbitraries.js';
import type { Command } from './support/commands.js';

/** Few names, so that commands often concern the same node. Some names differ only in letter case. */
const nodeName = fc.constantFrom('alpha', 'alpha', 'alpha', 'Alpha', 'beta', 'gämma');
const serviceName = fc.constantFrom('web', 'web', 'web', 'Web', 'db');
const serviceId = fc.constantFrom('web', 'web', 'web', 'WEB', 'db');
const checkId = fc.constantFrom('serfHealth', 'service:web', 'disk');
const status = fc.constantFrom('passing', 'warning', 'critical' as const);
const textMap = fc.dictionary(fc.constantFrom('env', 'rack', '1'), fc.constantFrom('a', 'b', ''), {
  maxKeys: 2,
  noNullPrototype: true,
});

/** Keys that nest or share a prefix. Some are not valid text. */
export const kvKey: fc.Arbitrary<string> = fc.oneof(
  fc
    .array(fc.constantFrom('a', 'b', 'ab', '/', '\xff', '\0'), { maxLength: 5 })
    .map((parts) => parts.join('')),
  fc.constantFrom('config/web/port', 'config/web', 'config/', 'config/db/host'),
  fc.constantFrom('global/a', 'global/\xff\xc3', 'global/', 'glob'),
);

const kvValue = fc.uint8Array({ maxLength: 3 }).map((bytes) => new Uint8Array(bytes));
const kvFlags = fc.oneof(fc.constant(0n), fc.constantFrom(0x2ddccbc058a50c18n, 2n ** 64n - 1n));
const kvWrite = { key: kvKey, value: kvValue, flags: kvFlags };

export const kvCommand: fc.Arbitrary<Command> = fc.oneof(
  { weight: 4, arbitrary: fc.record({ type: fc.constant('kv-set' as const), ...kvWrite }) },
  fc.record({
    type: fc.constant('kv-cas' as const),
    expectedIndex: fc.nat({ max: 30 }),
    ...kvWrite,
  }),
  { weight: 2, arbitrary: fc.record({ type: fc.constant('kv-delete' as const), key: kvKey }) },
  fc.record({
    type: fc.constant('kv-delete-cas' as const),
    key: kvKey,
    expectedIndex: fc.nat({ max: 30 }),
  }),
  fc.record({ type: fc.constant('kv-delete-tree' as const), prefix: kvKey }),
);

const node: fc.Arbitrary<NodeDefinition> = fc.record({
  node: nodeName,
  id: fc.constantFrom('', 'id-1', 'id-2'),
  address: fc.constantFrom('10.0.0.1', '10.0.0.2'),
  datacenter: fc.constant('dc1'),
  taggedAddresses: textMap,
  meta: textMap,
});

const locality = fc.record({ region: fc.constantFrom('', 'eu-1'), zone: fc.constant('b') });

const plainValues = {
  text: fc.constantFrom('', 'a'),
  flag: fc.boolean(),
  count: fc.nat(),
  duration: fc.nat(),
  texts: fc.subarray(['a', 'b']),
  textMap,
};

const plainFields = eachField(serviceFields, ({ name, type }) => [
  name,
  plainValues[type],
]) as unknown as { readonly [Name in keyof ServiceFields]: fc.Arbitrary<ServiceFields[Name]> };

const placelessService: fc.Arbitrary<ServiceDefinition> = fc.record({
  id: serviceId,
  service: serviceName,
  kind: fc.constant(''),
  tags: fc.subarray(['v1', 'V2', 'primary']),
  address: fc.constantFrom('', '10.1.0.1'),
  taggedAddresses: fc.constantFrom({}, { wan: { address: '1.2.3.4', port: 80 } }),
  meta: textMap,
  port: fc.nat({ max: 3 }),
  weights: fc.record({ passing: fc.constant(1), warning: fc.nat({ max: 1 }) }),
  ...plainFields,
});
const service: fc.Arbitrary<ServiceDefinition> = fc.oneof(
  placelessService,
  fc.tuple(placelessService, locality).map(([known, place]) => ({ ...known, locality: place })),
  placelessService.map((known) => ({
    ...known,
    kind: 'connect-proxy',
    proxy: { destinationServiceName: 'web', destinationServiceId: '', settings: '{"Mode":"x"}' },
  })),
  placelessService.map((known) => ({
    ...known,
    isConnectNative: true as const,
    ports: [{ name: 'http', port: known.port, isDefault: true }],
    failover: [{ datacenter: 'dc2', instanceCount: 3 }],
  })),
);

const plainProbe: fc.Arbitrary<CheckProbe> = fc.record({
  http: fc.constantFrom('', 'http://localhost'),
  method: fc.constant(''),
  body: fc.constant(''),
  header: fc.constantFrom({}, { Accept: ['text/plain', '*/*'] }),
  tcp: fc.constant(''),
  udp: fc.constant(''),
  grpc: fc.constant(''),
  tlsServerName: fc.constant(''),
  tlsSkipVerify: fc.boolean(),
  intervalMs: fc.constantFrom(0, 0.001, 10_000),
  timeoutMs: fc.constant(0),
  deregisterCriticalServiceAfterMs: fc.constant(60_000),
});
const settings = fc.constant('{"H2PING":"localhost:443"}');

const check: fc.Arbitrary<CheckDefinition> = fc.record({
  node: fc.constant(''),
  checkId,
  name: fc.constant('a check'),
  status,
  notes: fc.constant(''),
  output: fc.constantFrom('', 'ok'),
  serviceId: fc.oneof(fc.constant(''), { weight: 2, arbitrary: serviceId }),
  type: fc.constantFrom('', 'ttl'),
  interval: fc.constant('10s'),
  timeout: fc.constant(''),
  exposedPort: fc.constant(0),
  probe: fc.oneof(
    plainProbe,
    fc.tuple(plainProbe, settings).map(([plain, more]) => ({ ...plain, settings: more })),
  ),
});

export const registerCommand: fc.Arbitrary<Command> = fc.record(
  {
    type: fc.constant('register' as const),
    node,
    skipNodeUpdate: fc.boolean(),
    service,
    checks: fc.array(check, { maxLength: 2 }),
  },
  { requiredKeys: ['type', 'node', 'skipNodeUpdate', 'checks'], noNullPrototype: true },
);

const deregisterCommand: fc.Arbitrary<Command> = fc.record({
  type: fc.constant('deregister' as const),
  node: nodeName,
  serviceId: fc.oneof(fc.constant(''), serviceId),
  checkId: fc.oneof(fc.constant(''), checkId),
  datacenter: fc.constant(''),
});

const areaId = fc.constantFrom('area-1', 'area-2', 'area-3');
const relayTo = { relayTo: fc.subarray(['*', 'dc3', 'dc4'], { minLength: 1 }) };
const areaCommand: fc.Arbitrary<Command> = fc.oneof(
  fc.record({
    type: fc.constant('area-create' as const),
    id: areaId,
    datacenter: fc.constant('dc1'),
    peerDatacenter: fc.constantFrom('dc1', 'dc2', 'dc3'),
    retryJoin: fc.subarray(['10.1.2.3', '10.1.2.4:8300']),
    useTls: fc.boolean(),
    ...relayTo,
  }),
  fc.record({ type: fc.constant('area-update' as const), id: areaId, useTls: fc.boolean() }),
  fc.record({
    type: fc.constant('area-change' as const),
    id: areaId,
    useTls: fc.boolean(),
    retryJoin: fc.subarray(['10.1.2.3', '10.1.2.4:8300']),
    ...relayTo,
  }),
  fc.record({
    type: fc.constant('area-create-with-trust' as const),
    id: areaId,
    datacenter: fc.constant('dc1'),
    peerDatacenter: fc.constantFrom('dc2', 'dc3'),
    retryJoin: fc.subarray(['10.1.2.3']),
    useTls: fc.boolean(),
    isTenant: fc.constant(true),
  }),
  fc.record({
    type: fc.constant('area-change-with-trust' as const),
    id: areaId,
    useTls: fc.boolean(),
    retryJoin: fc.subarray(['10.1.2.3']),
    hasTokenInOverviews: fc.constant(true),
  }),
  fc.record({ type: fc.constant('area-delete' as const), id: areaId }),
);

const seconds = fc.constantFrom(0, 0.001, 0.5, Number.NaN);
const coordinateCommand: fc.Arbitrary<Command> = fc.record({
  type: fc.constant('coordinates' as const),
  coordinates: fc.array(
    fc.record({
      node: nodeName,
      segment: fc.constantFrom('', 'edge'),
      position: fc.record({
        vector: fc.array(seconds, { minLength: 7, maxLength: 8 }),
        error: fc.constant(1.5),
        adjustment: fc.constantFrom(0, -0.01),
        height: fc.constant(0.00001),
      }),
    }),
    { maxLength: 2 },
  ),
});

const reapCommand: fc.Arbitrary<Command> = fc.record({
  type: fc.constant('reap-tombstones' as const),
  upToIndex: fc.nat({ max: 30 }),
});

const sessionId = fc.constantFrom('session-1', 'session-2', 'Session-2', 'session-3');
export const sessionCommand: fc.Arbitrary<Command> = fc.oneof(
  fc.record({
    type: fc.constant('session-create' as const),
    id: sessionId,
    name: fc.constantFrom('', 'a lock'),
    node: nodeName,
    nodeChecks: fc.subarray(['serfHealth'], { maxLength: 1 }),
    serviceChecks: fc.constantFrom([], [], [{ id: 'service:web', namespace: '' }]),
    olderChecks: fc.constantFrom([], [], ['disk']),
    lockDelayNs: fc.constantFrom(0, 15e9, 90e9),
    isDeletingKeys: fc.boolean(),
    ttl: fc.constantFrom('', '15s'),
  }),
  fc.record({
    type: fc.constant('session-end' as const),
    ids: fc.array(sessionId, { maxLength: 2 }),
  }),
);

/** Commands on locks, and commands that end a lock delay. */
export const lockCommand: fc.Arbitrary<Command> = fc.oneof(
  {
    weight: 3,
    arbitrary: fc.record({
      type: fc.constantFrom('kv-acquire' as const, 'kv-release' as const),
      session: sessionId,
      datacenter: fc.constantFrom('dc1', 'dc2'),
      ...kvWrite,
    }),
  },
  fc.record({
    type: fc.constant('lock-delays-end' as const),
    ended: fc.array(
      fc.record({ key: kvKey, delayMs: fc.constant(0), modifyIndex: fc.nat({ max: 30 }) }),
      { maxLength: 2 },
    ),
  }),
);

/** Commands on the catalogue. */
export const catalogCommand: fc.Arbitrary<Command> = fc.oneof(
  { weight: 4, arbitrary: registerCommand },
  { weight: 2, arbitrary: deregisterCommand },
  coordinateCommand,
);

const queryName = fc.constantFrom('', 'web', 'Web', 'we');
const queryCommand: fc.Arbitrary<Command> = fc.oneof(
  fc.record({
    type: fc.constant('query-set' as const),
    isNew: fc.boolean(),
    isCalledLocal: fc.boolean(),
    query: fc.record({
      id: fc.constantFrom('query-1', 'query-2'),
      name: queryName,
      session: fc.constantFrom('', 'session-1', 'Session-2'),
      token: fc.constant(''),
      template: fc.record({
        type: fc.constantFrom('', 'name_prefix_match'),
        pattern: fc.constant(''),
        removesEmptyTags: fc.boolean(),
      }),
      service: fc.record({
        service: serviceName,
        failover: fc.record({
          nearestCount: fc.nat({ max: 1 }),
          datacenters: fc.subarray(['dc2', 'dc3']),
          targets: fc.constant([]),
        }),
        onlyPassing: fc.boolean(),
        ignoredCheckIds: fc.subarray(['disk']),
        near: fc.constantFrom('', '_agent'),
        tags: fc.subarray(['v1', '!v2']),
        nodeMeta: textMap,
        serviceMeta: textMap,
        isOfMesh: fc.boolean(),
      }),
      isGlobal: fc.boolean(),
      dnsTtl: fc.constantFrom('', '10s'),
    }),
  }),
  fc.record({
    type: fc.constant('query-delete' as const),
    id: fc.constantFrom('query-1', 'Query-2'),
  }),
);

const txnCommand: fc.Arbitrary<Command> = fc.record({
  type: fc.constant('txn' as const),
  datacenter: fc.constantFrom('', 'dc1'),
  operations: fc.array(
    fc.record({
      verb: fc.constantFrom('set', 'cas', 'get', 'delete', 'delete-tree', 'lock', 'check-index'),
      kv: fc.record({
        ...kvWrite,
        lockIndex: fc.constant(0),
        session: fc.constantFrom('', 'session-1'),
        createIndex: fc.constant(0),
        modifyIndex: fc.nat({ max: 9 }),
      }),
      node: fc.constant(undefined),
      service: fc.constant(undefined),
      check: fc.constant(undefined),
      sessionId: fc.constant(undefined),
    }),
    { maxLength: 3 },
  ),
});

/** Any command. */
export const anyCommand: fc.Arbitrary<Command> = fc.oneof(
  { weight: 3, arbitrary: kvCommand },
  { weight: 3, arbitrary: catalogCommand },
  areaCommand,
  reapCommand,
  { weight: 2, arbitrary: sessionCommand },
  queryCommand,
  txnCommand,
  { weight: 2, arbitrary: lockCommand },
  { weight: 3, arbitrary: federationCommand },
  { weight: 2, arbitrary: aclCommand },
);
