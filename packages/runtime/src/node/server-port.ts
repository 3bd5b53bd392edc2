import type { Server } from 'node:net';
import type { Endpoint } from '../core/endpoint.js';
import { disposable } from '../disposable.js';
import type { ListenOptions, Network, StreamTransport } from '../transport.js';
import { isExclusivePort } from './place.js';
import { streamSocket } from './stream-socket.js';

/**
 * How many connections may wait until the listener accepts them. After a server's restart all
 * clients connect at once. With Node's default of 511, the clients that do not fit would only try
 * again after seconds. Linux limits the number to `net.core.somaxconn`, whose default is also 4096.
 */
export const LISTEN_BACKLOG = 4096;

/** The port on which a server of Node accepts connections. */
export interface ServerPort {
  /**
   * Starts to accept connections. Rejects if the address cannot be used, or with code
   * `ERR_SERVER_NOT_RUNNING` if the port is closed first.
   *
   * @returns the address, with the chosen port if it was 0.
   */
  listen(at: Endpoint, options?: ListenOptions): Promise<Endpoint>;
  /** Stops accepting connections. Resolves when all accepted ones have closed. */
  close(): Promise<void>;
}

/** The port of a server on the given network, or on the machine's TCP if there is none. */
export function serverPort(
  server: Server,
  network: Network | undefined,
): ServerPort & AsyncDisposable {
  return disposable(network === undefined ? tcpPort(server) : networkPort(server, network));
}

function tcpPort(server: Server): ServerPort {
  return {
    listen: ({ host, port }, options) =>
      new Promise((resolve, reject) => {
        // Node emits neither `listening` nor `error` for a server that is closed while it starts.
        const onClose = (): void => {
          const error = new Error('the port was closed before it listened');
          reject(Object.assign(error, { code: 'ERR_SERVER_NOT_RUNNING' }));
        };
        server.once('error', reject).once('close', onClose);
        const exclusive = isExclusivePort(port, options);
        server.listen({ host, port, exclusive, backlog: LISTEN_BACKLOG }, () => {
          server.off('error', reject).off('close', onClose);
          const address = server.address();
          resolve({ host, port: typeof address === 'object' && address ? address.port : port });
        });
      }),
    close: () => new Promise((resolve) => void server.close(() => resolve())),
  };
}

function networkPort(server: Server, network: Network): ServerPort {
  const open = new Set<Promise<void>>();
  let transport: StreamTransport | undefined;
  let isClosed = false;
  return {
    listen({ port }, options) {
      transport = network.stream(port);
      return transport.listen((stream) => {
        if (isClosed) return stream.destroy();
        const socket = streamSocket(stream);
        const closed = new Promise<void>((resolve) => socket.once('close', () => resolve()));
        open.add(closed);
        void closed.then(() => open.delete(closed));
        server.emit('connection', socket);
      }, options);
    },
    async close() {
      isClosed = true;
      await Promise.all(open);
      await transport?.close();
    },
  };
}
