import { VirtualClock } from '@konsul/simulation';
import { beforeEach, describe, expect, test } from 'vitest';
import { catalogRegister } from '../src/features/data/catalog/endpoints.js';
import { setEntry } from '../src/features/mesh/config-entries/commands.js';
import { configApply, configGet } from '../src/features/mesh/config-entries/endpoints.js';
import type { JsonObject } from '../src/features/mesh/config-entries/table.js';
import { RequestError } from '../src/request/request-error.js';
import { entryOf } from '../src/store/command-set.js';
import type { DnsBackend } from '../src/surfaces/dns/backend.js';
import { createCatalogBackend } from '../src/surfaces/dns/catalog-backend.js';
import { parseDnsName } from '../src/surfaces/dns/name.js';
import { MemoryRequester } from './http/memory-requester.js';
import { checkWith, serviceWith } from './support/definitions.js';

const Subsets = {
  v1: { Filter: 'Service.Meta.version == v1' },
  v2: { Filter: 'Service.Meta.version == v2', OnlyPassing: true },
};

let requester: MemoryRequester;
let backend: DnsBackend;

/** Registers an instance on a node of its own, whose name is `SERVICE-VERSION-DATACENTER`. */
async function register(node: string, status: 'passing' | 'warning' | 'critical' = 'passing') {
  const [service = '', version = '', datacenter = ''] = node.split('-');
  const request = {
    type: 'register',
    node: { node, id: '', address: '10.0.0.1', datacenter, taggedAddresses: {}, meta: {} },
    skipNodeUpdate: false,
    service: serviceWith({ id: service, service, tags: [`t${version}`], meta: { version } }),
    checks: [checkWith({ node, checkId: 'up', serviceId: service, status })],
  } as const;
  await requester.write(catalogRegister, request, { datacenter });
}

async function writeResolver(name: string, content: JsonObject, datacenter = 'dc1'): Promise<void> {
  const entry = { kind: 'service-resolver', name, content };
  const change = { entry, isConditional: false, expectedIndex: 0 };
  await requester.write(configApply, change, { datacenter });
}

/**
 * Looks up a DNS name. Returns the nodes of its instances that are not critical, or the outcome's
 * type if the lookup found nothing.
 */
async function find(name: string): Promise<unknown> {
  const { lookup } = parseDnsName(`${name}.consul.`, ['consul.'], false);
  if (lookup.type !== 'service') throw new Error(`${name} is no service`);
  const outcome = await backend.serviceInstances(lookup);
  if (outcome.type !== 'found') return outcome.type;
  return outcome.value.filter(({ status }) => status !== 'critical').map(({ node }) => node.node);
}

beforeEach(async () => {
  const clock = new VirtualClock();
  requester = new MemoryRequester(clock);
  backend = createCatalogBackend({
    ...{ requester, clock, datacenter: 'dc1', nodeName: 'node-1', segment: '', token: () => '' },
    ...{ translatesWanAddresses: false, allowStale: true, maxStaleMs: 0, onlyPassing: false },
  });
  for (const node of ['db-v1-dc1', 'db-v2-dc1', 'db-v1-dc2', 'db-v2-dc2']) await register(node);
});

describe('a service-resolver entry in DNS', () => {
  test('redirects a name, also along a chain and to another datacenter', async () => {
    await writeResolver('sql', { Redirect: { Service: 'store' } });
    await writeResolver('store', { Redirect: { Service: 'db', Datacenter: 'DC2' } });
    expect(await find('sql.service')).toEqual(['db-v1-dc2', 'db-v2-dc2']);
    expect(await find('tv2.sql.service')).toEqual(['db-v2-dc2']);
  });

  test('leads to no local service if it names a peer or another namespace', async () => {
    await writeResolver('sql', { Redirect: { Service: 'db', Peer: 'east' } });
    expect(await find('sql.service')).toBe('missing');
    await writeResolver('sql', {
      Failover: { '*': { Targets: [{ Service: 'db', Namespace: 'team' }] } },
    });
    expect(await find('sql.service')).toEqual([]);
  });

  test('ends a circle of redirects that an older release has stored', async () => {
    await writeResolver('a', { Redirect: { Service: 'b' } });
    const entry = { kind: 'service-resolver', name: 'b', content: { Redirect: { Service: 'a' } } };
    const holder = requester.holderOf('dc1');
    holder.apply(
      entryOf(setEntry, { entry, isConditional: false, expectedIndex: 0 }),
      holder.appliedIndex + 1,
    );
    expect(await find('a.service')).toEqual([]);
  });

  test('chooses the default subset, unless the name has a subset or a tag', async () => {
    await writeResolver('db', { Subsets, DefaultSubset: 'v1' });
    expect(await find('db.service')).toEqual(['db-v1-dc1']);
    expect(await find('v2.subset.db.service')).toEqual(['db-v2-dc1']);
    expect(await find('tv2.db.service')).toEqual(['db-v2-dc1']);
    expect(await find('v3.subset.db.service')).toEqual([]);
    expect(await find('subset.db.service')).toBe('branch');
    await register('db-v2-dc1', 'warning');
    expect(await find('v2.subset.db.service')).toEqual([]);
  });

  test('fails over in its order while no instance is healthy, and comes back', async () => {
    const Failover = { '*': { Datacenters: ['nowhere', 'dc2'] } };
    await writeResolver('db', { Subsets, DefaultSubset: 'v1', Failover });
    await register('db-v1-dc1', 'critical');
    expect(await find('db.service')).toEqual(['db-v1-dc2']);
    await register('db-v1-dc1');
    expect(await find('db.service')).toEqual(['db-v1-dc1']);
  });

  test('leaves a name with a datacenter alone, except for a subset that it names', async () => {
    for (const datacenter of ['dc1', 'dc2'])
      await writeResolver('db', { Subsets, Redirect: { Service: 'other' } }, datacenter);
    expect(await find('db.service.dc1')).toEqual(['db-v1-dc1', 'db-v2-dc1']);
    expect(await find('v2.subset.db.service.dc2')).toEqual(['db-v2-dc2']);
  });

  test('is absent in a linked Consul, where a subset is a plain tag', async () => {
    const read = requester.read.bind(requester);
    const refusal = new RequestError('INVALID', 'runs Consul', { reason: 'RUNS_CONSUL' });
    requester.read = (endpoint, ...rest) =>
      endpoint.name === configGet.name ? Promise.reject(refusal) : read(endpoint, ...rest);
    expect(await find('v2.subset.db.service.dc2')).toEqual([]);
  });

  test.each([
    [{ Subsets: { v1: { Filter: 'Service.Nope == 1' } } }, 'Subsets.v1.Filter: '],
    [{ Subsets: { 'V.1': {} } }, 'the name "V.1" must have'],
    [{ DefaultSubset: 'v1' }, 'DefaultSubset: "v1" is not among the Subsets of "db"'],
    [{ Redirect: { Service: 'x' }, Failover: { '*': {} } }, 'put it into the entry of "x"'],
    [{ Failover: { v3: { Service: 'x' } } }, 'Failover: "v3" is not among'],
    [{ Failover: { '*': { Targets: [{ ServiceSubset: 'v3' }] } } }, 'ServiceSubset: "v3"'],
    [{ Failover: { '*': { Datacenters: 'dc2' } } }, 'must be a list of names'],
  ])('is refused if it is %j', async (content, text) => {
    await expect(writeResolver('db', content)).rejects.toThrow(text);
  });
});
