import { createSocket, Socket } from 'node:dgram';
import { once } from 'node:events';
import { setImmediate } from 'node:timers/promises';
import {
  machineAddresses,
  silentLogger,
  silentMetrics,
  systemClock,
} from '@konsul/runtime/internal';
import { ManualClock } from '@konsul/runtime/testing/internal';
import { expect, onTestFinished, test, vi } from 'vitest';
import { needsMoreAddresses } from '../../../../../test/support/more-addresses.js';
import { listenHost } from '../../kit/open-listener.js';
import { WildcardDatagrams } from './wildcard-datagrams.js';

const outputs = { clock: systemClock, logger: silentLogger, metrics: silentMetrics };

test.for(['0.0.0.0', listenHost('0.0.0.0')])(
  'on %s, each address answers as itself, and the port is exclusive',
  async (host, context) => {
    needsMoreAddresses(context);
    if (process.platform !== 'linux') context.skip();
    // Linux finds conflicts in another way if a port has more than ten sockets.
    const more = Array.from({ length: 12 }, (_, index) => `127.0.1.${index + 1}`);
    const addresses = ['127.0.0.1', '127.0.0.2', '127.0.0.2', ...more];
    const options = { host, addresses: () => addresses, ...outputs };
    const server = new WildcardDatagrams({ port: 0, ...options });
    const caller = createSocket('udp4').bind(0, '127.0.0.1');
    onTestFinished(() => server.close().then(() => void caller.close()));
    const { port } = await server.listen((from, bytes) => server.send(from, bytes));
    const sourceOf = async (address: string): Promise<string> => {
      caller.send('?', port, address);
      return (await once(caller, 'message'))[1].address;
    };
    expect([await sourceOf('127.0.0.2'), await sourceOf('127.0.0.3')]).toEqual([
      '127.0.0.2',
      '127.0.0.1',
    ]);

    expect(await sourceOf('127.0.0.1')).toBe('127.0.0.1');

    for (const address of [host, '0.0.0.0', '127.0.0.1', '127.0.0.2', '127.0.0.3']) {
      const other = createSocket({ type: address === '::' ? 'udp6' : 'udp4', reuseAddr: true });
      onTestFinished(() => void other.close());
      const bound = once(other.bind(port, address), 'listening');
      await expect(bound, address).rejects.toMatchObject({ code: 'EADDRINUSE' });
    }

    const second = new WildcardDatagrams({ port, ...options });
    await expect(second.listen(() => undefined)).rejects.toMatchObject({ code: 'EADDRINUSE' });
  },
);

test('an address that comes late answers as itself, and the port stays exclusive', async (context) => {
  needsMoreAddresses(context);
  if (process.platform !== 'linux') context.skip();
  // The first cannot be bound, like an IPv6 address that the system still checks.
  const present = ['192.0.2.1'];
  const clock = new ManualClock();
  const options = { host: '0.0.0.0', port: 0, addresses: () => present, clock };
  const server = new WildcardDatagrams({ ...outputs, ...options });
  const caller = createSocket('udp4').bind(0, '127.0.0.1');
  onTestFinished(() => server.close().then(() => void caller.close()));
  const { port } = await server.listen((from, bytes) => server.send(from, bytes));
  const sourceOf = async (address: string): Promise<string> => {
    clock.advanceBy(1000);
    await setImmediate();
    caller.send('?', port, address);
    return (await once(caller, 'message'))[1].address;
  };
  for (const late of ['127.0.0.2', '127.0.0.3']) {
    expect(await sourceOf(late)).toBe('127.0.0.1');
    present.push(late);
    await expect.poll(() => sourceOf(late)).toBe(late);
  }

  const other = createSocket({ type: 'udp4', reuseAddr: true });
  onTestFinished(() => void other.close());
  const bound = once(other.bind(port, '127.0.0.4'), 'listening');
  await expect(bound).rejects.toMatchObject({ code: 'EADDRINUSE' });
});

test('a query to 127.0.0.1 is answered while an address is added', async (context) => {
  needsMoreAddresses(context);
  if (process.platform !== 'linux') context.skip();
  const other = machineAddresses().find(({ address }) => !/^(127\.|fe80:)/.test(address));
  if (other === undefined) return context.skip();
  const present = [other.address];
  const clock = new ManualClock();
  const options = { host: listenHost('0.0.0.0'), port: 0, addresses: () => present, clock };
  const server = new WildcardDatagrams({ ...outputs, ...options });
  const caller = createSocket('udp4');
  onTestFinished(() => server.close().then(() => void caller.close()));
  const { port } = await server.listen((from, bytes) => server.send(from, bytes));
  caller.connect(port, '127.0.0.1');
  await once(caller, 'connect');
  // The wildcard socket receives nothing until it disconnects.
  const { disconnect } = Socket.prototype;
  const spy = vi.spyOn(Socket.prototype, 'disconnect').mockImplementation(function (this: Socket) {
    caller.send('?');
    disconnect.call(this);
  });
  onTestFinished(() => spy.mockRestore());
  present.push('127.0.0.2');
  clock.advanceBy(1000);
  expect(String((await once(caller, 'message'))[0])).toBe('?');

  const stranger = createSocket('udp4').bind(0, '127.0.0.1');
  const rival = createSocket({ type: 'udp4', reuseAddr: true });
  onTestFinished(() => void [stranger.close(), rival.close()]);
  stranger.send('the rest', port, '127.0.0.3');
  expect(String((await once(stranger, 'message'))[0])).toBe('the rest');
  const bound = once(rival.bind(port, '127.0.0.3'), 'listening');
  await expect(bound).rejects.toMatchObject({ code: 'EADDRINUSE' });
});
