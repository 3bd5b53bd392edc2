import type { Socket } from 'node:net';
import { type ByteStream, type Endpoint, socketStream } from '@konsul/runtime';
import { RpcError } from '../errors.js';

/** Maps each stream to its socket, so that no public type has to expose Node's `Socket`. */
const sockets = new WeakMap<ByteStream, Socket>();

/** The stream of a connection after its handshake. {@link socketOf} finds its socket again. */
export function streamOf(socket: Socket, remote: Endpoint): ByteStream {
  const stream = socketStream(socket, remote);
  sockets.set(stream, socket);
  return stream;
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
