import { backoffMs, type Rng, randomBetween } from '@konsul/runtime/core/internal';

/** The kinds of failure of a forwarded call that matter for the decision to retry. */
export type ForwardFailure =
  /** The other side has no leader, or is not ready to serve yet. */
  | 'no-leader'
  /** The leader is overloaded and asks the caller to try again later. */
  | 'leader-rate-limited'
  /** The connection broke during the call, which may have run. */
  | 'connection-lost'
  /** No connection could be opened, so the call has not run. */
  | 'not-sent'
  | 'other';

export interface ForwardAttempt {
  readonly failure: ForwardFailure;
  readonly access: 'read' | 'write';
  /** Attempts so far, including this one. */
  readonly attemptCount: number;
  readonly elapsedMs: number;
  /** How long a call may wait for a leader. For a blocking query, add its own waiting time. */
  readonly holdTimeoutMs: number;
  readonly previousWaitMs: number;
}

const FIRST_WINDOW_DIVISOR = 16;

/**
 * Decides whether to resend a call to the local datacenter's leader, and after how long.
 *
 * A write that may have run is never repeated; a read is. The wait is random, between the previous
 * wait and a limit that doubles with every attempt.
 *
 * @returns milliseconds to wait, or undefined to give up: the failure allows no retry, or the wait
 * would end after `holdTimeoutMs`.
 */
export function retryDelayMs(attempt: ForwardAttempt, rng: Rng): number | undefined {
  if (!isRetryable(attempt)) return undefined;
  const minMs = attempt.holdTimeoutMs / FIRST_WINDOW_DIVISOR;
  const windowMs = backoffMs(attempt.attemptCount, { minMs, maxMs: Number.POSITIVE_INFINITY });
  const waitMs = randomBetween(rng, Math.min(attempt.previousWaitMs, windowMs), windowMs);
  return attempt.elapsedMs + waitMs > attempt.holdTimeoutMs ? undefined : waitMs;
}

function isRetryable({ failure, access }: ForwardAttempt): boolean {
  switch (failure) {
    case 'no-leader':
    case 'leader-rate-limited':
    case 'not-sent':
      return true;
    case 'connection-lost':
      return access === 'read';
    case 'other':
      return false;
  }
}
