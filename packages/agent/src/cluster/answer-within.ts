import type { Clock } from '@konsul/runtime';
import { RequestError } from '../request/request-error.js';

/**
 * Calls `ask`, and returns its result. If that takes longer than `durationMs`, aborts the signal of
 * `ask` and rejects with RequestError CANCELLED.
 */
export async function answerWithin<Value>(
  durationMs: number,
  clock: Pick<Clock, 'nowMs' | 'schedule'>,
  ask: (signal: AbortSignal) => Promise<Value>,
): Promise<Value> {
  const controller = new AbortController();
  let cancel = (): void => undefined;
  const tooLate = new Promise<never>((_, reject) => {
    cancel = clock.schedule(clock.nowMs() + durationMs, () => {
      reject(new RequestError('CANCELLED', `no answer within ${durationMs} ms`));
      controller.abort();
    });
  });
  try {
    return await Promise.race([ask(controller.signal), tooLate]);
  } finally {
    cancel();
  }
}
