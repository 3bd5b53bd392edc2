import { expect, test } from 'vitest';
import { checkWith, serviceWith } from '../../../../test/support/definitions.js';
import { StateLog } from '../../../../test/support/state-log.js';
import type { AclPermissions } from '../../../request/access-rule.js';
import { tableKey, toByteString } from '../../../store/byte-string.js';
import { allOf } from '../../../store/filtered.js';
import type { State } from '../../../store/state.js';
import { ignoredWatches } from '../../../store/watch-set.js';
import type { CheckStatus } from '../../data/catalog/model.js';
import { checkTable, serviceTable } from '../../data/catalog/table.js';
import { kvTable } from '../../data/kv/table.js';
import { explainService } from '../explain/explain-service.js';
import { countServices, judgeCounted } from './counted-services.js';
import { uiCauses, uiChanges } from './endpoints.js';
import { expiringCertificates } from './expiring-certificates.js';
import { uiInstanceSearch } from './instance-search.js';
import type { Change, CriticalCause } from './messages.js';
import { uiNode, uiNodes } from './nodes.js';
import {
  changeOf,
  changesOfEntry,
  changesOfRoutes,
  firstFailureOf,
  historyOfService,
  RecentChanges,
} from './recent-changes.js';
import { type DetailRequest, serviceDetail } from './service-detail.js';
import { causeView } from './views.js';

const mayReadWeb: AclPermissions = ({ resource, name }) =>
  resource === 'node' || (resource === 'service' && name === 'web');

/**
 * Three nodes, each with an instance of `web` and of `api`. Node `c` is down, `api` fails on `a`
 * and `b`, and `web` is degraded on `a`.
 */
function troubledState(): StateLog {
  const log = new StateLog();
  for (const node of ['a', 'b', 'c']) {
    const definition = { node, id: '', address: '10.0.0.1', datacenter: '' };
    for (const service of ['web', 'api']) {
      const isApiDown = service === 'api' && node !== 'c';
      const isWebPoor = service === 'web' && node === 'a';
      log.apply({
        type: 'register',
        node: { ...definition, taggedAddresses: {}, meta: {} },
        skipNodeUpdate: false,
        service: serviceWith({ id: service, service }),
        checks: [
          checkWith({ checkId: 'host', status: node === 'c' ? 'critical' : 'passing' }),
          checkWith({
            checkId: service,
            name: 'HTTP',
            serviceId: service,
            output: 'no route to the database',
            status: isApiDown ? 'critical' : isWebPoor ? 'warning' : 'passing',
          }),
        ],
      });
    }
  }
  return log;
}

function causesIn({ state }: StateLog, may: AclPermissions = () => true): readonly CriticalCause[] {
  return uiCauses.rule.show(uiCauses.read(state, {}, ignoredWatches).value, may).value.causes;
}

test('a search of instances tells a narrow token nothing of what it may not read', () => {
  const { state } = troubledState();
  const search = (name: string, may: AclPermissions) =>
    uiInstanceSearch.rule.show(
      allOf(uiInstanceSearch.read(state, { name }, ignoredWatches).value),
      may,
    );
  expect(search('api health:critical', () => true)).toMatchObject({
    value: { length: 3 },
    isTrimmed: false,
  });
  expect(search('health:critical', mayReadWeb).value).toEqual([{ service: 'web', node: 'c' }]);
  expect(search('api', mayReadWeb)).toEqual(search('nothing', mayReadWeb));
});

test('a dead node is one cause with all its services, and instances that fail alike share one', () => {
  expect(causesIn(troubledState())).toMatchObject([
    { service: '', nodes: ['c'], services: ['api', 'web'], instanceCount: 2 },
    { service: 'api', nodes: ['a', 'b'], checkName: 'HTTP', instanceCount: 2 },
    { service: 'web', nodes: ['a'], status: 'warning' },
  ]);
});

test('a cause shows all of the failures that the caller may read, and nothing of the others', () => {
  const log = new StateLog();
  for (const node of 'abcdefghij') {
    log.apply({
      type: 'register',
      node: { node, id: '', address: '10.0.0.1', datacenter: '', taggedAddresses: {}, meta: {} },
      skipNodeUpdate: false,
      service: serviceWith({ id: 'web', service: 'web' }),
      checks: ['one', 'two'].map((checkId) =>
        checkWith({ checkId, name: 'HTTP', serviceId: 'web', status: 'critical', output: node }),
      ),
    });
  }
  for (const own of ['b', 'j']) {
    const may: AclPermissions = ({ resource, name }) => resource === 'service' || name === own;
    expect(causesIn(log, may)).toMatchObject([{ nodes: [own], output: own, instanceCount: 1 }]);
  }
  expect(causesIn(troubledState(), mayReadWeb)).toMatchObject([
    { nodes: ['c'], services: ['web'], instanceCount: 1 },
    { service: 'web', status: 'warning' },
  ]);
});

