import { Cancellation, type CancelSignal, describeValue } from '@konsul/runtime/internal';
import { ClusterError, closedError, isClusterError } from '../../errors.js';
import { abortedError, abortOn, unlessEnded } from '../../node/waiting.js';
import type { WaitOptions } from '../../wait-options.js';
import type { StoreAccess } from '../access/store-access.js';
import { storedValue } from '../api/values.js';
import type { OutcomeQuery } from '../core/jobs/queries.js';
import type { JobOutcome } from '../core/jobs/retention.js';
import type { QueueSpace } from './queue-space.js';

/** A wait outlasts these, since its job does, too. */
const PASSING_CODES = ['TIMEOUT', 'UNREACHABLE', 'OVERLOADED'];

/** The outcomes of a busy queue would fill the store within their minute, if they were longer. */
const KEPT_LENGTH_MAX = 1_024;

interface Wait extends Pick<OutcomeQuery, 'id' | 'since'> {
  readonly startMs: number;
  /** The id is a random one, so no other caller waits for it. */
  readonly isAlone?: boolean;
}

export interface Waiter {
  readonly access: StoreAccess;
  readonly queue: QueueSpace;
  readonly ended: CancelSignal;
}

/**
 * Waits for the end of a job.
 *
 * @param wait - `since` is the revision of the caller's own `add`. `timeoutMs` counts from `startMs`.
 * @throws ClusterError
 */
export async function awaitResult(
  { access, queue, ended }: Waiter,
  wait: Wait,
  options: WaitOptions,
): Promise<unknown> {
  const { id, since, startMs } = wait;
  const { timeoutMs, signal } = options;
  const { clock } = access.host;
  const title = `the job ${describeValue(id)} of the queue ${JSON.stringify(queue.name)}`;
  const query = { type: 'outcome', queue: queue.space, id, since } as const;
  let outcome =
    since === undefined ? await access.queryJobs(query, access.deadline(options)) : null;
  const wake = new Cancellation();
  const stopListening = abortOn(wake, [signal, ended]);
  const cancelTimer =
    timeoutMs === undefined ? undefined : clock.schedule(startMs + timeoutMs, () => wake.abort());
  try {
    while (outcome === null && !wake.aborted)
      outcome =
        (await access.awaitOutcome(query, wake, clock.nowMs() - startMs)) ??
        (await askAgain(access, query, wake));
  } finally {
    stopListening();
    cancelTimer?.();
  }
  if (wait.isAlone && (outcome?.result?.length ?? 0) > KEPT_LENGTH_MAX)
    access.sender.send({ type: 'forget', queue: queue.space, id }).catch(() => undefined);
  if (outcome !== null) return resultOf(outcome, title);
  if (signal?.aborted === true) throw abortedError(signal);
  if (ended.aborted) throw closedError();
  const reason = access.problem() ?? 'it stays in the queue';
  throw new ClusterError('TIMEOUT', `${title} has no result after ${timeoutMs} ms: ${reason}`);
}

/** The read has no limits of its own, so the waiters of a process share a request. */
async function askAgain(
  access: StoreAccess,
  query: OutcomeQuery,
  wake: Cancellation,
): Promise<JobOutcome | null> {
  if (wake.aborted) return null;
  return unlessEnded(access.queryJobs(query, access.deadline({})), wake).catch((error) => {
    if (wake.aborted || (isClusterError(error) && PASSING_CODES.includes(error.code))) return null;
    throw error;
  });
}

function resultOf({ state, result, error }: JobOutcome, title: string): unknown {
  const options = { mayHaveRun: true };
  if (state === 'failed')
    throw new ClusterError('JOB_FAILED', `${title} has failed: ${error}`, options);
  if (state === 'absent') {
    const detail = `${title} does not exist, was removed, or has ended and was not kept; run and keepDone keep a result`;
    throw new ClusterError('NO_JOB', detail, options);
  }
  if (error === undefined) return storedValue(result);
  throw new ClusterError('ANSWER_LOST', `${title} is done, but has no result: ${error}`, options);
}
