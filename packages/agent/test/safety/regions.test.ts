import { RouterError } from '@konsul/federation-router';
import { describe, expect, test, vi } from 'vitest';
import { finish, pass } from '../../../../test/support/steps.js';
import { createDatacenterRules } from '../../src/agent/datacenter-rules.js';
import { serviceTable } from '../../src/features/data/catalog/table.js';
import { kvGet } from '../../src/features/data/kv/endpoints.js';
import { lockTable } from '../../src/features/data/kv/table.js';
import { InstanceFinder } from '../../src/features/data/summary/server/instance-finder.js';
import { configTable, entryKey } from '../../src/features/mesh/config-entries/table.js';
import { intentionAccess } from '../../src/features/mesh/intentions/access.js';
import { intentionCheck } from '../../src/features/mesh/intentions/endpoints.js';
import { forbiddenPlaces } from '../../src/features/operations/regions/forbidden-places.js';
import { Pins } from '../../src/features/operations/regions/server/pins.js';
import { regionRule } from '../../src/features/operations/regions/server/region-rule.js';
import { writeRegion } from '../../src/features/operations/regions/server/write-region.js';
import { snapshotSave } from '../../src/features/operations/snapshots/endpoints.js';
import { outsideName, residencyOf } from '../../src/features/residency.js';
import type { AclDemand } from '../../src/request/access-rule.js';
import { openAuthorizer } from '../../src/request/authorizer.js';
import { rightsKeyOf } from '../../src/request/lists/rights-key.js';
import { ignoredWatches } from '../../src/store/watch-set.js';
import { noRelays } from '../support/datacenter-rules.js';
import { serviceWith } from '../support/definitions.js';
import { callOf, Datacenter, kvSet, rights } from './datacenter.js';

const CONTENT = { Datacenters: ['dc*'], KeyPrefixes: ['eu/'], Services: ['pay'] };
const ENTRY = { kind: 'region', name: 'eu', content: CONTENT };
const INDEXES = { createIndex: 1, modifyIndex: 1 };
const REFUSAL = 'Permission denied by region';

/** dc1 and dc2 are inside the region, and `us` is outside. */
function inside(): Datacenter {
  const holder = new Datacenter();
  holder.edit((transaction) => {
    const redirect = (name: string, Service: string) => ({
      kind: 'service-resolver',
      name,
      content: { Redirect: { Service } },
    });
    for (const entry of [ENTRY, redirect('pay', 'second'), redirect('second', 'third')])
      transaction.table(configTable).put({ ...entry, ...INDEXES });
    transaction
      .table(serviceTable)
      .put({ ...serviceWith({ id: 'pay', service: 'pay' }), node: 'host', ...INDEXES } as never);
    transaction.table(lockTable).put({ key: 'eu/lock', session: 'holder' } as never);
  });
  return holder;
}

const holder = inside();
const border = residencyOf(holder.state, 'dc1')!;
const ruleWith = (blocker?: string) =>
  regionRule({ datacenter: 'dc1', holder, blocker: () => blocker });
const rightsVia = (route: string[], blocker?: string, isGranted = true) =>
  ruleWith(blocker).restrict!(
    callOf(kvGet, { key: 'open' }, { route }),
    rights(() => isGranted),
  );

test.each<AclDemand>([
  { resource: 'key', name: 'eu/a', access: 'read' },
  { resource: 'key', name: 'e', access: 'write', isPrefix: true },
  { resource: 'service', name: 'PAY', access: 'read' },
  { resource: 'service', name: 'pay-sidecar-proxy', access: 'read' },
  { resource: 'service', name: '', access: 'read', isPrefix: true },
  { resource: 'node', name: 'host', access: 'write' },
  { resource: 'session', name: 'holder', access: 'write' },
])('a call that was outside anywhere cannot $access $resource $name', (demand) => {
  expect(rightsVia(['dc2'])(demand)).toBe(true);
  for (const route of [['us'], ['us', 'dc2'], ['dc2', 'us'], [outsideName('dc2')]])
    expect(rightsVia(route)(demand), route.join()).toBe(false);
});

test("other data needs only the token's rights", () => {
  const demand = { resource: 'key', name: 'open', access: 'read' } as const;
  expect([true, false].map((isGranted) => rightsVia(['us'], undefined, isGranted)(demand))).toEqual(
    [true, false],
  );
});