test('a check that turns critical is remembered once, and one that begins well is not', () => {
  const log = troubledState();
  const before = log.state;
  const checks = [checkWith({ checkId: 'host', status: 'critical', output: 'gone' })];
  const node = { node: 'a', id: '', address: '10.0.0.1', datacenter: '' };
  const command = { type: 'register', skipNodeUpdate: true, checks } as const;
  log.apply({ ...command, node: { ...node, taggedAddresses: {}, meta: {} } });
  const touched = [{ table: 'checks', keys: [tableKey('a', 'host'), tableKey('b', 'host')] }];
  const found = changesOfEntry(before, log.state, touched);
  expect(found).toMatchObject([
    { node: 'a', before: 'passing', after: 'critical', detail: 'gone' },
  ]);
});

test('the return of a service is remembered once, and only after its loss', () => {
  const [empty, full] = [new StateLog().state, troubledState().state];
  const touched = [
    { table: serviceTable.name, keys: [tableKey('a', 'web'), tableKey('b', 'web')] },
  ];
  const recent = new RecentChanges();
  recent.add(changesOfEntry(empty, full, touched), 1);
  expect(recent.newestFirst).toEqual([]);
  recent.add(changesOfEntry(full, empty, touched), 2);
  recent.add(changesOfEntry(empty, full, touched), 3);
  expect(historyOfService(recent.newestFirst, 'web').slice(0, 2)).toMatchObject([
    { kind: 'instance', after: 'back', node: 'a' },
    { kind: 'service', after: 'gone' },
  ]);
});

test('a flapping check does not push an election out of the memory', () => {
  const recent = new RecentChanges();
  recent.add([changeOf('leader', 'a', 'elected')], 0);
  for (let at = 1; at <= 600; at += 1) recent.add([changeOf('check', 'HTTP', 'critical')], at);
  expect(recent.newestFirst).toHaveLength(201);
  expect(recent.newestFirst[0]).toMatchObject({ atMs: 600 });
  expect(recent.newestFirst.at(-1)).toMatchObject({ kind: 'leader' });
});

test('links that break, return or take a detour are changes, and unchanged ones are not', () => {
  const route = (...path: string[]) => ({ datacenter: path.at(-1) ?? '', path });
  const before = [route('hub'), route('dc2'), route('dc3')];
  const after = [route('hub'), route('hub', 'dc3'), route('dc4')];
  expect(changesOfRoutes(before, after, (lost) => `${lost} refuses`)).toMatchObject([
    { subject: 'dc2', after: 'lost', detail: 'dc2 refuses' },
    { subject: 'dc3', after: 'reached', detail: 'through hub' },
    { subject: 'dc4', after: 'reached', detail: '' },
  ]);
});

test('a failure begins with its first node, and a global key just before it is a suspect', () => {
  const check = (node: string, after: string, atMs: number) => ({
    ...changeOf('check', 'HTTP', after),
    ...{ node, service: 'web', atMs, before: after === 'critical' ? 'passing' : 'critical' },
  });
  const key = (name: string, atMs: number) => ({ ...changeOf('key', name, 'changed'), atMs });
  const changes = [
    key('global/web/later', 103_000),
    check('b', 'critical', 102_000),
    check('a', 'critical', 101_000),
    key('global/web/suspect', 100_000),
    check('a', 'passing', 90_000),
    check('a', 'critical', 80_000),
    key('global/web/old', 1000),
  ];
  const cause = { status: 'critical', service: 'web', checkName: 'HTTP', nodes: ['a', 'b'] };
  expect(firstFailureOf(changes, cause)?.atMs).toBe(101_000);
  expect(firstFailureOf(changes, { ...cause, nodes: ['c'] })).toBeUndefined();
  const keys = historyOfService(changes, 'Web').filter(({ kind }) => kind === 'key');
  expect(keys).toMatchObject([{ subject: 'global/web/suspect' }]);
});

