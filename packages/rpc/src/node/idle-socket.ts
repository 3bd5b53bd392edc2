import type { Socket } from 'node:net';
import { realTimers } from '@konsul/runtime/internal';

/**
 * Watches an idle connection by reading from it, because a socket that is not read does not notice
 * when it is closed.
 *
 * @param onBytes - gets the first bytes; the socket is paused then.
 * @param onGone - called when the connection has ended without any bytes.
 * @returns a function that stops watching and leaves the socket paused.
 */
export function watchIdle(
  socket: Socket,
  onBytes: (bytes: Buffer) => void,
  onGone: () => void,
): () => void {
  let isWatching = true;
  const stop = (): void => {
    isWatching = false;
    socket.off('data', onData);
    socket.off('end', onEnd);
    socket.off('close', onClose);
    socket.pause();
  };
  const onData = (bytes: Buffer): void => {
    stop();
    onBytes(bytes);
  };
  const onEnd = (): void => void socket.destroy();
  const onClose = (): void => {
    if (!isWatching) return;
    stop();
    onGone();
  };
  socket.on('data', onData);
  socket.on('end', onEnd);
  socket.on('close', onClose);
  // A socket that is already closed emits no further `close` event.
  if (socket.closed) realTimers.nextTick(onClose);
  socket.resume();
  return stop;
}
