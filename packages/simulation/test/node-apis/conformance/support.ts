import { type EventEmitter, once } from 'node:events';
import http from 'node:http';
import net, { type AddressInfo } from 'node:net';

export const HOST = '127.0.0.1';

/** Each program returns what it has observed. The result must not depend on the machine's speed or ports. */
export type Programs = Record<string, () => unknown>;

export async function listen(server: net.Server): Promise<number> {
  await once(server.listen(0, HOST), 'listening');
  return (server.address() as AddressInfo).port;
}

/** Runs `use` beside a server, and then closes the server and its connections. */
export async function serving<Value>(
  server: net.Server,
  use: (port: number) => Value | Promise<Value>,
): Promise<Value> {
  const sockets = new Set<net.Socket>();
  server.on('connection', (socket) => sockets.add(socket));
  try {
    return await use(await listen(server));
  } finally {
    server.close();
    for (const socket of sockets) socket.destroy();
  }
}

/** Runs `use` with both ends of a connection. */
export function connected<Value>(
  use: (client: net.Socket, accepted: net.Socket) => Value | Promise<Value>,
  options: net.ServerOpts & Partial<net.TcpNetConnectOpts> = {},
): Promise<Value> {
  const server = net.createServer(options);
  return serving(server, async (port) => {
    const client = net.connect({ ...options, port, host: HOST });
    const [[accepted]] = await Promise.all([once(server, 'connection'), once(client, 'connect')]);
    try {
      return await use(client, accepted);
    } finally {
      client.destroy();
    }
  });
}

export function overHttp<Value>(
  answer: http.RequestListener,
  use: (url: string, server: http.Server) => Value | Promise<Value>,
  options: http.ServerOptions = {},
): Promise<Value> {
  const server = http.createServer(options, answer);
  return serving(server, (port) => use(`http://${HOST}:${port}`, server));
}

/** A port of the system that has no server on a developer's machine. */
export const CLOSED_PORT = 4;

export function describeError(error: unknown): object {
  const { name, code, syscall, cause } = Object(error);
  return { name, code, syscall, cause: cause && describeError(cause) };
}

export async function errorOf(emitter: EventEmitter): Promise<object> {
  return describeError((await once(emitter, 'error'))[0]);
}

/** The error that `work` throws or rejects with, or else its value. */
export async function outcomeOf(work: () => unknown): Promise<unknown> {
  try {
    return await work();
  } catch (error) {
    return describeError(error);
  }
}

/** Unlike `once`, it does not reject at an error. */
export function eventOf(emitter: EventEmitter, name: string): Promise<unknown> {
  return new Promise((resolve) => emitter.once(name, resolve));
}

/** The named events in their order, up to `close`. */
export async function eventsOf(emitter: EventEmitter, names: string): Promise<string[]> {
  const seen: string[] = [];
  for (const name of names.split(' '))
    emitter.on(name, (value) => seen.push(name === 'error' ? value.code : name));
  await eventOf(emitter, 'close');
  return seen;
}

/** An option `lookup` that knows these addresses for every name. */
export function lookupOf(...addresses: string[]): net.LookupFunction {
  const all = addresses.map((address) => ({ address, family: net.isIP(address) }));
  return (_, options, done) =>
    process.nextTick(() =>
      options.all ? done(null, all) : done(null, addresses[0] as string, all[0]?.family),
    );
}
