import { cancelled } from '../../request/request-error.js';
import { jitteredWaitMs } from '../../request/wait-time.js';
import type { ApiRequest } from './api-request.js';
import { parseWait } from './read-options.js';
import type { AnswerContext } from './route.js';

/** A condition to wait for. */
export interface AwaitedChange {
  readonly isSo: () => boolean;
  /**
   * Calls `listener` whenever the condition may have become true. @returns a function that stops
   * the calls.
   */
  readonly onChange: (listener: () => void) => () => void;
}

/**
 * Waits until a condition is true, or until the caller's maximum waiting time is over. The function
 * does not report which of the two happened, so the caller must check the condition again.
 *
 * @throws HttpError 400 for an invalid waiting time; RequestError CANCELLED when the caller has
 * disconnected.
 */
export function waitForChange(
  { config, clock, rng }: AnswerContext,
  request: ApiRequest,
  { isSo, onChange }: AwaitedChange,
): Promise<void> {
  const waitMs = jitteredWaitMs(parseWait(request.text('wait'), config), rng);
  if (isSo()) return Promise.resolve();
  const { signal } = request;
  return new Promise((resolve, reject) => {
    const finish = (settle: () => void): void => {
      stopListening();
      cancelTimer();
      signal.removeEventListener('abort', onAbort);
      settle();
    };
    const onAbort = (): void => finish(() => reject(cancelled()));
    const stopListening = onChange(() => {
      if (isSo()) finish(resolve);
    });
    const cancelTimer = clock.schedule(clock.nowMs() + waitMs, () => finish(resolve));
    signal.addEventListener('abort', onAbort);
    if (signal.aborted) onAbort();
  });
}
