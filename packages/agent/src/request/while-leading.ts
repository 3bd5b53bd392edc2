import type { Endpoint } from '@konsul/runtime';
import { RequestError } from './request-error.js';

/** Tells a server where its leader is. */
export interface LeaderWatch {
  /** The leader's address; undefined if no leader is known, or if this server leads. */
  readonly address: () => Endpoint | undefined;
  /**
   * Calls back when a leader becomes known or ready.
   * @returns a function that removes the listener.
   */
  readonly onChanged: (listener: () => void) => () => void;
}

/**
 * Runs a repeatable call to a leader, and cancels it when another server takes over. A leader that
 * is frozen or cut off closes no connection, so the call would wait until the keep-alive fails.
 *
 * Rejects with RequestError NO_LEADER in that case, after which the caller tries again.
 */
export async function whileLeading<Result>(
  leader: Endpoint,
  { address, onChanged }: LeaderWatch,
  signal: AbortSignal | undefined,
  send: (signal: AbortSignal) => Promise<Result>,
): Promise<Result> {
  const attempt = new AbortController();
  const cancel = (): void => attempt.abort();
  const stopListening = onChanged(() => {
    const present = address();
    if (present?.host !== leader.host || present.port !== leader.port) cancel();
  });
  if (signal?.aborted === true) cancel();
  signal?.addEventListener('abort', cancel, { once: true });
  try {
    return await send(attempt.signal);
  } catch (cause) {
    if (!attempt.signal.aborted || signal?.aborted === true) throw cause;
    throw new RequestError('NO_LEADER', 'No cluster leader', { cause });
  } finally {
    stopListening();
    signal?.removeEventListener('abort', cancel);
  }
}