/** Applies writes, each at its own second, and returns the changes that a server would remember. */
function changesAfter(...writes: readonly string[]): readonly Change[] {
  const log = new StateLog();
  const recent = new RecentChanges();
  const node = {
    node: 'a',
    id: '',
    address: '10.0.0.1',
    datacenter: '',
    taggedAddresses: {},
    meta: {},
  };
  for (const [at, write] of writes.entries()) {
    const before = log.state;
    const key = toByteString(write);
    if (write.startsWith('global/'))
      log.apply({ type: 'kv-set', key, value: new Uint8Array(), flags: 0n });
    else {
      const check = { checkId: 'c', name: 'HTTP', serviceId: 'web', status: write as CheckStatus };
      const service = serviceWith({ id: 'web', service: 'web' });
      log.apply({
        type: 'register',
        node,
        skipNodeUpdate: false,
        service,
        checks: [checkWith(check)],
      });
    }
    const touched = [
      { table: checkTable.name, keys: [tableKey('a', 'c')] },
      { table: kvTable.name, keys: [key] },
    ];
    recent.add(changesOfEntry(before, log.state, touched), at * 1000);
  }
  return recent.newestFirst;
}

test.each([
  ['passed before the change', 'passing global/web/a critical', 'global/web/a'],
  ['got worse in steps', 'passing global/web/a warning global/web/b critical', 'global/web/a'],
  ['has nothing to do with the key', 'passing global/webinar critical', undefined],
  ['is named by an earlier key', 'passing global/Web.json global/motd critical', 'global/Web.json'],
  ['never passed', 'global/web/a critical', undefined],
  ['was registered after the change', 'global/web/a passing critical', undefined],
  ['first passed after the change', 'critical global/web/a passing critical', undefined],
  ['had a warning before the change', 'passing warning global/web/a critical', undefined],
])('a check that %s (%s) is blamed on %s', (_, writes, blamed) => {
  const changes = changesAfter(...writes.split(' '));
  const cause = {
    status: 'critical',
    service: 'web',
    checkId: 'c',
    checkName: 'HTTP',
    output: '',
    nodes: ['a'],
    services: [],
    instanceCount: 1,
  };
  expect(causeView(cause, changes).JustBefore?.Subject).toBe(blamed);
  const keys = historyOfService(changes, 'web').filter(({ kind }) => kind === 'key');
  expect(keys.map(({ subject }) => subject)).toEqual(blamed === undefined ? [] : [blamed]);
});

test.each([
  ['key', 'global/pool-size', '', true],
  ['key', 'global/currency', '', false],
  ['entry', 'service-defaults', 'web', true],
  ['entry', 'service-defaults', 'mail', false],
  ['entry', 'service-intentions', 'db', true],
  ['entry', 'proxy-defaults', 'global', true],
])('the %s %s %s may have caused a failure of web: %s', (kind, subject, service, isSuspect) => {
  const failure = {
    ...changeOf('check', 'HTTP', 'critical'),
    service: 'web',
    before: 'passing',
    detail: 'db: POOL_SIZE is 0',
    atMs: 2,
  };
  const change = { ...changeOf(kind, subject, 'changed'), service, atMs: 1 };
  expect(historyOfService([failure, change], 'web').includes(change)).toBe(isSuspect);
});

test('callers learn only of changes whose subject they may read', () => {
  const changes = [
    { ...changeOf('check', 'HTTP', 'critical'), node: 'a', service: 'web' },
    { ...changeOf('check', 'HTTP', 'critical'), node: 'a', service: 'db' },
    { ...changeOf('entry', 'service-defaults', 'changed'), service: 'web' },
    { ...changeOf('entry', 'service-intentions', 'changed'), service: 'web' },
    changeOf('key', 'global/secret', 'changed'),
    changeOf('link', 'dc2', 'lost'),
  ].map((change) => ({ ...change, atMs: 1 }));
  expect(uiChanges.rule.show(changes, mayReadWeb).value).toEqual([changes[0], changes[2]]);
});

test('a node shows its own health, and only the instances that the caller may read', () => {
  const { state } = troubledState();
  expect(allOf(uiNodes.read(state, {}, ignoredWatches).value)).toMatchObject([
    { Node: 'a', Status: 'passing', InstanceCount: 2 },
    { Node: 'b', Status: 'passing' },
    { Node: 'c', Status: 'critical' },
  ]);
  const { value } = uiNode.read(state, { name: 'C' }, ignoredWatches);
  expect(uiNode.rule.show(value, mayReadWeb)).toMatchObject({
    isTrimmed: true,
    value: { checks: [{ CheckID: 'host' }], instances: [{ service: 'web', isOfNode: true }] },
  });
});

