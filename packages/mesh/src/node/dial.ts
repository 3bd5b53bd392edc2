import { connect, type Socket } from 'node:net';
import { type Clock, lookUpHost } from '@konsul/runtime/internal';
import type { Place } from '../core/proxy-plan.js';

const DIAL_MS_MAX = 3000;
/** Time for a whole TLS handshake. */
export const HANDSHAKE_MS_MAX = 5000;

/** Options of every connection. Keepalive ends idle connections to a machine that has died. */
export const TCP_OPTIONS: {
  readonly noDelay: boolean;
  readonly keepAlive: boolean;
  readonly keepAliveInitialDelay: number;
} = { noDelay: true, keepAlive: true, keepAliveInitialDelay: 30_000 };

export interface DialOptions {
  /**
   * Whether the connection stays open for writing after the other end has closed its sending side.
   * Default true.
   */
  readonly allowHalfOpen?: boolean;
  /** Default 3 s. */
  readonly timeoutMs?: number | undefined;
}

/** Opens a TCP connection. Rejects if it takes too long. */
export function dial(
  { host, port }: Place,
  clock: Clock,
  { allowHalfOpen = true, timeoutMs = DIAL_MS_MAX }: DialOptions = {},
): Promise<Socket> {
  return new Promise((resolve, reject) => {
    const socket = connect({ host, port, lookup: lookUpHost, allowHalfOpen, ...TCP_OPTIONS });
    const cancelLate = clock.schedule(clock.nowMs() + timeoutMs, () =>
      socket.destroy(new Error(`${host}:${port} does not answer`)),
    );
    socket.on('error', (error) => {
      cancelLate();
      reject(error);
    });
    socket.once('connect', () => {
      cancelLate();
      resolve(socket);
    });
  });
}