test.each(['key', 'service'] as const)(
  'a datacenter that does not know its regions shows no %s',
  (resource) => {
    expect(() => rightsVia(['dc2'], 'copying')({ resource, name: 'open', access: 'read' })).toThrow(
      'until it knows its regions',
    );
  },
);

test.each([
  ['KVS.Get', { key: 'eu/a' }],
  ['KVS.List', { prefix: 'eu/' }],
  ['KVS.ListKeys', { prefix: 'eu/' }],
  ['KVS.Apply', kvSet('eu/a')],
  ['KVS.Apply', { type: 'kv-delete-tree', prefix: 'eu/' }],
  ['Txn.Read', { operations: [{ kv: { key: 'open' } }, { kv: { key: 'eu/a' } }] }],
  ['Txn.Apply', { operations: [{ service: serviceWith({ service: 'pay' }) }] }],
  ['Txn.Apply', { operations: [{ sessionId: 'holder' }] }],
  ['Session.Apply', { type: 'session-destroy', ids: ['holder'] }],
  ['Catalog.Register', { service: serviceWith({ service: 'pay' }) }],
  ['Catalog.ServiceNodes', { service: 'pay' }],
  ['Catalog.ConnectNodes', { service: 'pay' }],
  ['Health.ServiceNodes', { service: 'pay' }],
  ['Health.ConnectNodes', { service: 'pay' }],
  ['Health.ServiceChecks', { name: 'pay' }],
  ['Summary.Instances', { service: 'pay' }],
  ['PreparedQuery.Instances', { service: { service: 'pay' } }],
])("%s about the region's data crosses the border in neither direction", (name, request) => {
  const via = (...route: string[]) => ({ endpoint: { name }, request, options: { route } });
  expect(() =>
    ruleWith().restrict!(
      via('us') as never,
      rights(() => true),
    ),
  ).toThrow(REFUSAL);
  for (const asked of [via(), via('dc2')])
    expect(border.exitRefusal(asked, 'us')).toContain(REFUSAL);
  expect(border.exitRefusal(via(), 'dc2')).toBeUndefined();
});

test('the callers of a service stay inside, also through redirects', () => {
  expect(
    ['pay', 'second', 'third', 'open'].map((name) => border.forbidsFailover(name, 'us')),
  ).toEqual([true, true, true, false]);
  expect(border.callerRefusal('pay', 'us')).toContain(REFUSAL);
  expect([border.confines('pay'), border.isOutside('us'), border.callerDatacenters('pay')]).toEqual(
    [true, true, [['dc*']]],
  );
});

test.each(['us', 'dc2'])(
  'a call for %s is sent neither to nor through an outsider',
  async (datacenter) => {
    const asked: string[] = [];
    const relays = { ...noRelays, relaysTo: () => [{ datacenter: 'us', hasRoute: () => true }] };
    const parts = {
      datacenter: 'dc1',
      role: holder,
      authorizer: openAuthorizer,
      relays,
      clock: holder.clock,
    };
    const forwarder = {
      outcome: (_: unknown, answer: unknown) => answer,
      async toServers(_: unknown, to: string) {
        asked.push(to);
        throw new RouterError('NO_PATH_TO_DATACENTER', 'no link');
      },
    };
    const send = createDatacenterRules(parts as never).outbound({ forwarder } as never);
    await expect(
      finish(holder.clock, send(callOf(kvGet, { key: 'eu/a' }, { datacenter }))),
    ).rejects.toThrow(REFUSAL);
    expect(asked).not.toContain('us');
  },
);

test("another datacenter's watch follows the regions", () => {
  const own = inside();
  const endpoint = ruleWith().wrapRead!(
    kvGet as never,
    callOf(kvGet, {}, { route: ['us'] }),
    vi.fn(),
  );
  const watch = own.createWatchSet();
  const wake = vi.fn();
  endpoint.read(own.state, { key: 'open' }, watch);
  watch.onFire(wake);
  own.edit((transaction) => transaction.table(configTable).delete(entryKey('region', 'eu')));
  expect(wake).toHaveBeenCalled();
});

