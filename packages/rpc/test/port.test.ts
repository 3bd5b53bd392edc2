import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { type EventEmitter, once } from 'node:events';
import { connect } from 'node:net';
import { afterEach, describe, expect, test } from 'vitest';
import { connectAtOnce } from '../../../test/support/connect-at-once.js';
import { freeEndpoint } from '../../../test/support/free-port.js';
import { DialHandshake } from '../src/core/dial-handshake.js';
import { encodeFrame } from '../src/core/index.js';
import { type AcceptedConnection, createPortListener, RpcError } from '../src/index.js';
import { handshakeCodec } from '../src/wire/handshake-codec.js';
import { Cluster, failure, text } from './cluster.js';

const cluster = new Cluster();
afterEach(() => cluster.close());

const hello = {
  protocol: 'rpc',
  versionMin: 1,
  versionMax: 1,
  capabilities: [],
  datacenter: 'dc1',
  area: '',
  nodeName: 'raw',
  nodeId: '',
  frameBytesMax: 1_000_000,
};

describe('connections with invalid data', () => {
  test.each([
    { what: "Consul's own first byte", bytes: [0x01], reason: 'reserved-protocol' },
    {
      what: 'an HTTP request',
      bytes: [...Buffer.from('GET / HTTP/1.1')],
      reason: 'unknown-first-byte',
    },
    { what: 'TLS that is not configured', bytes: [0x03], reason: 'tls-not-configured' },
    { what: 'a hello of 16 MiB', bytes: [0x4b, 1, 0, 0, 0], reason: 'hello-too-large' },
    { what: 'a hello that is none', bytes: [0x4b, 0, 0, 0, 1, 0xff], reason: 'hello-malformed' },
  ])('$what is closed and counted as $reason', async ({ bytes, reason }) => {
    const { endpoint, metrics } = await cluster.server();
    const { socket, received, closed } = cluster.socket(endpoint);
    socket.write(Uint8Array.from(bytes));
    await closed;
    expect(received()).toHaveLength(0);
    expect(metrics.value(`rpc.port.rejected{${reason}}`)).toBe(1);
    await metrics.reaches('rpc.port.connections', 0);
  });

  test('many clients may connect at once', async () => {
    const { endpoint } = await cluster.server();
    expect(await connectAtOnce(endpoint)).toBe(true);
  });

  test('a client that sends nothing is disconnected when its time is over', async () => {
    const { endpoint, metrics, clock } = await cluster.server();
    const { closed } = cluster.socket(endpoint);
    await metrics.reaches('rpc.port.connections', 1);
    clock.advanceBy(4_999);
    expect(metrics.value('rpc.port.rejected')).toBe(0);
    clock.advanceBy(1);
    await closed;
    expect(metrics.value('rpc.port.rejected{handshake-timeout}')).toBe(1);
  });

  test('a client that sends its hello byte by byte gets no additional time', async () => {
    const { endpoint, metrics, clock } = await cluster.server();
    const { socket, closed } = cluster.socket(endpoint);
    await metrics.reaches('rpc.port.connections', 1);
    socket.write(Uint8Array.of(0x4b, 0));
    clock.advanceBy(3_000);
    socket.write(Uint8Array.of(0));
    clock.advanceBy(2_000);
    await closed;
    expect(metrics.value('rpc.port.rejected{handshake-timeout}')).toBe(1);
  });

  test('a client that disconnects early is counted once', async () => {
    const { endpoint, metrics } = await cluster.server();
    const { socket } = cluster.socket(endpoint);
    await metrics.reaches('rpc.port.connections', 1);
    socket.destroy();
    await metrics.reaches('rpc.port.rejected{closed-early}', 1);
    expect(metrics.value('rpc.port.rejected')).toBe(1);
  });

  test('an accepted client that sends a frame above the limit is disconnected before the frame is stored', async () => {
    const { endpoint, metrics } = await cluster.server();
    const { socket, closed } = cluster.socket(endpoint);
    socket.write(new DialHandshake(handshakeCodec).firstBytes(hello));
    await once(socket, 'data');
    socket.write(Uint8Array.of(0x7f, 0xff, 0xff, 0xff));
    await closed;
    expect(metrics.value('rpc.session.rejected{frame-too-large}')).toBe(1);
  });

  test('an accepted client that sends invalid frames is disconnected', async () => {
    const { endpoint, metrics } = await cluster.server();
    const { socket, closed } = cluster.socket(endpoint);
    socket.write(new DialHandshake(handshakeCodec).firstBytes(hello));
    await once(socket, 'data');
    socket.write(encodeFrame(Uint8Array.of(0xff, 0xff)));
    await closed;
    expect(metrics.value('rpc.session.rejected{frame-malformed}')).toBe(1);
  });
});

