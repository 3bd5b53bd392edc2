import { once } from 'node:events';
import net, { type AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { promisify } from 'node:util';
import {
  CLOSED_PORT,
  connected,
  describeError,
  errorOf,
  eventOf,
  eventsOf,
  HOST,
  listen,
  lookupOf,
  outcomeOf,
  type Programs,
  serving,
} from './support.js';

const echo = (): net.Server =>
  net.createServer({ allowHalfOpen: true }, (socket) => socket.on('error', String).pipe(socket));
const MORE_THAN_BUFFERS = 32 * 1024 * 1024;

export const netPrograms: Programs = {
  'the events of a connection': () =>
    serving(echo(), (port) =>
      eventsOf(net.connect(port, HOST).end('x'), 'lookup connect ready finish data end'),
    ),
  'a name emits lookup': () =>
    serving(echo(), async (port) => {
      const socket = net.connect({ port, host: 'localhost', family: 4 });
      return [await once(socket, 'lookup'), await text(socket.end('x'))];
    }),
  'the states of a socket': () =>
    serving(echo(), async (port) => {
      const socket = new net.Socket();
      const state = (): unknown[] => [socket.readyState, socket.pending, socket.connecting];
      const states = [state(), socket.connect(port, HOST) && state()];
      await once(socket, 'connect');
      states.push(state(), socket.end() && state());
      await once(socket.resume(), 'close');
      return [...states, state()];
    }),
  'both ends agree on their addresses': () =>
    connected((client, accepted) => [
      [client.localAddress, client.remoteAddress, client.remoteFamily, accepted.remoteAddress],
      [client.localPort === accepted.remotePort, client.remotePort === accepted.localPort],
    ]),
  'the address of a server': async () => {
    const server = net.createServer();
    const before = [server.address(), server.listen(0, '0.0.0.0').address(), server.listening];
    await once(server, 'listening');
    const { address, family } = server.address() as AddressInfo;
    return [before, address, family, server.close().address()];
  },
  'a refused connection': async () => {
    const [error] = await once(net.connect(CLOSED_PORT, HOST), 'error');
    return { ...error, message: error.message };
  },
  'close tells of an error': () =>
    eventOf(net.connect(CLOSED_PORT, HOST).on('error', String), 'close'),
  'the second address of a name, if the first is dead': () =>
    serving(echo(), async (port) => {
      const socket = net.connect({ port, host: 'two.invalid', lookup: lookupOf('::1', HOST) });
      await once(socket, 'connect');
      return [await text(socket.end('x')), socket.autoSelectFamilyAttemptedAddresses.length];
    }),
  'only the first address without autoSelectFamily': () => {
    const lookup = lookupOf(HOST, '::1');
    return errorOf(net.connect({ port: CLOSED_PORT, lookup, autoSelectFamily: false }));
  },
  'all addresses of a name are dead': async () => {
    const socket = net.connect({ port: CLOSED_PORT, lookup: lookupOf(HOST, '::1') });
    const [error] = await once(socket, 'error');
    return [describeError(error), error.errors.length];
  },
  'the error of a lookup option': () => {
    const error = Object.assign(new Error('mine'), { code: 'MINE' });
    return errorOf(net.connect({ port: 1, lookup: (_, __, done) => done(error, '') }));
  },
  'a lookup option that returns no address': () =>
    errorOf(net.connect({ port: 1, lookup: lookupOf('nonsense') })),
  'a local address': () =>
    connected((_, accepted) => accepted.remoteAddress, { localAddress: HOST }),
  'a local address of another machine': () =>
    errorOf(net.connect({ port: CLOSED_PORT, host: HOST, localAddress: '192.0.2.1' })),
  'wrong arguments of connect': () =>
    Promise.all(
      [{ port: 70_000 }, { port: 'x' }, {}, { port: 1, localAddress: 'x' }].map((options) =>
        outcomeOf(() => net.connect(options as never)),
      ),
    ),
  'wrong arguments of listen': () =>
    Promise.all([-1, 65_536, {}].map((port) => outcomeOf(() => net.createServer().listen(port)))),
  'a port in use': () => serving(echo(), (port) => errorOf(net.createServer().listen(port, HOST))),
  'listening on the address of another machine': () =>
    errorOf(net.createServer().listen(0, '192.0.2.1')),
  'listening twice': () => {
    const server = echo();
    return serving(server, () => outcomeOf(() => server.listen(0)));
  },
  'listening again after close': async () => {
    const server = echo();
    await listen(server);
    await once(server.close(), 'close');
    return serving(server, (port) => text(net.connect(port, HOST).end('x')));
  },
  'closing a server that does not listen': () =>
    outcomeOf(() => promisify(net.Server.prototype.close).call(net.createServer())),
  'a server closes after its last connection': async () => {
    const server = echo();
    const socket = net.connect(await listen(server), HOST);
    await once(server, 'connection');
    const seen: unknown[] = [await promisify(server.getConnections).call(server)];
    const closed = once(server.close(), 'close').then(() => seen.push('closed'));
    socket.write('x');
    seen.push(String(await once(socket, 'data')));
    socket.end();
    await closed;
    return seen;
  },
  'a signal closes a server': async () => {
    const stop = new AbortController();
    const server = net.createServer().listen({ port: 0, host: HOST, signal: stop.signal });
    await once(server, 'listening');
    stop.abort();
    await once(server, 'close');
    return server.listening;
  },
  'a signal destroys a socket': () => {
    const stop = new AbortController();
    return connected((client) => Promise.all([errorOf(client), stop.abort()]), {
      signal: stop.signal,
    });
  },
  'maxConnections drops a connection': () => {
    const server = Object.assign(echo(), { maxConnections: 1 });
    return serving(server, async (port) => {
      net.connect(port, HOST).on('error', String);
      await once(server, 'connection');
      const second = eventsOf(net.connect(port, HOST).resume(), 'connect end error');
      const [{ remoteAddress, localPort }] = await once(server, 'drop');
      return [remoteAddress, localPort === port, await second];
    });
  },
  pauseOnConnect: () =>
    connected(
      async (client, accepted) => {
        await promisify<string>(client.end).call(client, 'x');
        return [accepted.isPaused(), accepted.bytesRead, await text(accepted)];
      },
      { pauseOnConnect: true },
    ),
  'the highWaterMark of a server': () =>
    connected((_, accepted) => accepted.writableHighWaterMark, { highWaterMark: 100 }),
  'an end closes both directions': () =>
    connected((client, accepted) => {
      client.end().resume();
      return eventsOf(accepted.resume(), 'end finish');
    }),
  allowHalfOpen: () =>
    connected(
      async (client, accepted) => {
        await once(accepted.end().resume() && client.resume(), 'end');
        return [client.readyState, await text(client.end('late') && accepted)];
      },
      { allowHalfOpen: true },
    ),
  'a write after the end': () =>
    connected((client) => Promise.all([errorOf(client.end()), client.write('x')])),
  'a write after the end of the peer': () =>
    connected(async (client, accepted) => {
      accepted.end();
      await once(client.resume(), 'close');
      return outcomeOf(() => promisify<string>(client.write).call(client, 'x'));
    }),
  'writes to a peer that has closed': () =>
    connected(
      async (client, accepted) => {
        accepted.destroy();
        await once(client.resume(), 'end');
        const writing = setInterval(() => client.write('x'), 1);
        return errorOf(client).finally(() => clearInterval(writing));
      },
      { allowHalfOpen: true },
    ),
  'small writes survive destroy': () =>
    connected((client, accepted) => {
      for (const part of 'abc') client.write(part);
      client.destroy();
      return text(accepted);
    }),
  'a reset': () =>
    connected(async (client, accepted) => {
      accepted.resetAndDestroy();
      const [error] = await once(client, 'error');
      return { ...error, message: error.message };
    }),
  'a reset while connecting': () => {
    const server = net.createServer();
    return serving(server, (port) =>
      eventsOf(net.connect(port, HOST).resetAndDestroy(), 'connect'),
    );
  },
  'closing with unread bytes resets': () =>
    connected(
      async (client, accepted) => {
        await promisify<string>(client.write).call(client, 'x');
        setTimeout(() => accepted.destroy(), 1);
        return errorOf(client);
      },
      { pauseOnConnect: true },
    ),
  'destroy before the connection fails a write': () =>
    serving(echo(), (port) => {
      const socket = net.connect(port, HOST);
      const written = outcomeOf(() => promisify<string>(socket.write).call(socket, 'x'));
      socket.destroy();
      return written;
    }),
  'encodings, corked writes and byte counts': () =>
    connected(async (client, accepted) => {
      for (const encoding of ['utf8', 'latin1', 'ascii', 'utf16le', 'hex', 'base64'] as const)
        client.write('c3a9é', encoding);
      client.cork();
      client.write('é', 'latin1');
      client.end(Uint8Array.of(1, 2));
      const received = await text(accepted.setEncoding('hex'));
      return [received, client.bytesWritten, accepted.bytesRead];
    }),
  'a buffer can be reused after its write': () =>
    connected(async (client, accepted) => {
      const buffer = Buffer.from('a');
      await promisify<Buffer>(client.write).call(client, buffer);
      client.end(buffer.fill('b'));
      return text(accepted);
    }),
  'a write waits for a slow reader': () =>
    connected(async (client, accepted) => {
      const isFree = client.write(Buffer.alloc(MORE_THAN_BUFFERS));
      const drained = once(client, 'drain');
      await once(accepted, 'readable');
      const isWaiting = client.writableNeedDrain;
      accepted.resume();
      await drained;
      await once(client.end() && accepted, 'end');
      return [isFree, isWaiting, accepted.bytesRead];
    }),
  'a reset fails a waiting write': () =>
    connected(async (client, accepted) => {
      client.write(Buffer.alloc(MORE_THAN_BUFFERS));
      await once(accepted, 'readable');
      accepted.resetAndDestroy();
      return (await once(client, 'error'))[0].code;
    }),
  'onread fills the given buffer': () =>
    serving(echo(), async (port) => {
      const parts: string[] = [];
      const callback = (count: number, bytes: Uint8Array): boolean =>
        parts.push(String(Buffer.from(bytes.subarray(0, count)))) > 0;
      const onread = { buffer: Buffer.alloc(2), callback };
      await once(net.connect({ port, host: HOST, onread }).end('abcde'), 'close');
      return parts;
    }),
  'a timeout does not close a socket': () =>
    connected(async (client) => {
      await once(client.setTimeout(5), 'timeout');
      return [client.timeout, client.destroyed, await outcomeOf(() => client.setTimeout(-1))];
    }),
  'a socket connects again after its close': () =>
    serving(echo(), async (port) => {
      const socket = net.connect(port, HOST).end().resume();
      await once(socket, 'close');
      return text(socket.connect(port, HOST).end('again'));
    }),
  'options of the kernel return the socket': () =>
    connected((client) => client.setNoDelay().setKeepAlive(true, 1000).unref().ref() === client),
};
