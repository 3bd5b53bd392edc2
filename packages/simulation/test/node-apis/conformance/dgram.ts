import dgram from 'node:dgram';
import { once } from 'node:events';
import { CLOSED_PORT, describeError, errorOf, HOST, outcomeOf, type Programs } from './support.js';

/** Runs `use` with an unbound socket and a bound one. */
async function pair(
  use: (sender: dgram.Socket, receiver: dgram.Socket, port: number) => unknown,
  options: Partial<dgram.SocketOptions> = {},
): Promise<unknown> {
  const sender = dgram.createSocket({ type: 'udp4', ...options });
  const receiver = dgram.createSocket('udp4');
  await once(receiver.bind(0, HOST), 'listening');
  try {
    return await use(sender, receiver, receiver.address().port);
  } finally {
    for (const socket of [sender, receiver]) await outcomeOf(() => socket.close());
  }
}

const messageOf = async (socket: dgram.Socket): Promise<string> =>
  String((await once(socket, 'message'))[0]);

function send(socket: dgram.Socket, ...values: unknown[]): Promise<unknown> {
  return new Promise((resolve) => {
    const done = (error: unknown, count: number): void =>
      resolve(error ? describeError(error) : count);
    Reflect.apply(socket.send, socket, [...values, done]);
  });
}

export const dgramPrograms: Programs = {
  'a message names its sender': () =>
    pair(async (sender, receiver, port) => {
      sender.send('hi', port, HOST);
      const [bytes, from] = await once(receiver, 'message');
      return [bytes, { ...from, port: from.port === sender.address().port }];
    }),
  'a send binds to all addresses': () =>
    pair(async (sender, _, port) => [await send(sender, 'x', port), sender.address().address]),
  'an offset and a length': () =>
    pair((sender, receiver, port) =>
      Promise.all([messageOf(receiver), send(sender, '-hi-', 1, 2, port, 'localhost')]),
    ),
  'a list of buffers': () =>
    pair((sender, receiver, port) => {
      const parts = ['a', Buffer.from('b'), new DataView(Uint8Array.of(99).buffer)];
      return Promise.all([messageOf(receiver), send(sender, parts, port, HOST)]);
    }),
  'an empty message': () =>
    pair((sender, receiver, port) => Promise.all([messageOf(receiver), send(sender, [], port)])),
  'a message that is too large': () =>
    pair((sender, _, port) => send(sender, Buffer.alloc(65_508), port, HOST)),
  'wrong arguments of send': () =>
    pair((sender) =>
      Promise.all(
        [
          [1, 1],
          ['x', 0],
          ['x', 5, 1, 1, HOST],
          ['x', 1, 2],
        ].map((values) => outcomeOf(() => send(sender, ...values))),
      ),
    ),
  'a connected socket': () =>
    pair(async (sender, receiver, port) => {
      sender.connect(port, HOST);
      await once(sender, 'connect');
      const addresses = [sender.address().address, sender.remoteAddress().port === port];
      const errors = [() => sender.connect(port), () => sender.send('x', 0, 1, port, HOST)];
      sender.send('x');
      return [addresses, await Promise.all([messageOf(receiver), ...errors.map(outcomeOf)])];
    }),
  'a connected socket hears only its peer': () =>
    pair(async (sender, receiver, port) => {
      sender.connect(port, HOST);
      await once(sender, 'connect');
      const stranger = dgram.createSocket('udp4');
      const heard = messageOf(sender);
      await send(stranger, 'stranger', sender.address().port, HOST);
      stranger.close();
      receiver.send('peer', sender.address().port, HOST);
      return heard;
    }),
  'a connected socket learns of a closed port': () =>
    pair((sender) => {
      sender.connect(CLOSED_PORT, HOST, () => sender.send('x'));
      return errorOf(sender);
    }),
  'a socket that is not connected': () =>
    pair((sender) =>
      Promise.all(
        [() => sender.disconnect(), () => sender.remoteAddress(), () => sender.address()].map(
          outcomeOf,
        ),
      ),
    ),
  'a port in use': () => pair((sender, _, port) => errorOf(sender.bind(port, HOST))),
  'the address of another machine': () => pair((sender) => errorOf(sender.bind(0, '192.0.2.1'))),
  'binding twice': () => pair((_, receiver) => outcomeOf(() => receiver.bind())),
  'a closed socket': () =>
    pair(async (_, receiver) => {
      await once(receiver.close(), 'close');
      return Promise.all([() => receiver.send('x', 1), () => receiver.close()].map(outcomeOf));
    }),
  'a close waits for queued messages': () =>
    pair((sender, receiver, port) => {
      sender.send('x', port, HOST);
      return Promise.all([messageOf(receiver), send(sender, 'y', port, HOST)]);
    }),
  'a lookup option': () =>
    pair(
      (sender, receiver, port) =>
        Promise.all([messageOf(receiver), send(sender, 'x', port, 'mine.invalid')]),
      { lookup: (_, __, done) => process.nextTick(done, null, HOST, 4) },
    ),
  'a signal closes a socket': () => {
    const stop = new AbortController();
    return pair((sender) => Promise.all([once(sender, 'close'), stop.abort()]), {
      signal: stop.signal,
    });
  },
  'options of the kernel': () =>
    pair((_, receiver) =>
      Promise.all([
        ...[64, 0].map((hops) => outcomeOf(() => receiver.setTTL(hops))),
        receiver.setRecvBufferSize(10_000),
        receiver.getRecvBufferSize() >= 10_000,
        receiver.getSendQueueCount(),
        receiver.unref().ref() === receiver,
      ]),
    ),
  'a wrong type': () => outcomeOf(() => dgram.createSocket('udp5' as never)),
};
