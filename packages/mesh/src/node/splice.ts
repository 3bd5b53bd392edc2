import type { Socket } from 'node:net';
import { readReusing } from './reused-buffers.js';

/** The number of bytes forwarded so far between two spliced connections, in each direction. */
export interface Passed {
  /** From the caller to the service. */
  readonly sent: number;
  /** From the service to the caller. */
  readonly received: number;
}

/**
 * Forwards bytes in both directions between a caller's connection and a connection to a service,
 * with backpressure. When one direction ends, the other stays open. If one connection fails, both
 * are closed.
 *
 * @param onClosed - called once, after both are closed.
 */
export function splice(caller: Socket, service: Socket, onClosed?: () => void): Passed {
  const passed = { sent: 0, received: 0 };
  copy(caller, service, (count) => {
    passed.sent += count;
  });
  copy(service, caller, (count) => {
    passed.received += count;
  });
  const open = new Set([caller, service].filter((side) => !side.closed));
  for (const [side, other] of [
    [caller, service],
    [service, caller],
  ] as const) {
    // One side may have broken before the other one was connected.
    if (side.destroyed) other.destroy();
    side.on('error', () => other.destroy());
    side.once('close', () => {
      // If `side` ended normally, let `other` finish writing its pending bytes. Then close `other`,
      // even if its peer is still sending: nobody would read that data.
      if (!side.readableEnded || other.writableFinished) other.destroy();
      else other.once('finish', () => other.destroy());
      open.delete(side);
      if (open.size === 0) onClosed?.();
    });
  }
  return passed;
}

function copy(from: Socket, to: Socket, count: (bytes: number) => void): void {
  readReusing(from, (bytes, release) => {
    count(bytes.length);
    // Do not release the buffer of a failed write for reuse: the operating system may still be
    // reading it.
    const isRoomLeft = to.write(bytes, release && ((error) => error || release()));
    // `write` also returns false for a large write that the operating system accepted at once.
    // Nothing is buffered then, so keep reading.
    return isRoomLeft || (to.writableLength === 0 && !to.destroyed);
  });
  to.on('drain', () => from.resume());
  if (from.readableEnded) to.end();
  else from.once('end', () => to.end());
  from.resume();
}
