import { Cancellation, type Clock } from '@konsul/runtime/internal';
import { Answer } from '../answer.js';
import type { Call } from '../call.js';
import type { AnswerMetadata } from '../envelope.js';

/** Less than the time by which the limit of a blocking query exceeds its wait. */
export const NOTICE_AFTER_MS = 3000;
/** The work goes on for this long after a notice, so that the caller's next request can join it. */
export const REJOIN_MS = 10_000;

/**
 * Runs work whose duration the caller's filter decides. If it is slow, another agent gets the notice
 * of a long answer. That agent then asks for a stream, which has no time limit.
 */
export function noticeIfSlow<Result>(
  call: Call,
  { clock, metadata }: { readonly clock: Clock; readonly metadata: AnswerMetadata },
  work: (call: Call) => Promise<Result>,
): Promise<Result | Answer> {
  if (call.longAnswerUse !== 'notice' || call.signal?.aborted === true) return work(call);
  const signal = new Cancellation();
  const abort = (): void => signal.abort();
  call.signal?.addEventListener('abort', abort);
  return new Promise((resolve, reject) => {
    let cancelTimer = clock.schedule(clock.nowMs() + NOTICE_AFTER_MS, () => {
      call.signal?.removeEventListener('abort', abort);
      cancelTimer = clock.schedule(clock.nowMs() + REJOIN_MS, abort);
      const isInParts = call.options.takesParts === true;
      resolve(Answer.ofNotice(call.endpoint, { ...metadata, isInParts, body: new Uint8Array(0) }));
    });
    void work(call.withSignal(signal))
      .then(resolve, reject)
      .finally(() => {
        cancelTimer();
        call.signal?.removeEventListener('abort', abort);
      });
  });
}
