import type { Socket } from 'node:net';

/**
 * How long a connection may be idle before the operating system sends TCP keep-alive probes, in
 * milliseconds.
 */
const SYSTEM_KEEP_ALIVE_MS = 15_000;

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
