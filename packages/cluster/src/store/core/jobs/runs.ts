import { TABLES } from '../keys.js';
import { DONE, NOT_DONE, type Outcome } from '../outcome.js';
import { hasRoom } from '../room.js';
import type { Draft, Row } from '../rows.js';
import { endOfDelay, nextOrder, pendingPlace } from './lines.js';
import type { RunEnd } from './operations.js';
import {
  bytesOfJob,
  enterLine,
  hasEnded,
  heldJob,
  type JobRecord,
  leaveLine,
  newRecord,
  saveJob,
} from './records.js';
import { dropTexts, endJob, type Keeping } from './retention.js';
import { loadJob } from './upgrade.js';
import { LOSS_COUNT_MAX, returnOldJob } from './version-1.js';

const CANCELLED = { state: 'failed', error: 'the job was cancelled' } as const;
/** The errors that the store itself gives fit into the room that `add` has kept. */
const NO_WORKER: Keeping = { bytesMax: Infinity };

/** Has no effect when it is repeated, so a worker may send an end again. */
export function endRun(draft: Draft, queue: string, end: RunEnd, keeping: Keeping): void {
  const job = heldJob(draft.rows, end.heldKey) ?? lateJob(draft, queue, end);
  if (job === undefined) return;
  const { pauseMs, error, details = {} } = end;
  job.progress = details.progress ?? job.progress;
  if (!release(draft, job, keeping)) return;
  if (error !== undefined)
    endJob(draft, job, { state: 'failed', error, stack: details.stack }, keeping);
  else if (pauseMs === undefined)
    endJob(draft, job, { state: 'done', result: details.result, error: details.error }, keeping);
  else {
    job.errorCount += 1;
    job.error = details.error;
    job.stack = details.stack;
    requeue(draft, job, pauseMs);
    if (!hasRoom(draft, 0, keeping.bytesMax)) dropTexts(draft, job, undefined);
  }
}

/** Puts a running job back when its lease ends. That uses none of its attempts. */
export function returnJob(draft: Draft, held: Row, hasClosed: boolean): void {
  const job = heldJob(draft.rows, held.key);
  if (job === undefined) returnOldJob(draft, held, hasClosed);
  else if (release(draft, job, NO_WORKER)) {
    job.lossCount += Number(!hasClosed);
    const error = `its worker was lost ${job.lossCount} times`;
    if (job.lossCount < LOSS_COUNT_MAX) requeue(draft, job, 0);
    else endJob(draft, job, { state: 'failed', error }, NO_WORKER);
  }
}

export function cancelJob(draft: Draft, job: JobRecord): void {
  if (job.heldKey === undefined) {
    leaveLine(draft, job);
    endJob(draft, job, CANCELLED, NO_WORKER);
    return;
  }
  job.isCancelled = true;
  job.error = CANCELLED.error;
  job.stack = undefined;
  job.successor = undefined;
  draft.delete(TABLES.successors + job.queue + job.id);
  // This writes the row in `held` again, which the worker watches.
  enterLine(draft, job, job);
}

export function setProgress(
  draft: Draft,
  { heldKey, progress }: { readonly heldKey: string; readonly progress: string },
  bytesMax: number,
): Outcome {
  const job = heldJob(draft.rows, heldKey);
  if (job === undefined) return NOT_DONE;
  const bytes = bytesOfJob(job);
  job.progress = progress;
  const growth = bytesOfJob(job) - bytes;
  if (growth > 0 && !hasRoom(draft, growth, bytesMax)) return { refusal: 'full' };
  saveJob(draft, job);
  return DONE;
}

/** A success counts without its lease, unless the job has ended, or was cancelled or replaced since. */
function lateJob(draft: Draft, queue: string, { details }: RunEnd): JobRecord | undefined {
  if (details?.id === undefined) return undefined;
  if (draft.rows.get(TABLES.jobs + queue + details.id)?.index !== details.index) return undefined;
  const job = loadJob(draft, queue, details.id);
  return job === undefined || hasEnded(job) || job.isCancelled || job.successor ? undefined : job;
}

/** @returns false if the run's outcome does not count, since the job has been replaced or cancelled. */
function release(draft: Draft, job: JobRecord, keeping: Keeping): boolean {
  const { queue, id, successor, isCancelled, isAwaited } = job;
  leaveLine(draft, job);
  job.isCancelled = undefined;
  if (successor !== undefined) {
    const data = draft.rows.get(TABLES.successors + queue + id) as Row;
    draft.delete(data.key);
    draft.put(TABLES.jobs + queue + id, data.value);
    enterLine(draft, Object.assign(newRecord(queue, id, successor), { isAwaited }), successor);
  } else if (isCancelled) endJob(draft, job, CANCELLED, keeping);
  return successor === undefined && !isCancelled;
}

function requeue(draft: Draft, job: JobRecord, delayMs: number): void {
  enterLine(draft, job, pendingPlace(draft, job, endOfDelay(draft, delayMs), nextOrder(draft)));
}
