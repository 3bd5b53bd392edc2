import { once } from 'node:events';
import { createServer } from 'node:net';
import type { ByteStream, Endpoint } from '@konsul/runtime';
import { silentLogger } from '@konsul/runtime';
import { ManualClock } from '@konsul/runtime/testing/internal';
import { afterEach, describe, expect, test } from 'vitest';
import { encodePacket } from '../src/core/link-frames.js';
import { AreaTransportError, createAreaTransport, isAreaTransportError } from '../src/index.js';
import { type AreaServer, Servers, until } from './area.js';

const servers = new Servers();
afterEach(() => servers.close());

const dc1 = { datacenter: 'dc1', peerDatacenter: 'dc2' };
const dc2 = { datacenter: 'dc2', peerDatacenter: 'dc1' };

/** Makes a server listen, and collects the packets that it receives. */
async function receive(server: AreaServer) {
  const packets: { from: Endpoint; bytes: Uint8Array }[] = [];
  await server.transport.datagrams.listen((from, bytes) => packets.push({ from, bytes }));
  return packets;
}

/**
 * Starts a server that is able to send. It must listen, because a transport sends nothing before
 * that.
 */
async function startSender(options: Parameters<Servers['start']>[0]): Promise<AreaServer> {
  const server = await servers.start(options);
  await receive(server);
  return server;
}

describe('packets', () => {
  test('of both datacenters arrive, in whichever order the area names these', async () => {
    const [left, right] = await Promise.all([startSender(dc1), servers.start(dc2)]);
    const packets = await receive(right);
    left.transport.datagrams.send(right.endpoint, Uint8Array.of(1));
    await until(() => packets.length === 1);
    expect(packets).toEqual([{ from: left.endpoint, bytes: Uint8Array.of(1) }]);
  });

  test('go to no address that `isDestination` refuses', async () => {
    const [member, other] = await Promise.all([servers.start(dc2), startSender(dc2)]);
    const left = await startSender({
      ...dc1,
      isDestination: ({ port }) => port === member.endpoint.port,
    });
    const packets = await receive(member);
    left.transport.datagrams.send(other.endpoint, Uint8Array.of(1));
    left.transport.datagrams.send(member.endpoint, Uint8Array.of(2));
    await until(() => packets.length === 1);
    expect(left.metrics.value('area.packets.dropped{no-destination}')).toBe(1);
    expect(other.listener.connectionCount).toBe(0);
  });

  test('share one connection that is kept open, and are counted', async () => {
    const [left, right] = await Promise.all([startSender(dc1), servers.start(dc2)]);
    const packets = await receive(right);
    for (let value = 0; value < 200; value += 1) {
      left.transport.datagrams.send(right.endpoint, Uint8Array.of(value));
      if (value % 50 === 0) await until(() => packets.length > value);
    }
    await until(() => packets.length === 200);
    expect(packets.map(({ bytes }) => bytes[0])).toEqual(Array.from({ length: 200 }, (_, i) => i));
    expect(right.metrics.value('rpc.port.accepted{gossip-packet}')).toBe(1);
    expect(left.metrics.value('area.connections.outgoing')).toBe(1);
    await right.transport.datagrams.close();
    await until(() => left.metrics.value('area.connections.outgoing') === 0);
  });

  test('to a peer that keeps no connections use a connection each', async () => {
    const [left, right] = await Promise.all([
      startSender(dc1),
      servers.start({ ...dc2, capabilities: [] }),
    ]);
    const packets = await receive(right);
    for (let value = 0; value < 10; value += 1)
      left.transport.datagrams.send(right.endpoint, Uint8Array.of(value));
    await until(() => packets.length === 10);
    const values = packets.map(({ bytes }) => bytes[0] ?? -1);
    expect(values.sort((a, b) => a - b)).toEqual([0, 1, 2, 3, 4, 5, 6, 7, 8, 9]);
    expect(right.metrics.value('rpc.port.accepted{gossip-packet}')).toBe(10);
    expect(left.metrics.value('area.connections.outgoing')).toBe(10);
  });

  test('of another area are refused', async () => {
    const left = await startSender({ datacenter: 'dc3', peerDatacenter: 'dc2' });
    const right = await servers.start(dc2);
    const packets = await receive(right);
    left.transport.datagrams.send(right.endpoint, Uint8Array.of(1));
    await until(() => left.metrics.value('area.packets.dropped{unreachable}') === 1);
    expect(packets).toEqual([]);
    expect(right.metrics.value('rpc.port.rejected{unknown-protocol}')).toBe(1);
  });

  test('two areas on the same port stay separate', async () => {
    const hub = await servers.start({ datacenter: 'hub', peerDatacenter: 'dc1' });
    const other = createAreaTransport({
      area: { datacenter: 'hub', peerDatacenter: 'dc2' },
      pool: hub.pool,
      listener: hub.listener,
    });
    const first = await receive(hub);
    const second = await receive({ ...hub, transport: other });
    servers.onClose(() => other.datagrams.close());
    const left = await startSender({ datacenter: 'dc1', peerDatacenter: 'hub' });
    const right = await startSender({ datacenter: 'dc2', peerDatacenter: 'hub' });
    left.transport.datagrams.send(hub.endpoint, Uint8Array.of(1));
    right.transport.datagrams.send(hub.endpoint, Uint8Array.of(2));
    await until(() => first.length === 1 && second.length === 1);
    expect([first[0]?.bytes[0], second[0]?.bytes[0]]).toEqual([1, 2]);
  });
});

