import { createSocket, type Socket, type SocketOptions } from 'node:dgram';
import { once } from 'node:events';
import { isIP, isIPv6 } from 'node:net';
import type { Endpoint } from '../core/endpoint.js';
import { disposable } from '../disposable.js';
import { hostOutputs } from '../host-outputs.js';
import type { Logger } from '../logger.js';
import type { Metrics } from '../metrics.js';
import { plainAddress } from '../source-limits.js';
import type { DatagramHandler, DatagramTransport, ListenOptions } from '../transport.js';
import { lookUpHost } from './host-lookups.js';
import { boundHost, isExclusivePort, requirePlace } from './place.js';
import { whileOnLoopback } from './udp-wildcard.js';

export interface UdpTransportOptions {
  /** The address to listen on, for example `127.0.0.1`. */
  readonly host: string;
  /** The port to listen on; 0: the system chooses one. */
  readonly port: number;
  /**
   * Size of the receive buffer. If the system refuses it, half of it is tried, and so on. Default 2
   * MiB.
   */
  readonly receiveBufferBytes?: number;
  /**
   * How many bytes may wait in the operating system before the transport reports that it is not
   * writable. It is writable again when half of them have been sent. Above eight times this limit,
   * datagrams are dropped. Default 1 MiB.
   */
  readonly sendQueueBytesMax?: number;
  /**
   * Runs during `listen`, and may bind this port on single addresses other than `127.0.0.1`.
   * Afterwards nobody can, unlike with `SO_REUSEADDR`. It is called only for a wildcard `host` and a
   * `port` other than 0, on Linux 5.10 or later with a loopback interface. A socket on `::` then receives
   * only IPv4, since Linux keeps a filter on the IPv6 sender. So bind each IPv6 address, also `::1`.
   */
  readonly bindOthers?: () => Promise<void>;
  readonly logger?: Logger;
  readonly metrics?: Metrics;
}

export interface UdpTransport extends DatagramTransport {
  /**
   * Like the option `bindOthers`, for a transport that listens. While `work` runs, any program can
   * bind the port on a single address, and this socket neither sends nor receives, so keep it short.
   *
   * @param heldAddress - an address of this machine that `work` cannot bind, in place of `127.0.0.1`.
   */
  bindOthers(work: () => Promise<void>, heldAddress?: string): Promise<void>;
}

const DEFAULT_RECEIVE_BUFFER_BYTES = 2 * 1024 * 1024;
const DEFAULT_SEND_QUEUE_BYTES_MAX = 1024 * 1024;
/**
 * Datagrams are dropped when the send queue exceeds `sendQueueBytesMax` times this factor. The hard
 * limit is needed because answers to peers are sent even while the transport is not writable.
 */
const DROP_QUEUE_FACTOR = 8;
const SMALLEST_RECEIVE_BUFFER_BYTES = 64 * 1024;
const CLOSED = 'transport is closed';

/**
 * Creates a transport for datagrams over UDP. Counts `udp.send_errors`, `udp.send_dropped` and
 * `udp.receive_errors`.
 *
 * @throws TypeError that names `host` or `port`, its value and its bound.
 */