describe('limits', () => {
  test('each source has a limited number of connections, and a closed one makes room', async () => {
    const options = { listener: { connectionCountPerSourceMax: 2 } };
    const { endpoint, metrics } = await cluster.server({}, options);
    const first = cluster.socket(endpoint);
    cluster.socket(endpoint);
    await metrics.reaches('rpc.port.connections', 2);
    await cluster.socket(endpoint).closed;
    expect(metrics.value('rpc.port.rejected{too-many-connections}')).toBe(1);
    first.socket.destroy();
    await metrics.reaches('rpc.port.connections', 1);
    cluster.socket(endpoint);
    await metrics.reaches('rpc.port.connections', 2);
  });

  test('a port that was full accepts a call once a connection has closed', async () => {
    const options = { listener: { connectionCountMax: 1 } };
    const echo = async (_: unknown, body: Uint8Array) => body;
    const { endpoint, peer, listener, metrics } = await cluster.server({ echo }, options);
    const first = cluster.socket(endpoint);
    await metrics.reaches('rpc.port.connections', 1);
    await cluster.socket(endpoint).closed;
    first.socket.destroy();
    await expect.poll(() => listener.connectionCount).toBe(0);
    expect(await cluster.pool().pool.call(peer, 'echo', Uint8Array.of(7))).toHaveLength(1);
  });

  test('the number of connections of all sources is limited', async () => {
    const options = { listener: { connectionCountMax: 1 } };
    const { endpoint, metrics } = await cluster.server({}, options);
    cluster.socket(endpoint);
    await metrics.reaches('rpc.port.connections', 1);
    await cluster.socket(endpoint).closed;
    await metrics.reaches('rpc.port.rejected{too-many-connections}', 1);
  });

  test('an accept that fails because resources are missing is counted, and the port stays open', async () => {
    const { endpoint, metrics } = await cluster.server();
    const onSocket = (message: unknown): void => {
      const { socket } = message as { socket: { server: EventEmitter } };
      socket.server.emit('error', Object.assign(new Error('accept'), { code: 'EMFILE' }));
    };
    subscribe('net.server.socket', onSocket);
    const first = cluster.socket(endpoint);
    await metrics.reaches('rpc.port.accept_errors', 1);
    unsubscribe('net.server.socket', onSocket);
    first.socket.destroy();
    await metrics.reaches('rpc.port.connections', 0);
    cluster.socket(endpoint);
    await metrics.reaches('rpc.port.connections', 1);
  });

  test('a listener that is closed while it starts does not listen', async () => {
    const endpoint = await freeEndpoint();
    const identity = { datacenter: 'dc1', nodeName: 'alpha' };
    const second = createPortListener({ ...endpoint, identity });
    const listening = failure(second.listen());
    await second.close();
    expect(await listening).toMatchObject({ code: 'CLOSED' });
    expect(second.endpoint).toBeUndefined();
    const [error] = await once(connect(endpoint.port, endpoint.host), 'error');
    expect(error).toMatchObject({ code: 'ECONNREFUSED' });
  });

  test('an error about an option names the option, its value and its bounds', () => {
    const identity = { datacenter: 'dc1', nodeName: 'alpha' };
    const make = () =>
      createPortListener({ host: '127.0.0.1', port: 0, identity, handshakeTimeoutMs: 0 });
    expect(make).toThrow(
      '[INVALID_CONFIG] handshakeTimeoutMs must be an integer of 1 to 86400000; it is 0',
    );
  });
});

