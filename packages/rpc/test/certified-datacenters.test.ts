import { once } from 'node:events';
import { connect as connectTls, type TLSSocket } from 'node:tls';
import { afterEach, beforeAll, describe, expect, test } from 'vitest';
import {
  createRoot,
  disguisesOf,
  intermediateOf,
  issueBelow,
} from '../../../test/support/datacenter-authorities.js';
import { TLS_BYTE } from '../src/core/first-byte.js';
import {
  createTlsCredentials,
  type PortListenerOptions,
  type RpcHandler,
  type TlsChecks,
} from '../src/index.js';
import { dialOver } from '../src/node/dialer.js';
import { REVERSE_CONNECTION_PROTOCOL } from '../src/node/reverse-connections.js';
import type { TlsMaterial } from '../src/node/tls-options.js';
import { Cluster, failure, read, type ServerFixture, text } from './cluster.js';

const cluster = new Cluster();
afterEach(() => cluster.close());

const whose: RpcHandler = async ({ certifiedDatacenter }) => text(certifiedDatacenter ?? 'none');
const OF_A = 'the certificate belongs to datacenter "a"';
/** Without the check of names, only the mark stands between a certificate and another datacenter. */
const ANY_NAME = { isServerNameVerified: false };

let hub: TlsMaterial;
let hubClient: TlsMaterial;
let plainClient: TlsMaterial;
let serverOfA: TlsMaterial;
let disguises: Record<string, TlsMaterial>;

beforeAll(async () => {
  const root = await createRoot();
  const [ofHub, ofA] = [await intermediateOf(root, 'hub'), await intermediateOf(root, 'a')];
  const named = (authority: TlsMaterial, name: string) =>
    issueBelow(authority, { subject: [{ CN: [name] }], dnsNames: [name] });
  hub = await named(ofHub, 'server.hub.consul');
  hubClient = await named(ofHub, 'client.hub.consul');
  plainClient = await named(root, 'client.a.consul');
  serverOfA = await named(ofA, 'server.a.consul');
  disguises = await disguisesOf(ofA, { own: 'a', other: 'hub' });
});

const identityOf = (datacenter: string) => ({ nodeName: 'n', ...(datacenter && { datacenter }) });

function serverOf(
  datacenter: string,
  tls: TlsMaterial & TlsChecks,
  more: Partial<PortListenerOptions> = {},
) {
  const listener = { identity: identityOf(datacenter), tls: createTlsCredentials(tls), ...more };
  return cluster.server({ whose }, { listener });
}

function poolOf(datacenter: string, tls: TlsMaterial & TlsChecks) {
  return cluster.pool({ identity: identityOf(datacenter), tls: createTlsCredentials(tls) }).pool;
}

async function secure({ endpoint }: ServerFixture, options: object): Promise<TLSSocket> {
  const { socket } = cluster.socket(endpoint);
  socket.removeAllListeners('data').write(Uint8Array.of(TLS_BYTE));
  const secured = connectTls({ socket, rejectUnauthorized: false, ...options });
  secured.on('error', () => undefined);
  await once(secured, 'secureConnect');
  return secured;
}