test('an expiring certificate is listed once, with all nodes that report it', () => {
  const Expires = '2027-02-01T00:00:00.000Z';
  const evidence = `tls.https.ca_file CN=a is valid until ${Expires}`;
  const condition = { name: 'authority-expiring', subject: '', service: '', sinceWallMs: 1 };
  expect(
    expiringCertificates([
      { ...condition, node: 'a', evidence },
      { ...condition, node: 'b', evidence: `security_file is valid until ${Expires}; ${evidence}` },
      { ...condition, node: 'c', evidence, name: 'cert-file-usage' },
    ]),
  ).toEqual([
    { Name: 'tls.https.ca_file CN=a', Expires, Nodes: ['a', 'b'] },
    { Name: 'security_file', Expires, Nodes: ['b'] },
  ]);
});

test('instances are counted by the worst check of them and of their node', () => {
  expect(allOf(countServices(troubledState().state, ignoredWatches).value)).toEqual([
    { service: 'api', passing: 0, warning: 0, critical: 3 },
    { service: 'web', passing: 1, warning: 1, critical: 1 },
  ]);
});

/** Registers the proxy of `web` on a node, with one upstream. */
function addProxy(log: StateLog, node: string, status: CheckStatus): void {
  const settings = JSON.stringify({ Upstreams: [{ DestinationName: 'db', LocalBindPort: 9191 }] });
  const proxy = { destinationServiceName: 'web', destinationServiceId: 'web', settings };
  log.apply({
    type: 'register',
    node: { node, id: '', address: '10.0.0.1', datacenter: '', taggedAddresses: {}, meta: {} },
    skipNodeUpdate: true,
    service: serviceWith({ id: 'side', service: 'side', kind: 'connect-proxy', proxy }),
    checks: [checkWith({ checkId: 'side', serviceId: 'side', status })],
  });
}

test('the list of services, the page of a service and explain have one verdict', () => {
  const log = troubledState();
  const verdictOfWeb = (): string => {
    const counted = allOf(countServices(log.state, ignoredWatches).value).find(
      ({ service }) => service === 'web',
    );
    const { verdict } = detailOf(log.state, { name: 'web', node: '' }, () => true);
    expect(counted && judgeCounted(counted).verdict).toEqual(verdict);
    expect(explainService(log.state, 'web', () => true)?.verdict).toEqual(verdict);
    return `${verdict.status}: ${verdict.title}`;
  };
  expect(verdictOfWeb()).toBe('warning: 2 of 3 instances count as healthy');
  addProxy(log, 'a', 'critical');
  addProxy(log, 'c', 'passing');
  expect(verdictOfWeb()).toBe('critical: Calls through the service mesh fail');
  addProxy(log, 'b', 'passing');
  expect(verdictOfWeb()).toBe('warning: 2 of 3 instances count as healthy');
});

test('an instance without a proxy that listens on loopback does not count against the proxies', () => {
  const passing = (count: number) => ({ passing: count, warning: 0, critical: 0 });
  const { verdict } = judgeCounted({ service: 'web', ...passing(2), mesh: passing(1) }, () => 1);
  expect([verdict.status, verdict.title]).toEqual([
    'warning',
    '1 of 2 instances counts as healthy',
  ]);
});

test('the details of a service sum up only what the caller may read', () => {
  const log = new StateLog();
  for (const node of ['a', 'b', 'c']) {
    const resting = {
      checkId: '_service_maintenance:web',
      serviceId: 'web',
      status: 'critical',
      notes: 'new disk',
    } as const;
    log.apply({
      type: 'register',
      node: { node, id: '', address: '10.0.0.1', datacenter: '', taggedAddresses: {}, meta: {} },
      skipNodeUpdate: false,
      service: serviceWith({ id: 'web', service: 'web', tags: ['v1'], meta: { rack: node } }),
      checks: node === 'b' ? [checkWith(resting)] : [],
    });
    addProxy(log, node, 'passing');
  }
  const request = { name: 'web', node: 'c' };
  expect(detailOf(log.state, request, ({ name }) => name !== 'a')).toMatchObject({
    labels: [
      { Key: '', Value: 'v1', InstanceCount: 2 },
      { Key: 'rack', Value: 'b' },
      { Key: 'rack', Value: 'c' },
    ],
    upstreams: [{ Name: 'db', Address: '127.0.0.1:9191' }],
    maintenance: [
      { Node: 'c', Enabled: false },
      { Node: 'b', Enabled: true, Reason: 'new disk' },
    ],
  });
  expect(detailOf(log.state, request, mayReadWeb).upstreams).toEqual([]);
  expect(detailOf(log.state, request, () => false)).toEqual(
    detailOf(new StateLog().state, request, () => false),
  );
});

function detailOf(state: State, request: DetailRequest, may: AclPermissions) {
  return serviceDetail(explainService(state, request.name, may), request, may);
}
