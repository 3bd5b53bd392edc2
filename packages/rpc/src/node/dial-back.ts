import type { Socket } from 'node:net';
import type { Cancel } from '@konsul/runtime';
import { type DialledConnection, type DialOptions, dialOver } from './dialer.js';
import type { ReversePool } from './reverse-connections.js';

/**
 * How long to wait for an answer before another of the peer's idle connections is tried in
 * parallel.
 */
const NEXT_CONNECTION_MS = 500;

/**
 * Opens a connection to a dial-only peer (one that accepts no incoming connections), over an idle
 * connection that the peer has opened to us.
 *
 * A NAT or firewall may have dropped an idle connection without either end noticing. So another one
 * is tried in parallel when no answer comes, and the first answer counts.
 */
export function dialBack(
  reverse: ReversePool,
  name: string,
  options: DialOptions,
): Promise<DialledConnection> {
  const { clock, timeoutMs, signal } = options;
  const untilMs = clock.nowMs() + timeoutMs;
  return new Promise((resolve, reject) => {
    const attempts = new AbortController();
    const endAll = (): void => attempts.abort();
    signal?.addEventListener('abort', endAll, { once: true });
    let cancelNext: Cancel = () => undefined;
    let openCount = 0;
    /**
     * The error of an earlier attempt. It is more useful to report than "no idle connection is
     * left".
     */
    let earlierError: unknown;

    const settle = (finish: () => void): void => {
      cancelNext();
      signal?.removeEventListener('abort', endAll);
      finish();
      endAll();
    };
    const attempt = async (): Promise<void> => {
      const wait = { untilMs, isPatient: openCount > 0, signal: attempts.signal };
      openCount += 1;
      let connection: Socket | undefined;
      let silentBytes = 0;
      try {
        connection = await reverse.take(name, wait);
        silentBytes = connection.bytesRead;
        cancelNext = clock.schedule(clock.nowMs() + NEXT_CONNECTION_MS, () => void attempt());
        const leftMs = Math.max(1, untilMs - clock.nowMs());
        const { signal: ended } = attempts;
        const dialled = await dialOver(connection, {
          ...options,
          timeoutMs: leftMs,
          signal: ended,
        });
        if (ended.aborted) dialled.stream.destroy();
        else settle(() => resolve(dialled));
      } catch (error) {
        openCount -= 1;
        const isOver = attempts.signal.aborted || clock.nowMs() >= untilMs;
        const isAnswered = connection !== undefined && connection.bytesRead > silentBytes;
        if (isOver || isAnswered || (connection === undefined && openCount === 0)) {
          settle(() => reject(connection === undefined ? (earlierError ?? error) : error));
        } else if (connection !== undefined) {
          // This connection was dead. Try the next one at once, without the usual delay.
          earlierError = error;
          cancelNext();
          void attempt();
        }
      }
    };
    if (signal?.aborted === true) endAll();
    void attempt();
  });
}
