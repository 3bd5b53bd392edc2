import { once } from 'node:events';
import { duplexPair } from 'node:stream';
import { connect as connectTls } from 'node:tls';
import { afterEach, beforeAll, expect, test, vi } from 'vitest';
import { createAuthority } from '../../../test/support/certificate-authority.js';
import {
  createTlsCredentials,
  type PortListenerOptions,
  type TlsCredentials,
} from '../src/index.js';
import { Cluster, failure, read, type ServerFixture, text, turns } from './cluster.js';

const PLACE_COUNT = 16;
const TLS_BYTE = Buffer.of(3);

const cluster = new Cluster();
afterEach(() => cluster.close());

let tls: TlsCredentials;
let tlsHello: Buffer;

beforeAll(async () => {
  const authority = await createAuthority('Test CA');
  tls = createTlsCredentials(await authority.issue({ dnsName: 'server.dc1.consul' }));
  const [socket, otherEnd] = duplexPair();
  const client = connectTls({ socket }).on('error', () => undefined);
  [tlsHello] = await once(otherEnd, 'data');
  client.destroy();
});

function server(listener: Partial<PortListenerOptions> = {}): Promise<ServerFixture> {
  return cluster.server({ hi: async () => text('hi') }, { listener: { tls, ...listener } });
}

/** A port whose places are all held by peers that sent a TLS hello and nothing more. */
async function fullServer(listener: Partial<PortListenerOptions> = {}): Promise<ServerFixture> {
  const fixture = await server(listener);
  for (let count = 0; count < PLACE_COUNT; count += 1) {
    cluster.socket(fixture.endpoint).socket.write(Buffer.concat([TLS_BYTE, tlsHello]));
  }
  await fixture.metrics.reaches('rpc.port.handshakes', PLACE_COUNT);
  return fixture;
}

async function call({ peer }: ServerFixture): Promise<string> {
  return read(await cluster.pool({ tls }).pool.call(peer, 'hi', text('')));
}

/** Resolves when one dial waits at the port. */
function oneWaits({ metrics }: ServerFixture): Promise<void> {
  return new Promise((resolve) => {
    vi.spyOn(metrics, 'gauge').mockImplementation((name, value) => {
      if (name === 'rpc.port.handshakes_waiting' && value === 1) resolve();
    });
  });
}

test('silent connections take no place', async () => {
  const fixture = await server();
  for (let count = 0; count < 2 * PLACE_COUNT; count += 1) {
    cluster.socket(fixture.endpoint).socket.write(TLS_BYTE);
  }
  expect(await call(fixture)).toBe('hi');
});

test('a dial waits for a place, and its wait does not count as its handshake', async () => {
  const fixture = await fullServer({ handshakeTimeoutMs: 100 });
  const isWaiting = oneWaits(fixture);
  const answer = call(fixture);
  await isWaiting;
  fixture.clock.advanceBy(200);
  expect(await answer).toBe('hi');
});

test('a preferred address does not wait', async () => {
  let preferred = '';
  const fixture = await fullServer({ isPreferred: (address) => address === preferred });
  preferred = '127.0.0.1';
  expect(await call(fixture)).toBe('hi');
});

test('a caller that leaves while it waits costs no handshake', async () => {
  const fixture = await fullServer();
  const { socket, received, closed } = cluster.socket(fixture.endpoint);
  socket.end(Buffer.concat([TLS_BYTE, tlsHello]));
  await closed;
  expect(received()).toHaveLength(0);
});

test('a caller that has waited too long learns that the server is busy', async () => {
  const fixture = await fullServer();
  const isWaiting = oneWaits(fixture);
  const error = failure(call(fixture));
  await isWaiting;
  await turns();
  // The port's next look at its queue comes late, as on an overloaded machine.
  vi.spyOn(fixture.clock, 'nowMs').mockReturnValue(fixture.clock.nowMs() + 5000);
  fixture.clock.advanceBy(200);
  expect(await error).toMatchObject({
    code: 'DIAL_FAILED',
    refusalCode: 'BUSY',
    mayHaveRun: false,
  });
});