describe('a certificate below the intermediate of a datacenter', () => {
  test('is known to the handlers as that datacenter', async () => {
    const { endpoint } = await serverOf('hub', hub);
    const ask = async (datacenter: string, tls: TlsMaterial) =>
      read(await poolOf(datacenter, tls).call(endpoint, 'whose', text('')));
    expect(await ask('a', serverOfA)).toBe('a');
    expect(await ask('hub', hubClient)).toBe('hub');
    expect(await ask('hub', plainClient)).toBe('none');
  });

  test('is accepted for no other datacenter, in any protocol', async () => {
    const { listener, endpoint } = await serverOf('hub', hub);
    listener.handle({ protocol: 'raft', fromDatacenters: ['hub'] }, () => undefined);
    const unserved: string[] = [];
    listener.onUnserved = (datacenter) => unserved.push(datacenter);
    for (const [kind, tls] of Object.entries(disguises)) {
      for (const [claimed, protocol] of [
        ['hub', 'rpc'],
        ['', 'rpc'],
        ['A', 'rpc'],
        ['hub', 'raft'],
        ['b', 'gossip-packet'],
      ] as const) {
        const error = await failure(poolOf(claimed, tls).open(endpoint, protocol));
        expect(String(error), `${kind} as "${claimed}"`).toContain(OF_A);
      }
    }
    expect(unserved).toEqual([]);
  });

  test("is no server of its datacenter without a server's name", async () => {
    const { endpoint } = await serverOf('hub', hub);
    const client = disguises["a client's name"] as TlsMaterial;
    expect(await failure(poolOf('a', client).open(endpoint, 'rpc'))).toMatchObject({
      refusalCode: 'WRONG_CERTIFICATE',
    });
  });

  test('is refused by a dialler that wants another datacenter, or any', async () => {
    for (const [kind, tls] of Object.entries(disguises)) {
      for (const claimed of ['hub', '']) {
        const { endpoint } = await serverOf(claimed, { ...tls, ...ANY_NAME });
        const peer = claimed === '' ? endpoint : { ...endpoint, datacenter: claimed };
        const error = await failure(poolOf('hub', { ...hub, ...ANY_NAME }).open(peer, 'rpc'));
        expect(String(error), `${kind} as "${claimed}"`).toContain(OF_A);
      }
    }
  });

  test('stays in its datacenter on a connection that we have dialled and then serve', async () => {
    const ours = await serverOf('hub', { ...hub, ...ANY_NAME }, { areStrangersHeard: true });
    const theirs = await serverOf('a', serverOfA);
    const back = { ...ours.endpoint, name: 'n.hub', datacenter: 'hub' };
    const callBack = async (claimed: string) => {
      const pool = poolOf(claimed, serverOfA);
      pool.returnWays.expect(() => true);
      const stop = theirs.listener.handle({ protocol: REVERSE_CONNECTION_PROTOCOL }, (connection) =>
        pool.returnWays.keep(back.name, connection),
      );
      const opened = await poolOf('hub', hub).open(theirs.endpoint, REVERSE_CONNECTION_PROTOCOL);
      ours.listener.adopt(opened, () => undefined);
      stop();
      return await pool.call(back, 'whose', text('')).then(read, String);
    };
    expect(await callBack('a')).toBe('a');
    expect(await callBack('hub')).toContain(OF_A);
  });

  test.each(['TLSv1.2', 'TLSv1.3'])(
    'stays there in a resumed session of %s',
    async (maxVersion) => {
      const server = await serverOf('hub', hub);
      const { certificatePem: cert, privateKeyPem: key } = disguises['no names'] as TlsMaterial;
      const { socket } = cluster.socket(server.endpoint);
      socket.removeAllListeners('data').write(Uint8Array.of(TLS_BYTE));
      const options = { cert, key, maxVersion, rejectUnauthorized: false } as object;
      const [session] = await once(connectTls({ socket, ...options }).resume(), 'session');
      const resumed = await secure(server, { session, maxVersion });
      expect(resumed.isSessionReused()).toBe(true);
      const { identity } = poolOf('hub', hub);
      const dialled = { peer: server.endpoint, protocol: 'rpc', timeoutMs: 5000, identity };
      const error = await failure(dialOver(resumed, { ...dialled, clock: server.clock }));
      expect(String(error)).toContain(OF_A);
    },
  );

  test('cannot be exchanged by a renegotiation', async () => {
    const server = await serverOf('hub', hub, { areStrangersHeard: true });
    const { certificatePem: cert, privateKeyPem: key } = serverOfA;
    const socket = await secure(server, { cert, key, maxVersion: 'TLSv1.2' });
    const outcome = await new Promise((resolve) => {
      socket.resume().once('error', resolve).renegotiate({}, resolve);
    });
    expect(String(outcome)).toContain('no renegotiation');
  });
});

test('a datacenter has no more connections than its limit, and others keep theirs', async () => {
  const connectionCountMaxOf = (datacenter: string) => (datacenter === 'a' ? 2 : undefined);
  const { endpoint, listener } = await serverOf('hub', hub, { connectionCountMaxOf });
  const pool = poolOf('a', serverOfA);
  const [first] = [await pool.open(endpoint, 'rpc'), await pool.open(endpoint, 'rpc')];
  expect(await failure(pool.open(endpoint, 'rpc'))).toMatchObject({ refusalCode: 'BUSY' });
  await poolOf('hub', hubClient).open(endpoint, 'rpc');
  first.stream.destroy();
  await expect.poll(() => listener.connectionCount).toBe(2);
  await poolOf('a', serverOfA).open(endpoint, 'rpc');
});