describe('a slow or missing peer', () => {
  test('never blocks the sender: the oldest packets are dropped and counted', async () => {
    // A server that accepts connections and never answers, like a distant or overloaded peer.
    const silent = createServer((socket) => socket.resume());
    silent.listen(0, '127.0.0.1');
    await once(silent, 'listening');
    servers.onClose(async () => silent.close());
    const address = silent.address();
    const port = typeof address === 'object' && address !== null ? address.port : 0;
    const clock = new ManualClock();
    const left = await startSender({ ...dc1, clock, tuning: { queuedPacketCountMax: 8 } });
    const [right, accepted] = [await servers.start(dc2), once(silent, 'connection')];
    const packets = await receive(right);
    const slow = { host: '127.0.0.1', port };
    for (let value = 0; value < 20; value += 1)
      left.transport.datagrams.send(slow, Uint8Array.of(value));
    expect(left.metrics.value('area.packets.dropped{queue-full}')).toBe(12);
    // Packets to another peer arrive meanwhile.
    left.transport.datagrams.send(right.endpoint, Uint8Array.of(7));
    await until(() => packets.length === 1);
    await accepted;
    clock.advanceBy(10_000);
    await until(() => left.metrics.value('area.packets.dropped{unreachable}') === 8);
  });

  test('is left out if there are too many such peers, and closed ones make room', async () => {
    const left = await startSender({ ...dc1, tuning: { linkCountMax: 1 } });
    const right = await servers.start(dc2);
    const packets = await receive(right);
    const { datagrams } = left.transport;
    datagrams.send({ host: '127.0.0.1', port: 1 }, Uint8Array.of(1));
    datagrams.send(right.endpoint, Uint8Array.of(2));
    expect(left.metrics.value('area.packets.dropped{too-many-peers}')).toBe(1);
    await until(() => left.metrics.value('area.packets.dropped{unreachable}') === 1);
    datagrams.send(right.endpoint, Uint8Array.of(3));
    await until(() => packets.length === 1);
    expect(packets[0]?.bytes).toEqual(Uint8Array.of(3));
  });

  test('that reads nothing loses packets, so that our memory does not grow', async () => {
    const left = await startSender({ ...dc1, tuning: { bufferedBytesMax: 100_000 } });
    const right = await servers.start(dc2);
    let accepted: ByteStream | undefined;
    right.listener.handle({ protocol: 'gossip-packet', area: 'dc1|dc2' }, ({ stream }) => {
      accepted = stream;
      stream.setHandlers({ data: () => undefined });
      stream.pause();
    });
    left.transport.datagrams.send(right.endpoint, new Uint8Array(60_000));
    await until(() => accepted !== undefined);
    await until(() => left.metrics.value('area.connections.outgoing') === 1);
    // Send more bytes than the kernel buffers of both ends can hold.
    for (let round = 0; round < 400; round += 1)
      left.transport.datagrams.send(right.endpoint, new Uint8Array(60_000));
    expect(left.metrics.value('area.packets.dropped{congested}')).toBeGreaterThan(0);
  });

  test('behind a broken path is detected, and its connection is closed', async () => {
    const clock = new ManualClock();
    const left = await startSender({ ...dc1, clock });
    const right = await servers.start(dc2);
    let arrivedBytes = 0;
    right.listener.handle({ protocol: 'gossip-packet', area: 'dc1|dc2' }, ({ stream }) => {
      stream.setHandlers({
        data: (bytes) => {
          arrivedBytes += bytes.length;
        },
      });
    });
    left.transport.datagrams.send(right.endpoint, Uint8Array.of(1));
    await until(() => arrivedBytes > 0);
    const packetBytes = arrivedBytes;
    clock.advanceBy(15_000);
    await until(() => arrivedBytes > packetBytes);
    expect(left.metrics.value('area.connections.outgoing')).toBe(1);
    clock.advanceBy(10_000);
    await until(() => left.metrics.value('area.connections.outgoing') === 0);
  });

  test('that answers pings keeps its connection while there is traffic', async () => {
    const clock = new ManualClock();
    const left = await startSender({ ...dc1, clock });
    const right = await servers.start(dc2);
    const packets = await receive(right);
    for (let round = 1; round <= 5; round += 1) {
      left.transport.datagrams.send(right.endpoint, Uint8Array.of(round));
      await until(() => packets.length === round);
      clock.advanceBy(15_000);
      // Send one more packet and wait for it: once it has arrived, the peer has also answered the
      // earlier ping.
      left.transport.datagrams.send(right.endpoint, Uint8Array.of(0));
      await until(() => packets.length === round + 1);
      packets.pop();
    }
    expect(right.metrics.value('rpc.port.accepted{gossip-packet}')).toBe(1);
  });
});

