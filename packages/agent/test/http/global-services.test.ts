import { VirtualClock } from '@konsul/simulation';
import { afterEach, beforeEach, expect, test } from 'vitest';
import {
  summaryInstances,
  summaryServices,
} from '../../src/features/data/catalog/lookup-endpoints.js';
import type { GlobalLookup, GlobalPiece } from '../../src/features/data/catalog/lookup-messages.js';
import type { ServiceHealth } from '../../src/features/data/catalog/service-health.js';
import { healthOfListed } from '../../src/features/data/summary/server/place.js';
import { RequestError } from '../../src/request/request-error.js';
import type { DnsBackend } from '../../src/surfaces/dns/backend.js';
import { createCatalogBackend } from '../../src/surfaces/dns/catalog-backend.js';
import { serviceWith } from '../support/definitions.js';
import { HttpHarness, parse } from './http-harness.js';

let api: HttpHarness;
let asked: GlobalLookup[];
let pieces: readonly GlobalPiece[];

const indexes = { createIndex: 0, modifyIndex: 0 };

function reported(datacenter: string, address: string): ServiceHealth {
  const node = { node: `n-${datacenter}`, id: '', address, datacenter: '', meta: {}, ...indexes };
  const taggedAddresses = { wan_ipv6: '2001:db8::2' };
  const service = serviceWith({ id: 'web', service: 'web', tags: ['v1'] });
  return healthOfListed(
    {
      node: { ...node, taggedAddresses },
      service: { ...service, node: '', ...indexes },
      hasWarning: false,
    },
    datacenter,
  );
}

const covered = { service: 'web', linkType: 'wan', passing: 3, warning: 0 };

beforeEach(async () => {
  api = await new HttpHarness().start();
  asked = [];
  pieces = [
    {
      covered: { ...covered, datacenter: 'dc1', ageMs: 0, linkType: 'own', passing: 0 },
      instances: [],
    },
    { covered: { ...covered, datacenter: 'dc2', ageMs: 250 }, instances: [] },
    { covered: undefined, instances: [reported('dc2', '192.0.2.2')] },
  ];
  api.requester.served.set(summaryInstances.name, (lookup: GlobalLookup) => {
    asked.push(lookup);
    return pieces;
  });
});
afterEach(() => api.stop());

function backendOf({ requester }: HttpHarness): DnsBackend {
  return createCatalogBackend({
    requester,
    clock: new VirtualClock(),
    datacenter: 'dc1',
    nodeName: 'n1',
    segment: '',
    translatesWanAddresses: false,
    allowStale: true,
    maxStaleMs: 0,
    onlyPassing: false,
    token: () => '',
  });
}

test('dc=* answers in the form of one datacenter, and names all in a header', async () => {
  const answer = await api.get('/v1/health/service/web?dc=*&passing&tag=v1');
  expect(answer.headers['X-Konsul-Datacenters']).toBe(
    'dc1;age=0ms;way=own;passing=0;warning=0, dc2;age=250ms;way=wan;passing=3;warning=0',
  );
  expect(parse(answer)).toEqual([
    {
      Node: expect.objectContaining({ Node: 'n-dc2', Address: '192.0.2.2', Datacenter: 'dc2' }),
      Service: expect.objectContaining({ ID: 'web', Service: 'web', Tags: ['v1'], Port: 80 }),
      Checks: [expect.objectContaining({ Name: 'Health in dc2', Status: 'passing' })],
    },
  ]);
  expect(asked).toMatchObject([{ scope: 'everywhere', passingOnly: true, tags: ['v1'] }]);
  const flat = parse(await api.get('/v1/catalog/service/web?dc=*')) as object[];
  expect(flat).toEqual([expect.objectContaining({ Datacenter: 'dc2', ServicePort: 80 })]);
});

