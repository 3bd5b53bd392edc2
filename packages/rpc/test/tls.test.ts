import { connect as connectTls, TLSSocket } from 'node:tls';
import { errorCodesOf } from '@konsul/runtime/internal';
import { afterEach, beforeAll, describe, expect, test, vi } from 'vitest';
import { type Authority, createAuthority } from '../../../test/support/certificate-authority.js';
import {
  createTlsCredentials,
  type ProtocolRoute,
  type RpcHandler,
  type TlsChecks,
  type TlsTrust,
} from '../src/index.js';
import type { TlsMaterial } from '../src/node/tls-options.js';
import { Cluster, failure, read, text } from './cluster.js';

const cluster = new Cluster();
afterEach(() => cluster.close());

const whoAmI: RpcHandler = async (context) => text(context.isEncrypted ? 'encrypted' : 'clear');

let authority: Authority;
let dc1: TlsMaterial;
let dc2: TlsMaterial;
let client: TlsMaterial;
let expired: TlsMaterial;
let foreign: TlsMaterial;

beforeAll(async () => {
  authority = await createAuthority('Test CA');
  const other = await createAuthority('Other CA');
  [dc1, dc2, client, expired, foreign] = await Promise.all([
    authority.issue({ dnsName: 'server.dc1.consul' }),
    authority.issue({ dnsName: 'server.dc2.consul' }),
    authority.issue({ dnsName: 'client.dc1.consul' }),
    authority.issue({ dnsName: 'server.dc1.consul', isExpired: true }),
    other.issue({ dnsName: 'server.dc1.consul' }),
  ]);
});

function secured(material: TlsMaterial, options: { isTlsRequired?: boolean } = {}) {
  const tls = createTlsCredentials(material);
  return cluster.server({ whoAmI }, { listener: { tls, ...options } });
}

function pool(material: TlsTrust) {
  return cluster.pool({ tls: createTlsCredentials(material) }).pool;
}

/** A server port that accepts `gossip` only from servers of the given datacenters. */
async function guarded(
  route: Pick<ProtocolRoute, 'fromDatacenters' | 'isEncrypted' | 'requiresTls'>,
  checks: Partial<TlsChecks> = {},
) {
  const tls = createTlsCredentials({ ...dc1, ...checks });
  const fixture = await cluster.server({}, { listener: { tls, isTlsRequired: false } });
  fixture.listener.handle({ protocol: 'gossip', ...route }, ({ stream }) => stream.end());
  return fixture;
}

function poolOf(datacenter: string, tls: TlsTrust | undefined) {
  const identity = { datacenter, nodeName: 'beta' };
  const credentials = tls === undefined ? {} : { tls: createTlsCredentials(tls) };
  return cluster.pool({ identity, ...credentials }).pool;
}

describe('mutual TLS', () => {
  test('carries calls between servers of one authority', async () => {
    const { peer, metrics } = await secured(dc1);
    expect(read(await pool(dc1).call(peer, 'whoAmI', text('')))).toBe('encrypted');
    expect(metrics.value('rpc.port.accepted{rpc}')).toBe(1);
  });

  test.each([{ datacenter: 'dc1' }, {}])(
    'accepts names in certificates in any letter case: $datacenter',
    async (place) => {
      const spelled = await authority.issue({ dnsName: 'server.DC1.Consul' });
      const { peer } = await secured(spelled);
      const { host, port } = peer;
      expect(read(await pool(spelled).call({ host, port, ...place }, 'whoAmI', text('')))).toBe(
        'encrypted',
      );
    },
  );

  test('ends the dial, not the process, if the credentials throw', async () => {
    const { peer } = await secured(dc1);
    const dialOptions = (): never => {
      throw new Error('the key is gone');
    };
    const { pool: broken } = cluster.pool({ tls: { ...createTlsCredentials(dc1), dialOptions } });
    await expect(broken.call(peer, 'whoAmI', text(''))).rejects.toThrow('the key is gone');
  });

  test('carries large bodies both ways', async () => {
    const tls = createTlsCredentials(dc1);
    const echo: RpcHandler = async (_, body) => body;
    const { peer } = await cluster.server({ echo }, { listener: { tls } });
    const body = new Uint8Array(3_000_000).fill(9);
    expect(Buffer.compare(await pool(dc1).call(peer, 'echo', body), body)).toBe(0);
  });

  test('unencrypted connections are refused if TLS is required, and accepted otherwise', async () => {
    const required = await secured(dc1);
    const { pool: clear } = cluster.pool();
    expect(await failure(clear.call(required.peer, 'whoAmI', text('')))).toMatchObject({
      code: 'HANDSHAKE_FAILED',
      mayHaveRun: false,
    });
    expect(required.metrics.value('rpc.port.rejected{plaintext-refused}')).toBe(1);
    const optional = await secured(dc1, { isTlsRequired: false });
    expect(read(await clear.call(optional.peer, 'whoAmI', text('')))).toBe('clear');
  });

  test('a single peer can be dialled without TLS although there are certificates', async () => {
    const { peer } = await cluster.server({ whoAmI });
    expect(read(await pool(dc1).call({ ...peer, useTls: false }, 'whoAmI', text('')))).toBe(
      'clear',
    );
  });
});