describe('received packets', () => {
  test('wait in the network when too many wait here, and none is lost', async () => {
    const left = await startSender({ ...dc1, tuning: { queuedPacketCountMax: 5_000 } });
    const right = await servers.start({ ...dc2, tuning: { waitingPacketCountMax: 16 } });
    const packets = await receive(right);
    for (let value = 0; value < 5_000; value += 1)
      left.transport.datagrams.send(right.endpoint, Uint8Array.of(value & 0xff, value >> 8));
    await until(() => packets.length === 5_000);
    expect(packets.every(({ bytes }, i) => (bytes[0] ?? 0) + 256 * (bytes[1] ?? 0) === i)).toBe(
      true,
    );
    expect(right.metrics.value('area.links.held')).toBeGreaterThan(0);
  });

  test("without a sender's address, or damaged, are refused", async () => {
    const left = await servers.start(dc1);
    const right = await servers.start(dc2);
    const packets = await receive(right);
    const options = { area: 'dc1|dc2' };
    const silent = await left.pool.open(right.endpoint, 'gossip-packet', options);
    silent.stream.write(encodePacket(Uint8Array.of(1)));
    const large = await left.pool.open(right.endpoint, 'gossip-packet', options);
    large.stream.write(Uint8Array.of(0xff, 0, 0, 0));
    await right.metrics.reaches('area.links.rejected{not-announced}', 1);
    await right.metrics.reaches('area.links.rejected{frame-too-large}', 1);
    expect(packets).toEqual([]);
  });
});

describe('options', () => {
  test('out of bounds are refused with name, value and bounds', async () => {
    const { pool, listener } = await servers.start(dc1);
    const make = () => createAreaTransport({ area: dc1, pool, listener, dialTimeoutMs: 0 });
    expect(make).toThrow(
      '[INVALID_CONFIG] dialTimeoutMs must be an integer of 1 to 600000; it is 0',
    );
  });

  test('of a wrong type are refused by name', async () => {
    const { pool, listener } = await servers.start(dc1);
    const make = (options: object) => () =>
      createAreaTransport(options as Parameters<typeof createAreaTransport>[0]);
    expect(make({ area: 'dc1', pool, listener })).toThrow(
      '[INVALID_CONFIG] area must be an object',
    );
    expect(make({ area: { datacenter: 'dc1', peerDatacenter: '' }, pool, listener })).toThrow(
      '[INVALID_CONFIG] area.peerDatacenter must be a non-empty string; it is ""',
    );
    expect(make({ area: dc1, listener })).toThrow('pool must be an object with the methods');
    expect(make({ area: dc1, pool, listener, dialTimeout: 5 })).toThrow(
      'there is no option dialTimeout; did you mean dialTimeoutMs?',
    );
  });

  test('useTls: true is refused if the pool has no certificates', async () => {
    const { pool, listener } = await servers.start(dc1);
    expect(() => createAreaTransport({ area: dc1, pool, listener, useTls: true })).toThrow(
      'useTls is true, but the pool has no certificates',
    );
  });

  test('an area of a datacenter with itself is refused', async () => {
    const { pool, listener } = await servers.start(dc1);
    const area = { datacenter: 'dc1', peerDatacenter: 'dc1' };
    const make = () => createAreaTransport({ area, pool, listener });
    expect(make).toThrow(AreaTransportError);
    expect(make).toThrow(
      expect.toSatisfy((error) => isAreaTransportError(error, 'INVALID_CONFIG')),
    );
    expect(isAreaTransportError(new Error('other'))).toBe(false);
  });

  test('a listener that is not listening cannot be used', async () => {
    const { pool, listener } = await servers.start(dc1);
    await listener.close();
    expect(() => createAreaTransport({ area: dc1, pool, listener })).toThrow('[NOT_LISTENING]');
  });
});

test('packets beyond the size limit are logged once, with the member and the cure', async () => {
  const { pool, listener, endpoint } = await servers.start(dc1);
  const lines: unknown[] = [];
  const logger = { ...silentLogger, warn: (_: string, fields: unknown) => void lines.push(fields) };
  const { datagrams } = createAreaTransport({ pool, listener, logger, packetBytesMax: 10 });
  servers.onClose(() => datagrams.close());
  await datagrams.listen(() => undefined);
  for (const size of [11, 12]) datagrams.send(endpoint, new Uint8Array(size));
  const cure = expect.stringContaining('packetBytesMax');
  expect(lines).toMatchObject([{ address: `127.0.0.1:${endpoint.port}`, cure }]);
});