test('the index rises with every change of the list, also when a former list returns', async () => {
  const all = pieces;
  const indexes: number[] = [];
  for (const list of [all, [], all, [], all]) {
    pieces = list;
    const { headers } = await api.get('/v1/health/service/web?dc=*');
    indexes.push(Number(headers['X-Consul-Index']));
  }
  expect(indexes).toEqual([...new Set(indexes)].sort((one, other) => one - other));
});

test('a caller that knows the list waits until it changes', async () => {
  const first = await api.get('/v1/health/service/web?dc=*');
  const index = first.headers['X-Consul-Index'];
  const waiting = api.get(`/v1/health/service/web?dc=*&index=${index}&wait=10s`);
  while (asked.length < 2) await new Promise((resolve) => setImmediate(resolve));
  pieces = pieces.slice(0, 2);
  while (asked.length < 3) {
    api.clock.advanceBy(1000);
    await new Promise((resolve) => setImmediate(resolve));
  }
  expect((await waiting).body).toBe('[]');
});

test('failover names the datacenters that take over', async () => {
  await api.get('/v1/health/service/web?failover=DC2,dc3');
  await api.get('/v1/health/service/web?failover');
  const targets = ['dc2', 'dc3'].map((datacenter) => ({ datacenter, instanceCount: 0 }));
  expect(asked).toMatchObject([
    { scope: 'failover', targets },
    { scope: 'own-failover', targets: [] },
  ]);
  expect(await api.get('/v1/health/service/web?failover=dc2&dc=dc3')).toMatchObject({
    status: 400,
  });
});

test('the names of all services are a map to their tags', async () => {
  api.requester.served.set(summaryServices.name, () => [{ service: 'web', tags: ['v1'] }]);
  expect(parse(await api.get('/v1/catalog/services?dc=*'))).toEqual({ web: ['v1'] });
  expect(await api.get('/v1/catalog/services?dc=*&filter=x')).toMatchObject({ status: 400 });
});

test('elsewhere dc=* is refused with the routes that know it', async () => {
  expect(await api.get('/v1/catalog/nodes?dc=*')).toMatchObject({
    status: 400,
    body: expect.stringContaining('/v1/health/service/NAME'),
  });
  expect(await api.get('/v1/health/service/web?dc=*&near=n1')).toMatchObject({
    status: 400,
    body: '?near works within one datacenter only',
  });
});

test('DNS follows the failover of a service, which keeps its name', async () => {
  const node = { Node: 'n1', Address: '10.0.0.1' };
  const service = { Service: 'web', Failover: [{ Datacenter: 'dc2', Targets: 1 }] };
  const check = { CheckID: 'c', Status: 'critical' };
  const body = { ...node, Service: service, Check: check };
  expect(await api.put('/v1/catalog/register', body)).toMatchObject({ status: 200 });
  const found = await backendOf(api).serviceInstances({
    service: 'web',
    tag: undefined,
    datacenter: undefined,
  });
  expect(found).toMatchObject({ value: [{ node: { datacenter: 'dc2' }, address: '192.0.2.2' }] });
  expect(asked).toMatchObject([{ scope: 'own-failover' }]);
});

test('DNS answers a global name with WAN addresses of the family that is asked for', async () => {
  const backend = backendOf(api);
  const ask = async (family?: 'ipv4' | 'ipv6'): Promise<unknown> => {
    const lookup = { service: 'web', tag: undefined, datacenter: 'global' };
    const found = await backend.serviceInstances(family ? { ...lookup, family } : lookup);
    return found.type === 'found' ? found.value : found;
  };
  expect(await ask('ipv4')).toMatchObject([{ address: '192.0.2.2', port: 80, rank: 1 }]);
  expect(await ask('ipv6')).toMatchObject([{ address: '2001:db8::2' }]);
  expect(await backend.datacenter('global')).toMatchObject({ type: 'found' });
  // If a real datacenter is called `global`, the name means that datacenter, and not all of them.
  api.requester.served.set(summaryInstances.name, () => {
    throw new RequestError('NOT_FOUND', 'a datacenter is called "global"');
  });
  expect(await ask()).toMatchObject({ type: 'missing' });
});