describe('credentials that only have authorities', () => {
  test('can dial with TLS, verify the server, and are accepted if no client certificate is required', async () => {
    const tls = createTlsCredentials({ ...dc1, isDiallerVerified: false });
    const { peer } = await cluster.server({ whoAmI }, { listener: { tls } });
    const trust = { authorityPem: authority.pem };
    expect(read(await pool(trust).call(peer, 'whoAmI', text('')))).toBe('encrypted');
    const outsider = createTlsCredentials({ ...foreign, isDiallerVerified: false });
    const { peer: posing } = await cluster.server({ whoAmI }, { listener: { tls: outsider } });
    expect(await failure(pool(trust).call(posing, 'whoAmI', text('')))).toMatchObject({
      code: 'HANDSHAKE_FAILED',
    });
  });

  test('never connect without TLS: a server without it is refused and named', async () => {
    const { peer } = await cluster.server({ whoAmI });
    const error = await failure(
      pool({ authorityPem: authority.pem }).call(peer, 'whoAmI', text('')),
    );
    expect(error).toMatchObject({ code: 'HANDSHAKE_FAILED', mayHaveRun: false });
    expect(String(error)).toContain(`${peer.host}:${peer.port}`);
    expect(String(error)).toContain('seems not to use TLS');
    expect(errorCodesOf(error)).toContain('NO_TLS');
  });

  test('cannot be used for a listener, and a certificate needs its key', async () => {
    const tls = createTlsCredentials({ authorityPem: authority.pem });
    await expect(cluster.server({}, { listener: { tls } })).rejects.toThrow('[INVALID_TLS]');
    const { certificatePem, authorityPem } = dc1;
    expect(() => createTlsCredentials({ certificatePem, authorityPem })).toThrow(
      '[INVALID_CONFIG]',
    );
  });
});

describe('a route for servers of certain datacenters', () => {
  const route = { fromDatacenters: ['dc1', 'dc2'], isEncrypted: true };

  test('accepts servers whose certificate is for the datacenter that they name', async () => {
    const { peer } = await guarded(route);
    const { identity } = await poolOf('dc2', dc2).open(peer, 'gossip');
    expect(identity.datacenter).toBe('dc1');
  });

  test.each([
    {
      who: 'a server that names another datacenter than its certificate',
      as: 'dc1',
      code: 'WRONG_CERTIFICATE',
      reason: 'wrong-certificate',
    },
    {
      who: 'a server of a third datacenter',
      as: 'dc3',
      code: 'WRONG_DATACENTER',
      reason: 'wrong-datacenter',
    },
  ])('refuses $who', async ({ as, code, reason }) => {
    const { peer, metrics } = await guarded(route);
    const error = await failure(poolOf(as, dc2).open(peer, 'gossip'));
    expect(error).toMatchObject({ code: 'HANDSHAKE_FAILED' });
    expect(String(error)).toContain(code);
    expect(metrics.value(`rpc.port.rejected{${reason}}`)).toBe(1);
  });

  test('refuses a peer without a certificate, although the port accepts such peers', async () => {
    const { peer } = await guarded(route, { isDiallerVerified: false });
    const error = await failure(
      poolOf('dc2', { authorityPem: authority.pem }).open(peer, 'gossip'),
    );
    expect(String(error)).toContain('WRONG_CERTIFICATE');
  });

  test('refuses unencrypted connections and names the reason, although the port accepts them', async () => {
    const { peer } = await guarded(route);
    const error = await failure(poolOf('dc2', undefined).open(peer, 'gossip'));
    expect(String(error)).toContain('TLS_REQUIRED');
  });

  test('refuses TLS if it is not configured here, so that connections work in both directions or in none', async () => {
    const { peer } = await guarded({ isEncrypted: false });
    expect(String(await failure(poolOf('dc2', dc2).open(peer, 'gossip')))).toContain('TLS_REFUSED');
    await poolOf('dc2', undefined).open(peer, 'gossip');
  });

  test('can begin to require TLS, and a pool with certificates then uses them unasked', async () => {
    let isRequired = false;
    const { peer } = await guarded({ requiresTls: () => isRequired });
    const open = (tls: typeof dc2 | undefined) =>
      poolOf('dc2', tls).open({ ...peer, useTls: false }, 'gossip');
    expect((await open(dc2)).isEncrypted).toBe(false);
    isRequired = true;
    expect((await open(dc2)).isEncrypted).toBe(true);
    expect(await failure(open(undefined))).toMatchObject({ refusalCode: 'TLS_REQUIRED' });
  });

  test('compares only the names in the hello if certificates are not verified', async () => {
    const { peer } = await guarded(route, { isServerNameVerified: false });
    await poolOf('dc1', dc2).open(peer, 'gossip');
    expect(await failure(poolOf('dc3', dc2).open(peer, 'gossip'))).toMatchObject({
      code: 'HANDSHAKE_FAILED',
    });
  });
});

