import { X509Certificate } from 'node:crypto';
import { type ConnectionOptions, connect as connectTls } from 'node:tls';
import { afterEach, beforeAll, expect, test } from 'vitest';
import { type Authority, createAuthority } from '../../../test/support/certificate-authority.js';
import {
  createTlsCredentials,
  type ProtocolRoute,
  type RpcHandler,
  type TlsCredentials,
  type TlsTrust,
} from '../src/index.js';
import type { TlsMaterial } from '../src/node/tls-options.js';
import { Cluster, failure, read, text } from './cluster.js';

const cluster = new Cluster();
afterEach(() => cluster.close());

const greet: RpcHandler = async () => text('hello');

let authority: Authority;
let own: TlsMaterial;
let foreign: TlsMaterial;

beforeAll(async () => {
  authority = await createAuthority('Test CA');
  own = await authority.issue({ dnsName: 'server.dc1.consul' });
  const issued = await (await createAuthority('Other CA')).issue({ dnsName: 'client.dc1.consul' });
  foreign = { ...issued, authorityPem: authority.pem };
});

/**
 * Starts a port that reads the hello of peers without a trusted certificate, with one route on
 * which `judge` decides about them.
 */
async function hearing(judge: ProtocolRoute['strangerObjection'] = () => undefined) {
  const tls = createTlsCredentials(own);
  const fixture = await cluster.server({ greet }, { listener: { tls, areStrangersHeard: true } });
  fixture.listener.handle({ protocol: 'raft' }, ({ stream }) => stream.end());
  fixture.listener.handle({ protocol: 'lobby', strangerObjection: judge }, fixture.server.accept);
  return fixture;
}

const trust = (): TlsTrust => ({ authorityPem: authority.pem });

function callers(tls: TlsCredentials | TlsTrust, callProtocol?: string) {
  const credentials = 'reload' in tls ? tls : createTlsCredentials(tls);
  return cluster.pool({ tls: credentials, ...(callProtocol ? { callProtocol } : {}) }).pool;
}

test.each(['rpc', 'raft', 'gossip-stream'])(
  'a peer without a trusted certificate cannot use %s, and gets the reason',
  async (protocol) => {
    const { peer, metrics } = await hearing();
    for (const [index, tls] of [trust(), foreign].entries()) {
      expect(await failure(callers(tls).open(peer, protocol))).toMatchObject({
        code: 'HANDSHAKE_FAILED',
        refusalCode: 'CERTIFICATE_REQUIRED',
        detail: expect.stringContaining('a certificate from our CA is required'),
      });
      await metrics.reaches('rpc.port.rejected{no-certificate}', index + 1);
    }
    await metrics.reaches('rpc.port.connections', 0);
  },
);

test('a route for such peers answers them, and also all others', async () => {
  const { peer } = await hearing();
  expect(read(await callers(trust(), 'lobby').call(peer, 'greet', text('')))).toBe('hello');
  expect(read(await callers(own, 'lobby').call(peer, 'greet', text('')))).toBe('hello');
  expect(read(await callers(own).call(peer, 'greet', text('')))).toBe('hello');
});

test('the route gets the certificate that the peer showed, and its objection is sent back', async () => {
  const shown: string[][] = [];
  const { peer } = await hearing((certificates) => {
    shown.push(certificates.map((bytes) => new X509Certificate(bytes).subjectAltName ?? ''));
    return 'not today';
  });
  for (const tls of [trust(), foreign]) {
    expect(String(await failure(callers(tls, 'lobby').call(peer, 'greet', text(''))))).toContain(
      'not today',
    );
  }
  expect(shown).toEqual([[], ['DNS:client.dc1.consul']]);
});

test('a certificate that cannot be parsed is refused, and the port stays open', async () => {
  const { peer } = await hearing(() => {
    throw new Error('unsupported key');
  });
  const error = await failure(callers(foreign, 'lobby').call(peer, 'greet', text('')));
  expect(String(error)).toContain('the certificate cannot be read');
  expect(read(await callers(own).call(peer, 'greet', text('')))).toBe('hello');
});

test('a peer that resumes a TLS session without a certificate is still not trusted', async () => {
  const { endpoint, peer } = await hearing();
  const { socket } = cluster.socket(endpoint);
  socket.write(Uint8Array.of(3));
  const checkServerIdentity = (): undefined => undefined;
  const bare = connectTls({ socket, ca: authority.pem, checkServerIdentity });
  bare.on('error', () => undefined);
  const session = await new Promise<Buffer>((resolve) => bare.once('session', resolve));
  const credentials = createTlsCredentials(trust());
  const dialOptions = (datacenter: string | undefined): ConnectionOptions => ({
    ...credentials.dialOptions(datacenter),
    session,
  });
  const error = await failure(callers({ ...credentials, dialOptions }).open(peer, 'raft'));
  expect(error).toMatchObject({ refusalCode: 'CERTIFICATE_REQUIRED' });
});

test('without verification of clients, the port accepts every peer', async () => {
  const tls = createTlsCredentials({ ...own, isDiallerVerified: false });
  const { peer } = await cluster.server({ greet }, { listener: { tls, areStrangersHeard: true } });
  expect(read(await callers(trust()).call(peer, 'greet', text('')))).toBe('hello');
});
