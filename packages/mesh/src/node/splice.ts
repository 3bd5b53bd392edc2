import type { Duplex } from 'node:stream';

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
export function splice(caller: Duplex, service: Duplex, onClosed?: () => void): Passed {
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

function copy(from: Duplex, to: Duplex, count: (bytes: number) => void): void {
  from.on('data', (bytes: Buffer) => {
    count(bytes.length);
    if (!to.write(bytes)) from.pause();
  });
  to.on('drain', () => from.resume());
  from.once('end', () => to.end());
  from.resume();
}
