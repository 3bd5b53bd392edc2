import { afterEach, expect, test } from 'vitest';
import { createAuthority } from '../../../test/support/certificate-authority.js';
import {
  createPortListener,
  createProtocolStreamTransport,
  createTlsCredentials,
  type ProtocolStreamTransportOptions,
} from '../src/index.js';
import { Cluster } from './cluster.js';

const cluster = new Cluster();
afterEach(() => cluster.close());
const authority = await createAuthority('company');
const tlsOf = async (dnsName: string) => createTlsCredentials(await authority.issue({ dnsName }));

async function poolOf(dnsName: string, datacenter = 'dc1') {
  return cluster.pool({ identity: { datacenter, nodeName: 'beta' }, tls: await tlsOf(dnsName) })
    .pool;
}

async function raftPort(options: Partial<ProtocolStreamTransportOptions> = {}) {
  const tls = await tlsOf('server.dc1.consul');
  const { listener, peer } = await cluster.server({}, { listener: { tls } });
  const { pool } = cluster.pool({ tls });
  const streams = createProtocolStreamTransport({ protocol: 'raft', listener, pool, ...options });
  await streams.listen((stream) => stream.setHandlers({ data: () => undefined }));
  return async (dnsName: string, datacenter?: string): Promise<string> =>
    (await poolOf(dnsName, datacenter)).open(peer, 'raft').then(
      () => 'accepted',
      (error) => error.refusalCode,
    );
}

test('only the servers of the own datacenter open a stream', async () => {
  const open = await raftPort();
  expect(await open('server.dc1.consul')).toBe('accepted');
  expect(await open('blog.test')).toBe('WRONG_CERTIFICATE');
  expect(await open('client.dc1.consul')).toBe('WRONG_CERTIFICATE');
  expect(await open('server.dc2.consul', 'dc2')).toBe('WRONG_DATACENTER');
});

test.each<Partial<ProtocolStreamTransportOptions>>([
  { fromDatacenters: ['dc1', 'dc2'] },
  { fromDatacenters: ['dc1', 'dc2'], peerOf: (endpoint) => endpoint },
])('a group spans datacenters with %o', async (options) => {
  const open = await raftPort(options);
  expect(await open('server.dc2.consul', 'dc2')).toBe('accepted');
});

test('peerOf demands the datacenters whose servers may open a stream', async () => {
  const peerOf: ProtocolStreamTransportOptions['peerOf'] = (endpoint) => endpoint;
  await expect(raftPort({ peerOf })).rejects.toThrow(/INVALID_CONFIG.*Add fromDatacenters/);
  const open = await raftPort({ peerOf, fromDatacenters: ['dc1'] });
  expect(await open('blog.test')).toBe('WRONG_CERTIFICATE');
});

// These listeners are never started, so they bind no address.
test.each(['0.0.0.0', '::', '192.0.2.1', 'db.test', '127.0.0.1.test'])(
  'a port at %s demands a choice about TLS',
  async (host) => {
    const options = { host, port: 0, identity: { nodeName: 'a' } };
    expect(() => createPortListener(options)).toThrow(/INVALID_CONFIG.*tls: false/);
    const network = { datagram: () => expect.unreachable(), stream: () => expect.unreachable() };
    for (const choice of [{ tls: false }, { tls: await tlsOf('a.test') }, { network }] as const)
      await createPortListener({ ...options, ...choice }).close();
  },
);

test.each(['127.0.0.1', '::1', 'LocalHost', '::ffff:127.0.0.1'])(
  'a port at %s needs no choice about TLS',
  (host) => {
    expect(() => createPortListener({ host, port: 0, identity: { nodeName: 'a' } })).not.toThrow();
  },
);

test('a port with tls: false accepts plain connections', async () => {
  const { listener, peer } = await cluster.server({}, { listener: { tls: false } });
  const seen = Promise.withResolvers<string>();
  listener.handle({ protocol: 'own' }, ({ hello }) => seen.resolve(hello.datacenter));
  await cluster.pool().pool.open(peer, 'own');
  expect(await seen.promise).toBe('dc1');
});

test.each([
  ['blog.test', {}, ''],
  ['server.dc1.consul', {}, 'dc1'],
  ['client.dc1.consul', {}, 'dc1'],
  ['blog.test', { hidesUnprovenDatacenter: false }, 'dc1'],
])('a handler sees %s on the route %j in the datacenter "%s"', async (dnsName, route, shown) => {
  const tls = await tlsOf('server.dc1.consul');
  const { listener, peer } = await cluster.server({}, { listener: { tls } });
  const seen = Promise.withResolvers<string>();
  listener.handle({ protocol: 'own', ...route }, ({ hello }) => seen.resolve(hello.datacenter));
  await (await poolOf(dnsName)).open(peer, 'own');
  expect(await seen.promise).toBe(shown);
});

test.each([
  ['server.dc1.consul', 'accepted'],
  ['client.dc1.consul', 'WRONG_CERTIFICATE'],
])('peerNames narrows the names of a datacenter: %s is %s', async (dnsName, result) => {
  const material = await authority.issue({ dnsName: 'server.dc1.consul' });
  const tls = createTlsCredentials({ ...material, peerNames: ['server.dc1.consul'] });
  const { peer } = await cluster.server({}, { listener: { tls } });
  const opening = (await poolOf(dnsName)).open(peer, 'rpc');
  expect(
    await opening.then(
      () => 'accepted',
      (error) => error.refusalCode,
    ),
  ).toBe(result);
});
