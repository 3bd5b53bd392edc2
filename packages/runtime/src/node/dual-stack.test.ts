import { networkInterfaces } from 'node:os';
import { expect, onTestFinished, test } from 'vitest';
import { createTcpTransport } from './tcp-transport.js';
import { createUdpTransport } from './udp-transport.js';

const hasIpv6 = Object.values(networkInterfaces()).some((list) =>
  list?.some(({ address }) => address === '::1'),
);

test.runIf(hasIpv6).each(['127.0.0.1', '::1'])(
  'transports on :: reach a peer at %s, and report that address',
  async (host) => {
    const everywhere = createUdpTransport({ host: '::', port: 0 });
    const peer = createUdpTransport({ host, port: 0 });
    const streams = createTcpTransport({ host: '::', port: 0 });
    onTestFinished(async () => {
      await Promise.all([everywhere.close(), peer.close(), streams.close()]);
    });
    const seen: string[] = [];
    await everywhere.listen((from) => void seen.push(from.host));
    everywhere.send(await peer.listen((from, bytes) => peer.send(from, bytes)), Uint8Array.of(1));
    const { port } = await streams.listen((stream) => void seen.push(stream.remote.host));
    await streams.connect({ host, port }, { timeoutMs: 10_000 });
    await expect.poll(() => seen).toEqual([host, host]);
  },
);