describe('refused peers', () => {
  test('a server dialled by its address, whose certificate is for another datacenter than it names', async () => {
    const { endpoint } = await secured(dc2);
    expect(String(await failure(pool(dc1).call(endpoint, 'whoAmI', text(''))))).toContain(
      'server.dc1.consul',
    );
  });

  test('a caller whose certificate is for another datacenter than it names', async () => {
    const { peer } = await secured(dc1);
    expect(read(await poolOf('dc2', dc2).call(peer, 'whoAmI', text('')))).toBe('encrypted');
    expect(String(await failure(poolOf('dc3', dc2).call(peer, 'whoAmI', text(''))))).toContain(
      'WRONG_CERTIFICATE',
    );
  });

  test('a server of another datacenter that claims to be a client of this one', async () => {
    const { peer } = await secured(dc1);
    expect(read(await poolOf('dc1', client).call(peer, 'whoAmI', text('')))).toBe('encrypted');
    const error = await failure(poolOf('dc1', dc2).call(peer, 'whoAmI', text('')));
    expect(String(error)).toContain('a certificate for server.dc2.consul is none of "dc1"');
  });

  test('a server of none of the datacenters that may be at the address', async () => {
    const { endpoint } = await cluster.server({ whoAmI });
    const { pool: ours } = cluster.pool();
    const peer = { ...endpoint, datacenters: ['dc2', 'dc3'] };
    const error = await failure(ours.call(peer, 'whoAmI', text('')));
    expect(String(error)).toContain('peer is in datacenter "dc1", not in "dc2" or "dc3"');
    expect(errorCodesOf(error)).toContain('OTHER_DATACENTER');
  });

  test('a server of another datacenter than the expected one', async () => {
    const { peer } = await secured(dc2);
    const error = await failure(pool(dc1).call(peer, 'whoAmI', text('')));
    expect(error).toMatchObject({ code: 'HANDSHAKE_FAILED', mayHaveRun: false });
    expect(String(error)).toContain('server.dc1.consul');
  });

  test('a client of the same authority that claims to be a server', async () => {
    const { peer } = await secured(client);
    const named = await failure(pool(dc1).call(peer, 'whoAmI', text('')));
    expect(named).toMatchObject({ code: 'HANDSHAKE_FAILED' });
    const unnamed = { host: peer.host, port: peer.port };
    const error = await failure(pool(dc1).call(unnamed, 'whoAmI', text('')));
    expect(String(error)).toContain('not a server');
    expect(errorCodesOf(error)).toContain('OTHER_CERTIFICATE');
  });

  test('a client whose node is named "server"', async () => {
    const { peer } = await secured(await authority.issue({ dnsName: 'server.client.dc1.consul' }));
    const unnamed = { host: peer.host, port: peer.port };
    const error = await failure(pool(dc1).call(unnamed, 'whoAmI', text('')));
    expect(String(error)).toContain('not a server');
    expect(errorCodesOf(error)).toContain('OTHER_CERTIFICATE');
  });

  test('a server whose certificate has expired', async () => {
    const { peer } = await secured(expired);
    const error = await failure(pool(dc1).call(peer, 'whoAmI', text('')));
    expect(error).toMatchObject({ code: 'HANDSHAKE_FAILED' });
    expect(String(error)).toContain('expired');
  });

  test('a server of another authority', async () => {
    const { peer } = await secured(foreign);
    const error = await failure(pool(dc1).call(peer, 'whoAmI', text('')));
    expect(error).toMatchObject({ code: 'HANDSHAKE_FAILED' });
  });

  test('a client of another authority, or with an expired certificate', async () => {
    const { peer, metrics } = await secured(dc1);
    const strangers = [{ ...foreign, authorityPem: authority.pem }, expired];
    for (const [index, material] of strangers.entries()) {
      const error = await failure(pool(material).call(peer, 'whoAmI', text('')));
      expect(error).toMatchObject({ code: 'HANDSHAKE_FAILED', mayHaveRun: false });
      await metrics.reaches('rpc.port.rejected{tls-failed}', index + 1);
    }
    await metrics.reaches('rpc.port.connections', 0);
  });

  test('a client without a certificate', async () => {
    const { endpoint, metrics } = await secured(dc1);
    const { socket } = cluster.socket(endpoint);
    socket.write(Uint8Array.of(3));
    const bare = connectTls({ socket, ca: authority.pem, checkServerIdentity: () => undefined });
    bare.on('error', () => undefined);
    await metrics.reaches('rpc.port.rejected{tls-failed}', 1);
  });

  test('a client that starts TLS inside TLS', async () => {
    const { endpoint, metrics } = await secured(dc1);
    const { socket } = cluster.socket(endpoint);
    socket.write(Uint8Array.of(3));
    const { certificatePem: cert, privateKeyPem: key, authorityPem: ca } = dc1;
    const checkServerIdentity = (): undefined => undefined;
    const inside = connectTls({ socket, cert, key, ca, checkServerIdentity });
    inside.on('error', () => undefined);
    inside.write(Uint8Array.of(3));
    await metrics.reaches('rpc.port.rejected{tls-in-tls}', 1);
  });

  test('a client that gives up a slow handshake, which counts as a timeout', async () => {
    const { endpoint, metrics, clock } = await secured(dc1);
    const { socket } = cluster.socket(endpoint);
    socket.write(Uint8Array.of(3, 22, 3, 1));
    await metrics.reaches('rpc.port.handshakes', 1);
    clock.advanceBy(3_000);
    socket.destroy();
    await metrics.reaches('rpc.port.connections', 0);
    expect(metrics.value('rpc.port.rejected{handshake-timeout}')).toBe(1);
  });

  test('a client that starts TLS and then sends nothing', async () => {
    const { endpoint, metrics, clock } = await secured(dc1);
    const { socket, closed } = cluster.socket(endpoint);
    socket.write(Uint8Array.of(3));
    await metrics.reaches('rpc.port.connections', 1);
    clock.advanceBy(5_000);
    await closed;
    expect(metrics.value('rpc.port.rejected{handshake-timeout}')).toBe(1);
  });
});

