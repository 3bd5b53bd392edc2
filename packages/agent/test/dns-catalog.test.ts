import { VirtualClock } from '@konsul/simulation';
import { beforeEach, describe, expect, test, vi } from 'vitest';
import { catalogRegister } from '../src/features/data/catalog/endpoints.js';
import type {
  CheckDefinition,
  NodeDefinition,
  ServiceDefinition,
} from '../src/features/data/catalog/model.js';
import type { DnsBackend } from '../src/surfaces/dns/backend.js';
import { createCatalogBackend } from '../src/surfaces/dns/catalog-backend.js';
import { MemoryRequester } from './http/memory-requester.js';
import { checkWith, serviceWith } from './support/definitions.js';

let requester: MemoryRequester;
let backend: DnsBackend;
const datacenter = undefined;

async function register(
  node: Partial<NodeDefinition> & { readonly node: string },
  service?: Partial<ServiceDefinition>,
  checks: readonly CheckDefinition[] = [],
): Promise<void> {
  const whole = {
    id: '',
    address: '10.0.0.1',
    datacenter: 'dc1',
    taggedAddresses: {},
    meta: {},
    ...node,
  };
  const ofService = serviceWith({ id: 'web', service: 'web', ...service });
  await requester.write(catalogRegister, {
    type: 'register',
    node: whole,
    skipNodeUpdate: false,
    ...(service === undefined ? {} : { service: ofService }),
    checks,
  });
}

beforeEach(() => {
  const clock = new VirtualClock();
  requester = new MemoryRequester(clock);
  backend = createCatalogBackend({
    requester,
    clock,
    datacenter: 'dc1',
    nodeName: 'node-1',
    segment: '',
    translatesWanAddresses: true,
    allowStale: true,
    maxStaleMs: 0,
    onlyPassing: false,
    token: () => '',
  });
});

const addressOf = async (found: Promise<unknown>): Promise<unknown> =>
  ((await found) as { value: { address: string } }).value.address;

describe('a service with named ports', () => {
  const ports = [
    { name: 'http', port: 80, isDefault: true },
    { name: 'Admin', port: 81, isDefault: false },
  ];
  const lookup = { service: 'web', tag: undefined, datacenter };

  test('is found by the name of a port, with that port', async () => {
    await register({ node: 'a' }, { ports });
    await register({ node: 'b' }, {});
    const portsOf = async (port?: string): Promise<unknown> => {
      const named = port === undefined ? {} : { port };
      const found = await backend.serviceInstances({ ...lookup, ...named });
      return found.type === 'found' ? found.value.map((instance) => instance.port) : found;
    };
    expect(await portsOf()).toEqual([80, 80]);
    expect(await portsOf('admin')).toEqual([81]);
    expect(await portsOf('other')).toEqual([]);
  });

  test('has names below `port`, for resolvers that ask label by label', async () => {
    await register({ node: 'a' }, { ports });
    expect(await backend.serviceInstances({ ...lookup, tag: 'port' })).toEqual({ type: 'branch' });
  });
});

describe('a node with addresses of both families', () => {
  const taggedAddresses = {
    lan_ipv4: '10.0.0.4',
    lan_ipv6: '2001:db8::6',
    wan: '192.0.2.1',
    wan_ipv6: '2001:db8:1::6',
  };

  test('has answers for each family, and for other datacenters the addresses that are reachable from there', async () => {
    await register({ node: 'n1', taggedAddresses });
    await register({ node: 'n1', taggedAddresses, datacenter: 'dc2' });
    const ask = (place: string | undefined, family?: 'ipv4' | 'ipv6'): Promise<unknown> =>
      addressOf(
        backend.node({
          node: 'n1',
          datacenter: place,
          ...(family === undefined ? {} : { family }),
        }),
      );
    expect(await ask(undefined)).toBe('10.0.0.1');
    expect(await ask(undefined, 'ipv4')).toBe('10.0.0.4');
    expect(await ask(undefined, 'ipv6')).toBe('2001:db8::6');
    expect(await ask('dc2')).toBe('192.0.2.1');
    expect(await ask('dc2', 'ipv4')).toBe('192.0.2.1');
    expect(await ask('dc2', 'ipv6')).toBe('2001:db8:1::6');
  });

  test('is found from other datacenters by the family for which it has no separate WAN address', async () => {
    const tagged = { wan: '192.0.2.1', lan_ipv6: '2001:db8::6' };
    await register({ node: 'n1', taggedAddresses: tagged, datacenter: 'dc2' });
    const ask = (family: 'ipv4' | 'ipv6'): Promise<unknown> =>
      addressOf(backend.node({ node: 'n1', datacenter: 'dc2', family }));
    expect(await ask('ipv4')).toBe('192.0.2.1');
    expect(await ask('ipv6')).toBe('2001:db8::6');
  });

  test('is found by a reverse lookup of any address, in any spelling', async () => {
    await register({ node: 'n1', taggedAddresses: { lan_ipv6: '2001:DB8:0::6' } });
    expect(await backend.pointer({ address: '2001:db8::6' })).toMatchObject({
      value: { kind: 'node', name: 'n1' },
    });
    expect(await backend.pointer({ address: '2001:db8::7' })).toEqual({ type: 'missing' });
  });

  test('is looked up by its address, without a copy of the whole catalogue', async () => {
    await register({ node: 'n1', address: '::ffff:10.0.0.1' }, { address: '10.0.0.9' });
    const asked = vi.spyOn(requester, 'read');
    expect(await backend.pointer({ address: '10.0.0.1' })).toMatchObject({ value: { name: 'n1' } });
    expect(await backend.pointer({ address: '10.0.0.9' })).toEqual({
      type: 'found',
      value: { kind: 'service', name: 'web', datacenter: 'dc1' },
    });
    expect(asked.mock.calls.map(([endpoint]) => endpoint.name)).toEqual(
      Array(2).fill('Catalog.AddressOwner'),
    );
  });
});

