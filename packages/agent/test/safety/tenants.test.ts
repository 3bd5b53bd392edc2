import { describe, expect, test, vi } from 'vitest';
import { createDatacenterRules } from '../../src/agent/datacenter-rules.js';
import { AGENTLESS_META } from '../../src/features/data/catalog/agentless-nodes.js';
import { withHeldNote } from '../../src/features/data/catalog/held-expiry.js';
import { kvApply, kvGet } from '../../src/features/data/kv/endpoints.js';
import { QueryRunner } from '../../src/features/data/queries/server/query-runner.js';
import { queryTable } from '../../src/features/data/queries/table.js';
import { federationStatus } from '../../src/features/global/federation/endpoints.js';
import { ExitRule } from '../../src/features/links/tenants/server/exit-rule.js';
import { grantRule } from '../../src/features/links/tenants/server/grants.js';
import { TenantPortGuard } from '../../src/features/links/tenants/server/tenant-port-guard.js';
import type { Call } from '../../src/request/call.js';
import { requestEnvelopeCodec } from '../../src/request/envelope-codec.js';
import { InboundCalls } from '../../src/request/inbound-calls.js';
import { RequestError } from '../../src/request/request-error.js';
import { noRelays } from '../support/datacenter-rules.js';
import { queryWith } from '../support/definitions.js';
import { callOf, Datacenter, kvSet, rights } from './datacenter.js';

const hub = new Datacenter({});
for (const name of ['acme', 'other']) hub.addTenant(name);
const CLOSED = { reason: 'CLOSED_TO_TENANTS' };

describe('a call that arrives at a hub', () => {
  /** Returns the options with which the call goes on. */
  async function arrive(from: string, fields: object = {}, failure?: Error) {
    const relays = { ...noRelays, mayRelay: (neighbour: string) => neighbour !== 'dc3' };
    const calls = new InboundCalls({
      datacenter: 'dc1',
      endpoints: new Map([kvGet, federationStatus].map((one) => [one.name, one])),
      filters: createDatacenterRules({ datacenter: 'dc1', role: hub, relays } as never).inbound,
      route: async ({ options }: Call) => (failure ? Promise.reject(failure) : options),
    } as never);
    const { options, body } = callOf(kvGet, { key: 'a' });
    const bytes = requestEnvelopeCodec.encode({
      ...options,
      endpoint: kvGet.name,
      body,
      ...fields,
    });
    return await calls.answerLong(bytes, {
      peer: { datacenter: from },
      signal: new AbortController().signal,
    });
  }

  test.each([
    {},
    { tenant: 'other' },
    { route: ['other'] },
    { route: ['dc2'] },
    { node: 'server' },
  ])('belongs to the tenant that sent it, although it claims %j', async (claim) => {
    expect(await arrive('acme', claim)).toMatchObject({
      tenant: 'acme',
      route: ['acme'],
      node: '',
    });
  });

  test("stays a tenant's through a relay and through a follower", async () => {
    expect(await arrive('dc2', { route: ['acme'] })).toMatchObject({ tenant: 'acme' });
    expect(await arrive('dc1', { tenant: 'former' })).toMatchObject({ tenant: 'former' });
    expect(await arrive('ACME')).toMatchObject({ tenant: 'acme' });
  });

  test('from a tenant reaches no other datacenter, and no closed endpoint', async () => {
    await expect(arrive('acme', { datacenter: 'dc2' })).rejects.toThrow('no calls of a tenant');
    await expect(arrive('acme', { endpoint: federationStatus.name })).rejects.toMatchObject(CLOSED);
  });

  test('is relayed by the rights of its sender, not of its claimed origin', async () => {
    await expect(arrive('dc3', { datacenter: 'dc4', route: ['dc2'] })).rejects.toThrow(
      'no calls from "dc3"',
    );
  });

  test.each([
    new RequestError('NOT_READY', 'dc2'),
    new RequestError('DATACENTER_UNREACHABLE', 'dc2'),
    new RequestError('DENIED', 'dc2', { reason: 'REGION' }),
    new Error('dc2'),
  ])('tells a tenant no names in the error %s', async (failure) => {
    await expect(arrive('acme', {}, failure)).rejects.toMatchObject({
      message: expect.not.stringContaining('dc2'),
    });
  });

  test('needs a link, and from a tenant reaches no method beside requests', () => {
    const guard = new TenantPortGuard(hub.context().config, { holder: hub } as never);
    const method = guard.direct('other', async () => new Uint8Array());
    const from = (datacenter: string) =>
      method({ peer: { datacenter }, certifiedDatacenter: datacenter } as never, new Uint8Array());
    expect(() => from('dc2')).not.toThrow();
    expect(() => from('acme')).toThrow('closed to tenants');
    expect(() => from('unlinked')).toThrow('has no link');
  });
});

