import { TABLES } from '../keys.js';
import { type Context, DONE, NOT_DONE, type Outcome } from '../outcome.js';
import type { Draft } from '../rows.js';
import { planJobs, retryJob } from './adds.js';
import { advance, claim, MOVED_COUNT_MAX } from './claims.js';
import { headOf, LINES_OF } from './lines.js';
import type { QueueOperation, State, Work } from './operations.js';
import { hasEnded, type JobRecord, namedJob } from './records.js';
import { excessJob, removeJob } from './retention.js';
import { cancelJob, endRun, setProgress } from './runs.js';
import { loadJob } from './upgrade.js';
import { applyToOldQueues } from './version-1.js';

const CHANGES = {
  retry: { fits: ({ line }: JobRecord) => line === 'failed', change: retryJob },
  remove: { fits: ({ line }: JobRecord) => line !== 'running', change: removeJob },
  cancel: { fits: (job: JobRecord) => !hasEnded(job), change: cancelJob },
};

export function applyToQueues(draft: Draft, operation: QueueOperation, context: Context): Outcome {
  if (draft.version === 1) return applyToOldQueues(draft, operation, context);
  switch (operation.type) {
    case 'add': {
      const plan = planJobs(draft, { finishes: [], adds: [operation] }, context);
      return plan.refusal === undefined ? plan.apply() : plan;
    }
    case 'work':
      return work(draft, operation, context);
    case 'progress':
      return setProgress(draft, operation, context.bytesMax);
    case 'retry':
    case 'remove':
    case 'cancel': {
      const { fits, change } = CHANGES[operation.type];
      const job = loadJob(draft, operation.queue, operation.id);
      if (job === undefined || !fits(job)) return NOT_DONE;
      change(draft, job);
      return DONE;
    }
    case 'pause':
      if (operation.isPaused) draft.put(TABLES.paused + operation.queue, '');
      else draft.delete(TABLES.paused + operation.queue);
      return DONE;
    case 'clear':
      return clear(draft, operation.queue, operation.state);
    case 'advance':
      return { isDone: advance(draft, operation.queue) };
  }
}

function work(draft: Draft, operation: Work, { bytesMax }: Context): Outcome {
  const { queue, ends, count, details } = operation;
  const keeping = { bytesMax, ...details };
  for (const end of ends) endRun(draft, queue, end, keeping);
  for (let removedCount = 0; removedCount < MOVED_COUNT_MAX; removedCount += 1) {
    const job = excessJob(draft, queue, keeping);
    if (job === undefined) break;
    removeJob(draft, job);
  }
  return count === 0 ? { claimedCount: 0 } : claim(draft, operation);
}

function clear(draft: Draft, queue: string, state: State): Outcome {
  if (!advance(draft, queue)) return { refusal: 'early' };
  let removedCount = 0;
  for (const line of state === 'running' ? [] : LINES_OF[state])
    for (; removedCount < MOVED_COUNT_MAX; removedCount += 1) {
      const head = headOf(draft.rows, queue, line);
      if (head === undefined) break;
      removeJob(draft, namedJob(draft.rows, queue, head.id));
    }
  return { removedCount };
}