test('a service with its own addresses is found in the same ways', async () => {
  const address = { address: '2001:db8::9', port: 0 };
  await register({ node: 'n1' }, { address: '10.0.0.9', taggedAddresses: { lan_ipv6: address } });
  const lookup = { service: 'web', tag: undefined, datacenter };
  expect(await backend.serviceInstances({ ...lookup, family: 'ipv6' })).toMatchObject({
    value: [{ address: '2001:db8::9', port: 80 }],
  });
  expect(await backend.serviceInstances({ ...lookup, family: 'ipv4' })).toMatchObject({
    value: [{ address: '10.0.0.9' }],
  });
});

test('other datacenters get the `wan` address of a service, even if `wan_ipv4` repeats the LAN address', async () => {
  const own = { address: '10.0.0.9', port: 80 };
  const wide = { address: '192.0.2.9', port: 8080 };
  // Consul's agents register these addresses.
  const taggedAddresses = { wan: wide, lan_ipv4: own, wan_ipv4: own };
  await register({ node: 'n1', datacenter: 'dc2' }, { address: own.address, taggedAddresses });
  const lookup = { service: 'web', tag: undefined, datacenter: 'dc2' };
  for (const family of [undefined, 'ipv4'] as const) {
    const asked = family === undefined ? lookup : { ...lookup, family };
    expect(await backend.serviceInstances(asked)).toMatchObject({ value: [wide] });
  }
});

test('the last labels of a node or tag with dots are names without records', async () => {
  await register({ node: 'db.example.com' }, { tags: ['v1.2'] });
  const node = (name: string): Promise<unknown> => backend.node({ node: name, datacenter });
  expect(await node('example.com')).toEqual({ type: 'branch' });
  expect(await node('com')).toEqual({ type: 'branch' });
  expect(await node('db')).toEqual({ type: 'missing' });
  const tagged = (tag: string): Promise<unknown> =>
    backend.serviceInstances({ service: 'web', tag, datacenter });
  expect(await tagged('2')).toEqual({ type: 'branch' });
  expect(await tagged('v1')).toEqual({ type: 'found', value: [] });
});

test('only datacenters that the servers know have names', async () => {
  requester.served.set('Catalog.Datacenters', () => ['dc1', 'dc2']);
  expect(await backend.datacenter('dc2')).toMatchObject({ type: 'found' });
  expect(await backend.datacenter('dc3')).toEqual({ type: 'missing' });
  expect(await backend.node({ node: 'n1', datacenter: 'dc3' })).toEqual({ type: 'missing' });
});

test('name servers are the healthy servers, or all of them if none is healthy', async () => {
  const named = async (): Promise<unknown> => {
    const servers = await backend.servers();
    return servers.type === 'found' ? servers.value.map(({ node }) => node) : servers;
  };
  const fail = (node: string): Promise<unknown> =>
    register({ node }, undefined, [checkWith({ node, checkId: 'serfHealth', status: 'critical' })]);
  for (const node of ['a', 'b']) await register({ node }, { id: 'consul', service: 'consul' });
  await fail('a');
  expect(await named()).toEqual(['b']);
  await fail('b');
  expect(await named()).toEqual(['a', 'b']);
});
