import { type CallProgress, extendedDeadlineMs } from '@konsul/rpc/internal';
import type { Clock } from '@konsul/runtime';
import { RequestError } from '../request/request-error.js';

/**
 * Waits until all promises have settled. Then rejects with the first error, if there was one.
 * (`Promise.all` would not wait for the others after an error.)
 */
export async function allDone(work: readonly Promise<unknown>[]): Promise<void> {
  for (const result of await Promise.allSettled(work)) {
    if (result.status === 'rejected') throw result.reason;
  }
}

/**
 * Calls `ask`, and returns its result. If that takes longer than `durationMs`, aborts the signal of
 * `ask` and rejects with RequestError CANCELLED. If `ask` passes `onProgress` to its request, the limit
 * grows while the request or its answer travels.
 */
export async function answerWithin<Value>(
  durationMs: number,
  clock: Pick<Clock, 'nowMs' | 'schedule'>,
  ask: (signal: AbortSignal, onProgress: (progress: CallProgress) => void) => Promise<Value>,
): Promise<Value> {
  const controller = new AbortController();
  let cancel = (): void => undefined;
  let deadlineMs = clock.nowMs() + durationMs;
  const onProgress = ({ bytes }: CallProgress): void => {
    deadlineMs = extendedDeadlineMs({ deadlineMs, timeoutMs: durationMs }, bytes, clock.nowMs());
  };
  const tooLate = new Promise<never>((_, reject) => {
    const waitUntil = (atMs: number): void => {
      cancel = clock.schedule(atMs, () => {
        if (deadlineMs > atMs) return waitUntil(deadlineMs);
        reject(new RequestError('CANCELLED', `no answer within ${durationMs} ms`));
        controller.abort();
      });
    };
    waitUntil(deadlineMs);
  });
  try {
    return await Promise.race([ask(controller.signal, onProgress), tooLate]);
  } finally {
    cancel();
  }
}