describe('a tenant', () => {
  const judge = (call: Call, may = rights(() => true)) =>
    grantRule('dc1', hub).restrict!(call, may);
  const tenant = 'acme';

  test("needs a token of the hub, and gets that token's rights as untrusted ones", () => {
    const call = callOf(kvApply, kvSet('a'), { tenant });
    for (const bearer of [undefined, { isAnonymous: true }])
      expect(() =>
        judge(
          call,
          rights(() => true, { bearer }),
        ),
      ).toThrow('needs a token');
    const may = judge(
      call,
      rights(() => false),
    );
    expect([may.isUntrusted, may({ resource: 'key', name: 'a', access: 'read' })]).toEqual([
      true,
      false,
    ]);
  });

  test.each([
    ['write a global key', kvApply, kvSet('global/a')],
    ['delete the global keys', kvApply, { type: 'kv-delete-tree', prefix: 'global/' }],
    ['take a lock', kvApply, { ...kvSet('a'), type: 'kv-acquire' }],
    ['release a lock', kvApply, { ...kvSet('a'), type: 'kv-release' }],
    ['make the hub ask its primary', kvGet, { key: 'global/a' }],
  ])('cannot %s', (_, endpoint, request) => {
    expect(() => judge(callOf(endpoint, request, { tenant, consistency: 'consistent' }))).toThrow(
      'closed to tenants',
    );
  });

  test('reads by the confined form of an endpoint', () => {
    const endpoint = { confine: () => kvGet } as never;
    expect(grantRule('dc1', hub).wrapRead!(endpoint, callOf(kvGet, {}, { tenant }), judge)).toBe(
      kvGet,
    );
  });
});

describe("the hub's token does not leave", () => {
  const exitRule = (isCurrent: boolean) =>
    new ExitRule({
      datacenter: 'dc1',
      state: () => hub.state,
      authorizer: { mayBeOwn: () => isCurrent },
      router: { datacenters: () => [] },
      relays: { ...noRelays, pathsTo: (to: string) => [['outsider', to]] },
      endpoints: new Map(),
      isCurrent: async () => isCurrent,
    } as never);
  const read = { key: 'a' };

  test.each([
    ['in a call that names a tenant', kvGet, read, { isNamed: true }, true],
    ['from a server that may not know it yet', kvGet, read, { isNamed: true }, false],
    ['in an overview of a tenant', kvGet, read, { isOverview: true }, true],
    [
      'in an overview through an outsider',
      kvGet,
      read,
      { isOverview: true, datacenter: 'dc2' },
      true,
    ],
    ['in the body of a lookup', kvGet, { key: 'secret' }, {}, true],
    ['in a read of access control', { ...kvGet, name: 'ACL.TokenRead' }, read, {}, true],
    ['in a write', kvApply, kvSet('a'), {}, true],
  ])('%s', async (_, endpoint, request, options, isCurrent) => {
    const send = vi.fn();
    const call = callOf(endpoint, request, { datacenter: 'acme', token: 'secret', ...options });
    await expect(exitRule(isCurrent).send(call, send)).rejects.toBeInstanceOf(RequestError);
    expect(send).not.toHaveBeenCalled();
  });

  test('when an overview falls back to a relay outside the federation', () => {
    const call = callOf(kvGet, read, { datacenter: 'dc2', token: 'secret', isOverview: true });
    expect(exitRule(true).relayRefusal(call, 'outsider')).toContain('left out');
  });
});

test.each([
  [
    'runs for a tenant with its own token, and without failover',
    'acme',
    [{ token: 'own', tenant: 'acme' }],
  ],
  [
    'takes no tenant for a near datacenter',
    undefined,
    [{ token: 'stored' }, { datacenter: 'dc2' }],
  ],
  [
    'with held instances runs for a tenant without failover',
    'acme',
    [{ token: 'own', tenant: 'acme' }],
  ],
  [
    'with held instances takes no tenant for a near datacenter',
    undefined,
    [{ token: 'stored' }, { datacenter: 'dc2' }],
  ],
])('a prepared query %s', async (title, tenant, expected) => {
  const query = queryWith({
    id: '10000000-0000-4000-8000-000000000000',
    name: 'q',
    token: 'stored',
  });
  const service = { ...query.service, failover: { nearestCount: 2, datacenters: [], targets: [] } };
  hub.edit((one) =>
    one.table(queryTable).put({ ...query, service, createIndex: 1, modifyIndex: 1 }),
  );
  const runner = new QueryRunner({
    datacenters: () => ['other', 'dc2'],
    ...hub.context(),
    datacenter: 'dc1',
    state: () => hub.state,
    returns: { step: () => 0 },
  } as never);
  const held = {
    node: { id: '', meta: AGENTLESS_META },
    checks: [{ type: 'ttl', output: withHeldNote('', 0) }],
  };
  const value = title.includes('held') ? [held] : [];
  const read = vi.fn(async (..._: unknown[]) => ({ value }));
  runner.connect({ read } as never);
  await runner.run({ idOrName: 'q' } as never, { token: 'own', tenant });
  expect(read.mock.calls.map(([, , options]) => options)).toMatchObject(expected);
});
