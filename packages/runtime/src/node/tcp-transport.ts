import { connect, createServer, type Server, type Socket } from 'node:net';
import { type Endpoint, formatEndpoint } from '../core/endpoint.js';
import { dialReason } from '../dial-reason.js';
import { disposable } from '../disposable.js';
import { hostOutputs } from '../host-outputs.js';
import type { Metrics } from '../metrics.js';
import { realTimers } from '../real-timers.js';
import { plainAddress } from '../source-limits.js';
import type { ByteStream, StreamTransport } from '../transport.js';
import { hasDescriptorFor } from './descriptors.js';
import { lookUpHost } from './host-lookups.js';
import { boundHost, isExclusivePort, requirePlace, sourceAddress } from './place.js';
import { LISTEN_BACKLOG } from './server-port.js';
import { socketStream } from './socket-stream.js';

export interface TcpTransportOptions {
  /**
   * The address to listen on, for example `127.0.0.1`. Outgoing connections use it as their source,
   * too.
   */
  readonly host: string;
  /** The port to listen on; 0: the system chooses one. */
  readonly port: number;
  /**
   * Maximum number of open streams that peers have opened. Further ones are closed at once and
   * counted. Default 4096.
   */
  readonly acceptedStreamCountMax?: number;
  readonly metrics?: Metrics;
}

const DEFAULT_ACCEPTED_STREAM_COUNT_MAX = 4096;

/** After this much silence, the operating system tests whether the peer's machine still answers. */
const SYSTEM_KEEP_ALIVE_MS = 15_000;

/**
 * Creates a transport for streams over TCP. Counts `tcp.accept`, `tcp.accept_errors`, `tcp.connect`
 * and `tcp.refused`. If a connection is not open within its timeout, rejects with code ETIMEDOUT.
 *
 * @throws TypeError that names `host` or `port`, its value and its bound.
 */
export function createTcpTransport(
  options: TcpTransportOptions,
): StreamTransport & AsyncDisposable {
  requirePlace(options);
  const { metrics } = hostOutputs(options);
  const sockets = new Set<Socket>();
  let server: Server | undefined;
  let isClosed = false;

  const track = (socket: Socket): void => {
    sockets.add(socket);
    socket.setKeepAlive(true, SYSTEM_KEEP_ALIVE_MS);
    socket.once('close', () => sockets.delete(socket));
    // Listen to `error`, since an unhandled one would end the process. The owner of the stream gets
    // the error through `close`.
    socket.on('error', () => undefined);
  };

  return disposable({
    async listen(accept, listenOptions): Promise<Endpoint> {
      if (isClosed) throw closedError();
      server = createServer({ allowHalfOpen: true }, (socket) => {
        if (!hasDescriptorFor('peer')) {
          metrics.increment('tcp.refused');
          socket.destroy();
          return;
        }
        metrics.increment('tcp.accept');
        track(socket);
        accept(socketStream(socket, remoteOf(socket)));
      });
      server.maxConnections = options.acceptedStreamCountMax ?? DEFAULT_ACCEPTED_STREAM_COUNT_MAX;
      server.on('drop', () => metrics.increment('tcp.refused'));
      const { host, port } = options;
      const exclusive = isExclusivePort(port, listenOptions);
      server.listen({ host, port, exclusive, backlog: LISTEN_BACKLOG });
      await listening(server);
      // Accepting fails while the process has no free file handles; the listener continues afterwards.
      server.on('error', () => metrics.increment('tcp.accept_errors'));
      const address = server.address();
      const bound = typeof address === 'object' && address !== null ? address : undefined;
      return { host: boundHost(options.host, bound), port: bound?.port ?? options.port };
    },
    connect(to, { timeoutMs }): Promise<ByteStream> {
      if (isClosed) return Promise.reject(closedError());
      metrics.increment('tcp.connect');
      return dial(to, { timeoutMs, localHost: options.host, track });
    },
    async close(): Promise<void> {
      isClosed = true;
      const closing = [...sockets].map((socket) => closed(socket));
      if (server !== undefined) closing.push(closed(server.close()));
      server = undefined;
      for (const socket of sockets) socket.destroy();
      await Promise.all(closing);
    },
  });
}

/**
 * Waits until a server listens. Also rejects on `close`, because a server that is closed before it
 * listens emits neither `listening` nor `error`.
 */
function listening(server: Server): Promise<void> {
  return new Promise((resolve, reject) => {
    server.once('listening', resolve);
    server.once('error', reject);
    server.once('close', () => reject(closedError()));
  });
}

function closed(handle: Socket | Server): Promise<void> {
  return new Promise((resolve) => {
    handle.once('close', () => resolve());
  });
}

interface DialOptions {
  readonly timeoutMs: number;
  readonly localHost: string;
  readonly track: (socket: Socket) => void;
}

function dial(to: Endpoint, { timeoutMs, localHost, track }: DialOptions): Promise<ByteStream> {
  return new Promise((resolve, reject) => {
    const localAddress = sourceAddress(localHost, to.host);
    const socket = connect({
      host: to.host,
      port: to.port,
      lookup: lookUpHost,
      allowHalfOpen: true,
      ...(localAddress === undefined ? {} : { localAddress }),
    });
    track(socket);
    const giveUp = (): void => {
      if (socket.connecting) socket.destroy(timeoutError(to));
    };
    // Let the event loop poll once more: after a pause of this process, timers run before the news
    // that the connection is open.
    const timer = realTimers.setTimeout(() => realTimers.setImmediate(giveUp), timeoutMs);
    socket.once('connect', () => {
      realTimers.clearTimeout(timer);
      resolve(socketStream(socket, to));
    });
    socket.once('error', (error) => reject(dialError(to, error)));
    socket.once('close', () => {
      realTimers.clearTimeout(timer);
      reject(new Error(`dial tcp ${formatEndpoint(to)}: closed`));
    });
  });
}

/**
 * Makes the error for a failed connection, with the system's code for programs and a message for
 * people.
 */
function dialError(to: Endpoint, cause: Error): Error {
  const code = 'code' in cause ? { code: cause.code } : {};
  return Object.assign(new Error(dialReason(to, cause), { cause }), code);
}

function timeoutError(to: Endpoint): Error {
  return Object.assign(new Error(`${formatEndpoint(to)} did not answer`), { code: 'ETIMEDOUT' });
}

function closedError(): Error {
  return new Error('transport is closed');
}

function remoteOf(socket: Socket): Endpoint {
  return { host: plainAddress(socket.remoteAddress ?? 'unknown'), port: socket.remotePort ?? 0 };
}