describe('new certificates', () => {
  test('are used for later connections, and open ones stay', async () => {
    const tls = createTlsCredentials(dc1);
    const { peer, metrics } = await cluster.server({ whoAmI }, { listener: { tls } });
    const before = pool(dc1);
    await before.call(peer, 'whoAmI', text(''));
    tls.reload(dc2);
    const error = await failure(pool(dc1).call(peer, 'whoAmI', text('')));
    expect(error).toMatchObject({ code: 'HANDSHAKE_FAILED' });
    expect(read(await before.call(peer, 'whoAmI', text('')))).toBe('encrypted');
    tls.reload(await authority.issue({ dnsName: 'server.dc1.consul' }));
    expect(read(await pool(dc1).call(peer, 'whoAmI', text('')))).toBe('encrypted');
    expect(metrics.value('rpc.port.accepted{rpc}')).toBe(2);
  });

  test('that are invalid are refused and change nothing', async () => {
    const tls = createTlsCredentials(dc1);
    const { peer } = await cluster.server({ whoAmI }, { listener: { tls } });
    const mixed = { ...dc1, privateKeyPem: dc2.privateKeyPem };
    expect(() => tls.reload(mixed)).toThrow('[INVALID_TLS]');
    expect(() => createTlsCredentials({ ...dc1, certificatePem: 'nonsense' })).toThrow(
      '[INVALID_TLS]',
    );
    expect(read(await pool(dc1).call(peer, 'whoAmI', text('')))).toBe('encrypted');
  });

  test('are used by the client side from its next connection on', async () => {
    const { peer } = await secured(dc1);
    const tls = createTlsCredentials(expired);
    const { pool: ours, clock } = cluster.pool({ tls });
    expect(await failure(ours.call(peer, 'whoAmI', text('')))).toMatchObject({
      code: 'HANDSHAKE_FAILED',
    });
    tls.reload(dc1);
    clock.advanceBy(10_000);
    expect(read(await ours.call(peer, 'whoAmI', text('')))).toBe('encrypted');
  });
});

test('both ends shorten their TLS records between datacenters, and only there', async () => {
  const shorten = vi.spyOn(TLSSocket.prototype, 'setMaxSendFragment');
  cluster.onClose(() => shorten.mockRestore());
  const { peer } = await secured(dc1);
  await poolOf('dc1', dc1).call(peer, 'whoAmI', text(''));
  expect(shorten).not.toHaveBeenCalled();
  await poolOf('dc2', dc2).call(peer, 'whoAmI', new Uint8Array(10_000));
  expect(shorten.mock.results.map(({ value }) => value)).toEqual([true, true]);
});