describe('protocols', () => {
  test('bytes after the hello reach the handler unchanged, even if they arrive together', async () => {
    const { endpoint, listener } = await cluster.server();
    const accepted = new Promise<AcceptedConnection & { bytes: Promise<Uint8Array> }>((resolve) => {
      listener.handle({ protocol: 'raft' }, (connection) => {
        const bytes = new Promise<Uint8Array>((settle) => {
          connection.stream.setHandlers({ data: settle });
        });
        resolve({ ...connection, bytes });
      });
    });
    const { socket, received } = cluster.socket(endpoint);
    const first = new DialHandshake(handshakeCodec).firstBytes({ ...hello, protocol: 'raft' });
    socket.write(Buffer.concat([first, text('payload')]));
    const connection = await accepted;
    expect(Buffer.from(await connection.bytes).toString()).toBe('payload');
    expect(connection).toMatchObject({
      version: 1,
      isEncrypted: false,
      hello: { nodeName: 'raw' },
    });
    connection.stream.write(text('answer'));
    while (!received().toString().endsWith('answer')) await once(socket, 'data');
  });

  test('a protocol without a handler is refused, and the client gets the reason', async () => {
    const { peer, metrics } = await cluster.server();
    const error = await failure(cluster.pool().pool.open(peer, 'raft'));
    expect(error).toMatchObject({ code: 'HANDSHAKE_FAILED', mayHaveRun: false });
    expect(String(error)).toContain('UNKNOWN_PROTOCOL nothing here serves protocol "raft"');
    expect(metrics.value('rpc.port.rejected{unknown-protocol}')).toBe(1);
  });

  test('can be added and removed while the port is open, separately for each area', async () => {
    const { peer, listener } = await cluster.server();
    const { pool } = cluster.pool();
    const areas: string[] = [];
    const route = { protocol: 'gossip-stream', area: 'dc1|dc2' };
    const stop = listener.handle(route, ({ stream, hello: { area } }) => {
      areas.push(area);
      stream.setHandlers({ data: () => undefined });
    });
    expect(() => listener.handle(route, () => undefined)).toThrow(RpcError);
    await pool.open(peer, 'gossip-stream', { area: 'dc1|dc2' });
    const otherArea = await failure(pool.open(peer, 'gossip-stream', { area: 'dc1|dc3' }));
    expect(otherArea).toMatchObject({ code: 'HANDSHAKE_FAILED' });
    const noArea = await failure(pool.open(peer, 'gossip-stream'));
    expect(noArea).toMatchObject({ code: 'HANDSHAKE_FAILED' });
    stop();
    const stopped = await failure(pool.open(peer, 'gossip-stream', { area: 'dc1|dc2' }));
    expect(stopped).toMatchObject({ code: 'HANDSHAKE_FAILED' });
    expect(areas).toEqual(['dc1|dc2']);
  });

  test('a handler that throws loses only its own connection', async () => {
    const { peer, listener } = await cluster.server({ echo: async (_, body) => body });
    const { pool } = cluster.pool();
    listener.handle({ protocol: 'raft' }, () => {
      throw new Error('not today');
    });
    const { stream } = await pool.open(peer, 'raft');
    await new Promise<void>((resolve) =>
      stream.setHandlers({ data: () => undefined, end: () => resolve() }),
    );
    expect(await pool.call(peer, 'echo', text('x'))).toEqual(text('x'));
  });
});
