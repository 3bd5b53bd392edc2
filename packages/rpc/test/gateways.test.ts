import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import type { Endpoint } from '@konsul/runtime';
import { errorCodesOf } from '@konsul/runtime/internal';
import { afterEach, describe, expect, test } from 'vitest';
import { createAuthority } from '../../../test/support/certificate-authority.js';
import { eventually } from '../../../test/support/eventually.js';
import { freePort } from '../../../test/support/free-port.js';
import { createTlsCredentials, type RpcHandler } from '../src/index.js';
import { Cluster, failure, read, text } from './cluster.js';

const cluster = new Cluster();
afterEach(() => cluster.close());

const authority = await createAuthority('Test CA');
const tls = createTlsCredentials(await authority.issue({ dnsName: 'server.dc1.consul' }));
/** A peer that is only reachable through a gateway: nothing listens at its own address. */
const HIDDEN = { host: '127.0.0.1', port: 1, name: 'Alpha 1.dc1', datacenter: 'dc1' };
const hello: RpcHandler = async () => text('hello');

async function gateway(onSocket: (socket: Socket) => void): Promise<Endpoint> {
  const server = createServer((socket) => {
    socket.on('error', () => undefined);
    cluster.onClose(() => socket.destroy());
    onSocket(socket);
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  cluster.onClose(() => server.close());
  return { host: '127.0.0.1', port: (server.address() as AddressInfo).port };
}

/** A gateway that passes every connection on, and notes the bytes of callers. */
async function passingTo({ host, port }: Endpoint): Promise<Endpoint & { seen: string[] }> {
  const seen: string[] = [];
  const endpoint = await gateway((socket) => {
    const at = seen.push('') - 1;
    socket.on('data', (bytes) => {
      seen[at] += bytes.toString('latin1');
    });
    const server = connect(port, host).on('error', () => undefined);
    socket.pipe(server).pipe(socket);
  });
  return { ...endpoint, seen };
}

function refusingWith(alert: number): Promise<Endpoint> {
  return gateway((socket) => socket.resume().end(Uint8Array.of(21, 3, 3, 0, 2, 2, alert)));
}

describe('a peer behind gateways', () => {
  test('is asked for by name, at the gateway that works', async () => {
    const { endpoint } = await cluster.server({ hello }, { listener: { tls } });
    const working = await passingTo(endpoint);
    const gateways = [{ host: '127.0.0.1', port: 2 }, await refusingWith(80), working];
    const { pool } = cluster.pool({ tls });
    pool.gateways.use((name) => (name === HIDDEN.name ? gateways : []));
    expect(read(await pool.call(HIDDEN, 'hello', text('')))).toBe('hello');
    expect(working.seen).toEqual([expect.stringContaining('Alpha%201.server.dc1.from.dc1')]);
  });

  test('is tried at the next gateway while one stays silent', async () => {
    const { endpoint } = await cluster.server({ hello }, { listener: { tls } });
    let count = 0;
    const onSocket = (socket: Socket): void => {
      count += 1;
      if (count === 1) return;
      socket.pipe(connect(endpoint.port, endpoint.host).on('error', () => undefined)).pipe(socket);
    };
    const gateways = [await gateway(onSocket), await gateway(onSocket)];
    const { pool, clock } = cluster.pool({ tls });
    const answer = pool.call({ ...HIDDEN, gateways }, 'hello', text(''));
    await eventually(() => expect(count).toBe(1));
    clock.advanceBy(500);
    expect(read(await answer)).toBe('hello');
  });

  test.each([
    [112, 'GATEWAY_UNKNOWN_SERVER'],
    [49, 'GATEWAY_NO_SERVERS'],
    [80, 'GATEWAY_SERVER_DOWN'],
  ])('gets the reason of alert %i, rather than that of a dead gateway', async (alert, code) => {
    const refusing = await refusingWith(alert);
    const peer = { ...HIDDEN, gateways: [{ host: '127.0.0.1', port: 2 }, refusing] };
    expect(await failure(cluster.pool({ tls }).pool.open(peer, 'rpc'))).toMatchObject({
      code: 'DIAL_FAILED',
      refusalCode: code,
      detail: expect.stringContaining(`dc1" through the gateway 127.0.0.1:${refusing.port}: the`),
    });
  });

  test.each([0, 1])('is reported as busy, although gateway %i is dead', async (at) => {
    const gateways = [await refusingWith(90)];
    gateways.splice(at, 0, { host: '127.0.0.1', port: await freePort() });
    const peer = { ...HIDDEN, gateways };
    const error = await failure(cluster.pool({ tls }).pool.open(peer, 'rpc'));
    expect(error).toMatchObject({ code: 'DIAL_FAILED', refusalCode: 'BUSY' });
  });

  test('has a code for a gateway that is down, and for one that is none', async () => {
    const codesAt = async (endpoint: { host: string; port: number }) => {
      const peer = { ...HIDDEN, gateways: [endpoint] };
      return errorCodesOf(await failure(cluster.pool({ tls }).pool.open(peer, 'rpc')));
    };
    expect(await codesAt({ host: '127.0.0.1', port: await freePort() })).toContain('GATEWAY_DOWN');
    const web = await gateway((socket) => void socket.write('HTTP/1.1 400 Bad Request\r\n\r\n'));
    expect(await codesAt(web)).toContain('NOT_A_GATEWAY');
  });

  test('must still show the certificate of its datacenter', async () => {
    const { endpoint } = await cluster.server({ hello }, { listener: { tls } });
    const peer = { ...HIDDEN, datacenter: 'dc2', gateways: [await passingTo(endpoint)] };
    const error = await failure(cluster.pool({ tls }).pool.open(peer, 'rpc'));
    expect(error).toMatchObject({ cause: { code: 'ERR_TLS_CERT_ALTNAME_INVALID' } });
  });

  test('is not dialled without TLS', async () => {
    const peer = { ...HIDDEN, gateways: [HIDDEN] };
    const error = await failure(cluster.pool().pool.open(peer, 'rpc'));
    expect(String(error)).toContain('passes TLS only');
    expect(errorCodesOf(error)).toContain('NO_TLS');
  });

  test('finishes running calls after it has asked the caller to dial again', async () => {
    let finish: (() => void) | undefined;
    const slow: RpcHandler = () =>
      new Promise((resolve) => {
        finish = () => resolve(text('done'));
      });
    const { endpoint, server } = await cluster.server({ hello, slow }, { listener: { tls } });
    const working = await passingTo(endpoint);
    const peer = { ...HIDDEN, gateways: [working] };
    const { pool } = cluster.pool({ tls });
    const running = pool.call(peer, 'slow', text(''));
    await eventually(() => expect(finish).toBeDefined());
    server.askToRedial(({ nodeName }) => nodeName === 'beta');
    expect(read(await pool.call(peer, 'hello', text('')))).toBe('hello');
    expect(working.seen).toHaveLength(2);
    finish?.();
    expect(read(await running)).toBe('done');
  });
});
