import type { Socket } from 'node:net';
import type { TLSSocket } from 'node:tls';
import {
  type ByteStream,
  type Endpoint,
  type ListenOptions,
  plainAddress,
  type ServerPort,
  socketStream,
} from '@konsul/runtime/internal';
import { RpcError } from '../errors.js';
import { MeteredStream } from './traffic.js';

/**
 * How long a connection may be idle before the operating system sends TCP keep-alive probes, in
 * milliseconds.
 */
const SYSTEM_KEEP_ALIVE_MS = 15_000;
const RECORD_BYTES_MAX = 4096;

/**
 * Turns on TCP no-delay and keep-alive for a new socket, and ignores its `error` events, which
 * would otherwise end the process. The owner learns of a failure through `close`.
 */
export function prepareSocket(socket: Socket): void {
  socket.setNoDelay(true);
  socket.setKeepAlive(true, SYSTEM_KEEP_ALIVE_MS);
  socket.on('error', () => undefined);
}

/**
 * Passes a socket whose first bytes have been read to its next reader: stops reading and puts the
 * unused bytes back.
 */
export function stopReading(
  socket: Socket,
  onData: (bytes: Buffer) => void,
  rest: Uint8Array,
): void {
  socket.off('data', onData);
  socket.pause();
  if (rest.length > 0) socket.unshift(rest);
}

/** Starts to listen. Rejects with RpcError `CLOSED` if the port is closed first. */
export async function listening(
  port: ServerPort,
  at: Endpoint,
  options: ListenOptions,
): Promise<Endpoint> {
  try {
    return await port.listen(at, options);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ERR_SERVER_NOT_RUNNING') throw error;
    throw new RpcError('CLOSED', 'the port was closed before it listened');
  }
}

/**
 * Returns a key that identifies a connection, even among several that this process has dialled to
 * the same peer.
 */
export function socketKey(socket: Socket): string {
  // TLS over a stream of a `Network` has no addresses, and Node offers no public way to that stream.
  const { _handle } = socket as { _handle?: { _parentWrap?: { stream?: Socket } } };
  const { remoteAddress, remotePort, localPort } = _handle?._parentWrap?.stream ?? socket;
  return `${remoteAddress} ${remotePort} ${localPort}`;
}

export function remoteOf(socket: Socket): Endpoint {
  return { host: plainAddress(socket.remoteAddress ?? 'unknown'), port: socket.remotePort ?? 0 };
}

/** Maps each stream to its socket, so that no public type has to expose Node's `Socket`. */
const sockets = new WeakMap<ByteStream, Socket>();
const streams = new WeakMap<Socket, ByteStream>();

/** The stream of a connection after its handshake. {@link socketOf} finds its socket again. */
export function streamOf(socket: Socket, remote: Endpoint): ByteStream {
  const stream = new MeteredStream(socketStream(socket, remote));
  streams.set(socket, stream);
  sockets.set(stream, socket);
  return stream;
}

/**
 * Makes the TLS records of a stream small. The peer sees only whole records, and one of 16 KiB takes
 * half a second at 256 kbit/s, so a link that has just slowed down would look silent between two.
 */
export function shortenRecords(stream: ByteStream): void {
  (sockets.get(stream) as Partial<TLSSocket> | undefined)?.setMaxSendFragment?.(RECORD_BYTES_MAX);
}

/** Undefined for a stream that this package did not make. */
export function meterOf(stream: ByteStream): MeteredStream | undefined {
  return stream instanceof MeteredStream ? stream : undefined;
}

/** The bytes that wait in a socket, and in front of it. */
export function unsentBytesIn(socket: Socket): number {
  return streams.get(socket)?.bufferedBytes ?? socket.writableLength;
}

/**
 * The socket of a stream that this package made.
 *
 * @throws RpcError `INVALID_CONFIG` for any other stream.
 */
export function socketOf(stream: ByteStream): Socket {
  const socket = sockets.get(stream);
  if (socket !== undefined) return socket;
  throw new RpcError('INVALID_CONFIG', 'the stream does not come from this package');
}
