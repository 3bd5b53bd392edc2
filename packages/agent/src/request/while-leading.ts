import type { Attempt } from '@konsul/federation-router';
import { Cancellation, type Endpoint } from '@konsul/runtime';
import { type Call, isRepeatable } from './call.js';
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
 * Runs a call to a leader, and cancels it when another server takes over, unless it was sent and
 * must not run twice. A leader that is frozen, cut off or gone neither closes nor refuses
 * connections, so the call would wait until the keep-alive or the dial times out.
 *
 * Rejects with RequestError NO_LEADER in that case, after which the caller tries again.
 */
export async function whileLeading<Result>(
  leader: Endpoint,
  { address, onChanged }: LeaderWatch,
  { endpoint, signal }: Call,
  send: (attempt: Omit<Attempt, 'signal'>) => Promise<Result>,
): Promise<Result> {
  const attempt = new Cancellation();
  const cancel = (): void => attempt.abort();
  let mayCancel = true;
  const onSent = (): void => {
    mayCancel = isRepeatable(endpoint);
  };
  const stopListening = onChanged(() => {
    if (!mayCancel) return;
    const present = address();
    if (present?.host !== leader.host || present.port !== leader.port) cancel();
  });
  if (signal?.aborted === true) cancel();
  signal?.addEventListener('abort', cancel, { once: true });
  try {
    return await send({ cancellation: attempt, onSent });
  } catch (cause) {
    if (!attempt.aborted || !mayCancel || signal?.aborted === true) throw cause;
    throw new RequestError('NO_LEADER', 'No cluster leader', { cause });
  } finally {
    stopListening();
    signal?.removeEventListener('abort', cancel);
  }
}
