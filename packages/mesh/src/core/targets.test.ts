import { expect, test } from 'vitest';
import { parseServerName, serverNameOf } from './server-name.js';
import { type ResolverEntry, resolveTargets } from './targets.js';

const place = (service: string, datacenter = 'dc1', subset = '', filter = '') => ({
  ...{ service, datacenter, subset, filter },
});
const wanted = { service: 'web', datacenter: 'dc1', subset: '' };

function targetsOf(entries: Record<string, ResolverEntry>, given = wanted) {
  return resolveTargets(given, (service) => entries[service]);
}

test('a service without an entry is looked for where the caller says', () => {
  expect(targetsOf({})).toEqual([place('web')]);
});

test('a redirect leads to another service or datacenter, and its entry counts', () => {
  expect(targetsOf({ web: { Redirect: { Service: 'shop', Datacenter: 'dc2' } } })).toEqual([
    place('shop', 'dc2'),
  ]);
  const entries = {
    web: { Redirect: { Service: 'shop' } },
    shop: { DefaultSubset: 'v2', Subsets: { v2: { Filter: 'Service.Meta.version == v2' } } },
  };
  expect(targetsOf(entries)).toEqual([place('shop', 'dc1', 'v2', 'Service.Meta.version == v2')]);
});

test('redirects in a circle end', () => {
  const entries = { web: { Redirect: { Service: 'b' } }, b: { Redirect: { Service: 'web' } } };
  expect(targetsOf(entries)).toHaveLength(1);
});

test('failover targets follow in their order', () => {
  const datacenters = { Failover: { '*': { Datacenters: ['dc2', 'dc3'] } } };
  expect(targetsOf({ web: datacenters })).toEqual([
    place('web'),
    place('web', 'dc2'),
    place('web', 'dc3'),
  ]);
  const targets = [{ Service: 'spare' }, { Datacenter: 'dc3' }];
  expect(targetsOf({ web: { Failover: { '*': { Targets: targets } } } })).toEqual([
    place('web'),
    place('spare'),
    place('web', 'dc3'),
  ]);
  expect(targetsOf({ web: { Failover: { '*': { Service: 'spare' } } } })).toEqual([
    place('web'),
    place('spare'),
  ]);
});

test('the failover of a subset counts before that of all', () => {
  const entry = {
    Subsets: { v1: { Filter: 'a == b' } },
    Failover: { v1: { Datacenters: ['dc2'] }, '*': { Datacenters: ['dc3'] } },
  };
  expect(targetsOf({ web: entry }, { ...wanted, subset: 'v1' })).toEqual([
    place('web', 'dc1', 'v1', 'a == b'),
    place('web', 'dc2', 'v1', 'a == b'),
  ]);
  expect(targetsOf({ web: entry })).toEqual([place('web'), place('web', 'dc3')]);
});

test('a server name can be read back', () => {
  const trustDomain = '11111111-2222-3333-4444-555555555555.consul';
  for (const subset of ['', 'v1']) {
    const target = { service: 'db', subset, datacenter: 'dc2' };
    const name = serverNameOf(target, trustDomain);
    expect(parseServerName(name, trustDomain)).toEqual(target);
    expect(parseServerName(name, 'other.consul')).toBeUndefined();
  }
  expect(parseServerName(`internal.${trustDomain}`, trustDomain)).toBeUndefined();
  expect(parseServerName('', '')).toBeUndefined();
});

test.each([{ Peer: 'east' }, { Namespace: 'team' }, { Partition: 'p' }, { SamenessGroup: 'g' }])(
  'a destination with %j is not the local service of that name',
  (foreign) => {
    const db = { Service: 'db', ...foreign };
    expect(targetsOf({ web: { Redirect: db } })).toEqual([]);
    expect(targetsOf({ web: { Failover: { '*': db } } })).toEqual([place('web')]);
    const Targets = [db, { Service: 'spare', Namespace: 'default', Partition: 'default' }];
    expect(targetsOf({ web: { Failover: { '*': { Targets } } } })).toEqual([
      place('web'),
      place('spare'),
    ]);
  },
);
