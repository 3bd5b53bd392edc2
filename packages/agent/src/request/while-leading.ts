import type { Attempt } from '@konsul/federation-router/internal';
import { type Cancel, Cancellation, type Clock, type Endpoint } from '@konsul/runtime/internal';
import { type Call, isRepeatable } from './call.js';
import { RequestError } from './request-error.js';

/** A write that was sent is given up when this many checks in a row find its leader gone. */
const GONE_COUNT_MAX = 3;
const CHECK_INTERVAL_MS = 750;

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

/** The leader that a call goes to. */
export interface WatchedLeader {
  readonly leader: Endpoint;
  readonly watch: LeaderWatch;
  readonly clock: Clock;
}

/**
 * Runs a call to a leader, and cancels it when that server is no longer known as the leader. One that
 * is frozen, cut off or gone neither closes nor refuses connections, so the call would wait until
 * the keep-alive or the dial times out.
 *
 * Rejects with RequestError NO_LEADER in that case, after which the caller tries again. A call that
 * was sent and must not run twice first leaves the former leader about two seconds to answer, and
 * then rejects with UNKNOWN_OUTCOME.
 */
export async function whileLeading<Result>(
  { leader, watch, clock }: WatchedLeader,
  { endpoint, signal }: Call,
  send: (attempt: Omit<Attempt, 'signal'>) => Promise<Result>,
): Promise<Result> {
  const attempt = new Cancellation();
  const cancel = (): void => attempt.abort();
  const isGone = (): boolean => {
    const present = watch.address();
    return present?.host !== leader.host || present.port !== leader.port;
  };
  let mayRepeat = true;
  let cancelCheck: Cancel | undefined;
  let goneCount = 0;
  const checkLater = (): void => {
    cancelCheck = clock.schedule(clock.nowMs() + CHECK_INTERVAL_MS, () => {
      goneCount = isGone() ? goneCount + 1 : 0;
      if (goneCount >= GONE_COUNT_MAX) cancel();
      else checkLater();
    });
  };
  const onSent = (): void => {
    mayRepeat = isRepeatable(endpoint);
    if (!mayRepeat && cancelCheck === undefined) checkLater();
  };
  const stopListening = watch.onChanged(() => {
    // A busy follower may lose its leader and find it again between two checks.
    if (!isGone()) goneCount = 0;
    else if (mayRepeat) cancel();
  });
  if (signal?.aborted === true) cancel();
  signal?.addEventListener('abort', cancel, { once: true });
  try {
    return await send({ cancellation: attempt, onSent });
  } catch (cause) {
    if (!attempt.aborted || signal?.aborted === true) throw cause;
    if (mayRepeat) throw new RequestError('NO_LEADER', 'No cluster leader', { cause });
    const text = 'leadership lost while committing log: the former leader does not answer';
    throw new RequestError('UNKNOWN_OUTCOME', text, { cause });
  } finally {
    cancelCheck?.();
    stopListening();
    signal?.removeEventListener('abort', cancel);
  }
}