describe('a region', () => {
  function serverOf(own: Datacenter, datacenter = 'dc1') {
    const requester = { write: vi.fn(async () => true), serve: vi.fn(async () => '') };
    const propose = async (entry: Uint8Array) => own.apply(entry, own.appliedIndex + 1);
    const server = {
      holder: own,
      context: own.context({ datacenter }),
      consensus: { isLeading: true, propose },
      requester: () => requester,
      use: () => ({ datacenters: () => ['dc1', 'dc2', 'us'] }),
    } as never;
    const change = (isDeleted: boolean, route: string[] = []) =>
      writeRegion(server, { entry: ENTRY, isDeleted } as never, { token: '', route } as never);
    return { ...requester, server, change };
  }

  test('outlasts its entry until a caller inside releases it', async () => {
    const own = inside();
    const { server, change } = serverOf(own);
    const pins = new Pins(server);
    pins.begin();
    await pass(own.clock);
    own.edit((transaction) => transaction.table(configTable).delete(entryKey('region', 'eu')));
    await expect(change(true, ['us'])).rejects.toThrow(REFUSAL);
    const isKept = async (origin: string, came: string) => {
      await pins.replace({ name: 'eu', wanted: undefined, origin: [origin] }, [came]);
      return residencyOf(own.state, 'dc1') !== undefined;
    };
    expect([
      await isKept('us', 'dc2'),
      await isKept('dc2', 'us'),
      await isKept('dc2', 'dc2'),
    ]).toEqual([true, true, false]);
    pins.stop();
  });

  test('is not deleted from outside', async () => {
    await expect(serverOf(holder).change(true, ['us'])).rejects.toThrow(REFUSAL);
    await expect(serverOf(holder, 'us').change(true)).rejects.toThrow(REFUSAL);
  });

  test('is written only if its datacenters can enforce it, and succeeds only if they do', async () => {
    const { serve, write, change } = serverOf(new Datacenter());
    serve.mockRejectedValueOnce(new Error('no answer'));
    await expect(change(false)).rejects.toThrow('until all its servers can enforce it');
    expect(write).not.toHaveBeenCalled();
    serve.mockImplementation(async () => (write.mock.lastCall ? 'not pinned' : ''));
    await expect(change(false)).rejects.toThrow('may enforce the previous one');
  });
});

test("an outsider gets no backup, no shared list, and no connection to the region's service", () => {
  const [{ state }, may, watch] = [holder, rightsVia(['us']), holder.createWatchSet()];
  expect(snapshotSave.rule.authorise({}, state, may)).toContain(REFUSAL);
  expect(rightsKeyOf(Object.assign(may, { rules: { describe: () => '' } }))).toBeUndefined();
  const check = {
    source: 'web',
    destination: 'pay',
    isAuthorization: true,
    datacenters: ['us', 'dc1'],
  };
  expect(intentionCheck.read(state, check, watch).value).toMatchObject([{ action: 'deny' }]);
  expect(
    intentionAccess.read(state, { service: 'pay', datacenter: 'dc1' }, watch).value,
  ).toMatchObject({ regions: [{ datacenters: ['dc*'] }] });
});

test('a global name leads to no outsider, no tenant, and no datacenter that is hidden from the caller', () => {
  const own = inside();
  own.addTenant('dc3');
  const others = ['dc2', 'dc3', 'dc4', 'us'];
  const known = {
    find: () => others.map((datacenter) => ({ datacenter, body: new Uint8Array() })),
    lost: () => [],
  };
  const use = () => ({ mayLearn: (_: string, datacenter: string) => datacenter !== 'dc4' });
  const server = { holder: own, context: own.context(), router: { datacenters: () => [] }, use };
  const finder = new InstanceFinder({ server, fetcher: { others, known } } as never);
  expect(finder.placesOf('pay', 'dc5')).toMatchObject([{ datacenter: 'dc2' }]);
});

test('last known answers may cross the border of a region in neither direction', () => {
  const forbidden = (datacenter: string, others: readonly string[]): readonly string[] => {
    const places = others.flatMap((one) =>
      ['pay', 'web', ''].map((service) => ({ service, datacenter: one })),
    );
    const { value } = forbiddenPlaces.read(holder.state, { datacenter, places }, ignoredWatches);
    return value.map((place) => `${place.service}.${place.datacenter}`);
  };
  expect(forbidden('dc1', ['dc2', 'us'])).toEqual(['pay.us']);
  expect(forbidden('us', ['dc2', 'asia'])).toEqual(['pay.dc2']);
});