export function createUdpTransport(options: UdpTransportOptions): UdpTransport & AsyncDisposable {
  requirePlace(options);
  const { logger, metrics } = hostOutputs(options);
  const type = isIPv6(options.host) ? 'udp6' : 'udp4';
  const socket = createSocket({
    type,
    lookup: options.host === '::' ? lookUpAnyVersion : lookUpNames,
  });
  const sendQueueBytesMax = options.sendQueueBytesMax ?? DEFAULT_SEND_QUEUE_BYTES_MAX;
  let isOpen = false;
  let isClosed = false;
  let queuedBytes = 0;
  let isWritable = true;
  let reportWritable: ((isWritable: boolean) => void) | undefined;

  const queue = (lengthBytes: number): void => {
    queuedBytes += lengthBytes;
    const limitBytes = isWritable ? sendQueueBytesMax : sendQueueBytesMax / 2;
    if (isWritable !== queuedBytes > limitBytes) return;
    isWritable = !isWritable;
    if (isOpen) reportWritable?.(isWritable);
  };

  return disposable({
    async listen(receive: DatagramHandler, listenOptions?: ListenOptions): Promise<Endpoint> {
      await bind(socket, options, isExclusivePort(options.port, listenOptions));
      if (options.bindOthers) await whileOnLoopback(socket, options, options.bindOthers);
      if (isClosed) throw new Error(CLOSED);
      isOpen = true;
      growReceiveBuffer(socket, options.receiveBufferBytes ?? DEFAULT_RECEIVE_BUFFER_BYTES);
      socket.on('error', (error) => {
        metrics.increment('udp.receive_errors');
        logger.warn('udp socket reported an error', { error });
      });
      socket.on('message', (bytes, from) => {
        if (isOpen) receive({ host: plainAddress(from.address), port: from.port }, bytes);
      });
      const bound = socket.address();
      return { host: boundHost(options.host, bound), port: bound.port };
    },
    send(to, bytes) {
      if (!isOpen) return;
      if (queuedBytes > sendQueueBytesMax * DROP_QUEUE_FACTOR) {
        metrics.increment('udp.send_dropped');
        return;
      }
      try {
        const lengthBytes = bytes.length;
        socket.send(bytes, to.port, to.host, (error) => {
          queue(-lengthBytes);
          if (error !== null) metrics.increment('udp.send_errors');
        });
        queue(lengthBytes);
      } catch {
        // Node throws for an invalid port. Only count the error: the address may have come from a
        // peer, and a peer must not be able to crash this process.
        metrics.increment('udp.send_errors');
      }
    },
    bindOthers: (work: () => Promise<void>, heldAddress?: string) =>
      whileOnLoopback(socket, options, work, heldAddress),
    watchWritable(listener) {
      reportWritable = listener;
    },
    async close(): Promise<void> {
      if (isClosed) return;
      isClosed = true;
      isOpen = false;
      const closed = once(socket, 'close');
      socket.close();
      await closed;
    },
  });
}

/**
 * Looks up a host. Returns at once if it is an IP address; Node's own lookup would delay every
 * datagram by one turn of the event loop.
 */
const lookUpNames: NonNullable<SocketOptions['lookup']> = (host, options, answer) => {
  const family = isIP(host);
  if (family !== 0) return answer(null, host, family);
  // A socket passes its family as a number, although Node's types say otherwise.
  lookUpHost(host, typeof options === 'number' ? { family: options } : options, (error, ...found) =>
    answer(error, String(found[0]), found[1] ?? 0),
  );
};

/**
 * Looks up a host for a socket on `::`, which serves both IP versions. Such a socket reaches an IPv4
 * address only in its mapped form.
 */
const lookUpAnyVersion: NonNullable<SocketOptions['lookup']> = (host, _options, answer) =>
  lookUpNames(host, {}, (error, address, family) =>
    answer(error, family === 4 ? `::ffff:${address}` : address, 6),
  );

/**
 * Waits until the socket listens. Rejects if the address is in use, or if the socket is closed
 * meanwhile.
 */
function bind(socket: Socket, { host, port }: Endpoint, exclusive: boolean): Promise<void> {
  return new Promise((resolve, reject) => {
    const closed = (): void => reject(new Error(CLOSED));
    socket.once('error', reject);
    socket.once('close', closed);
    socket.bind({ address: host, port, exclusive }, () => {
      socket.off('error', reject);
      socket.off('close', closed);
      resolve();
    });
  });
}

function growReceiveBuffer(socket: Socket, wantedBytes: number): void {
  for (
    let bytes = wantedBytes;
    bytes >= SMALLEST_RECEIVE_BUFFER_BYTES;
    bytes = Math.floor(bytes / 2)
  ) {
    try {
      socket.setRecvBufferSize(bytes);
      return;
    } catch {
      // The system refuses this size; try half of it.
    }
  }
}
