import type { Socket } from 'node:net';
import { readReusing } from './reused-buffers.js';

/** Bytes that two joined connections have passed on until now. */
export interface Passed {
  /** From the caller to the service. */
  readonly sent: number;
  /** From the service to the caller. */
  readonly received: number;
}

/**
 * Joins a caller's connection with that to a service: bytes go both ways, no faster than the slower side reads,
 * and the end of one direction leaves the other open. If one side breaks, both end.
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
      // After a regular end, the other side still takes the bytes that are on their way. It must close then,
      // even if it has more to say: nobody would read that.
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
    // A write that fails is not released: the system may still be reading its bytes.
    const isRoomLeft = to.write(bytes, release && ((error) => error || release()));
    // A large write that the system took at once gives false, too, although nothing waits.
    return isRoomLeft || (to.writableLength === 0 && !to.destroyed);
  });
  to.on('drain', () => from.resume());
  if (from.readableEnded) to.end();
  else from.once('end', () => to.end());
  from.resume();
}
