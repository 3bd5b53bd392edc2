import type { CancelSignal, Clock } from '@konsul/runtime';
import { RpcError } from '../errors.js';

export interface WaitOptions<T> {
  readonly clock: Clock;
  /** The monotonic time at which the wait ends; undefined for no limit. */
  readonly untilMs: number | undefined;
  readonly signal: CancelSignal | undefined;
  /** Receives the value if it comes after the caller has given up. */
  readonly onUnwanted: (value: T) => void;
}

/**
 * Waits for a promise that others may share, but no longer than this caller wants. Rejects with
 * `DEADLINE_EXCEEDED` or `CANCELLED`, both with `mayHaveRun` false; the shared work goes on.
 */
export function waitFor<T>(promise: Promise<T>, options: WaitOptions<T>): Promise<T> {
  const { clock, untilMs, signal, onUnwanted } = options;
  if (untilMs === undefined && signal === undefined) return promise;
  return new Promise((resolve, reject) => {
    let isWaiting = true;
    const onAbort = (): void => finish(() => reject(cancelled()));
    const cancelTimer =
      untilMs === undefined
        ? undefined
        : clock.schedule(untilMs, () => finish(() => reject(tooLate())));
    const finish = (settle: () => void): void => {
      isWaiting = false;
      cancelTimer?.();
      signal?.removeEventListener('abort', onAbort);
      settle();
    };
    signal?.addEventListener('abort', onAbort, { once: true });
    promise.then(
      (value) => (isWaiting ? finish(() => resolve(value)) : onUnwanted(value)),
      (error: unknown) => finish(() => reject(error)),
    );
    if (signal?.aborted === true) onAbort();
  });
}

function cancelled(): RpcError {
  return new RpcError('CANCELLED', 'the caller gave up before the peer was reached');
}

function tooLate(): RpcError {
  return new RpcError('DEADLINE_EXCEEDED', 'the peer was not reached within the deadline');
}
