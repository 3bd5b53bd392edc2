import { invariant } from '@konsul/runtime/core/internal';
import { heldBy, SORTABLE_LENGTH, sortable, TABLES } from '../keys.js';
import { type Context, DONE, NOT_DONE, type Outcome } from '../outcome.js';
import { bytesOf, type Draft, firstRow, type Row } from '../rows.js';
import type { NewJob, QueueOperation, RunEnd, Work } from './operations.js';

// The queues of version 1. Logs of that version are replayed, so these rules never change.

/** A job that ends the process of its worker must not do so for ever. */
export const LOSS_COUNT_MAX = 10;

/** The history of a job. It moves between the tables, while the job's data stays in one row. */
export interface OldRecord {
  /** The space of its queue. */
  readonly queue: string;
  readonly id: string;
  readonly startCount: number;
  readonly errorCount: number;
  readonly lossCount: number;
  /** Only once it has failed. */
  readonly error?: string;
}

/** A job that does not run: its row in `waiting` or `failed`. */
interface Place {
  readonly key: string;
  readonly record: OldRecord;
}

export function applyToOldQueues(
  draft: Draft,
  operation: QueueOperation,
  context: Context,
): Outcome {
  if (operation.type === 'add') return add(draft, operation, context);
  if (operation.type === 'work') {
    for (const end of operation.ends) endRun(draft, end);
    return operation.count === 0 ? { claimedCount: 0 } : claim(draft, operation);
  }
  invariant(
    operation.type === 'retry' || operation.type === 'remove',
    'the command has an operation that its version lacks',
  );
  const { type, queue, id } = operation;
  const place = draft.get(TABLES.places + queue + id);
  if (place === undefined || (type === 'retry' && !place.value.startsWith(TABLES.failed)))
    return NOT_DONE;
  invariant(draft.get(place.value) !== undefined, 'a job is not in its place');
  draft.delete(place.value);
  draft.delete(place.key);
  if (type === 'retry') put(draft, waiting(draft, newRecord(queue, id), 0));
  else draft.delete(TABLES.jobs + queue + id);
  return DONE;
}

/** The store's time from which a row of `waiting` may be claimed. */
export function dueAtOfOld({ key }: Row, queue: string): number {
  const start = TABLES.waiting.length + queue.length;
  return Number(key.slice(start, start + SORTABLE_LENGTH));
}

/** The start of the keys in `held` of the jobs that one operation has claimed. */
export function claimedBy(lease: string, revision: number): string {
  return heldBy(lease) + TABLES.jobs + sortable(revision);
}

export function returnOldJob(draft: Draft, held: Row, hasClosed: boolean): void {
  const record = JSON.parse(held.value) as OldRecord;
  const lossCount = record.lossCount + Number(!hasClosed);
  draft.delete(held.key);
  if (lossCount < LOSS_COUNT_MAX) put(draft, waiting(draft, { ...record, lossCount }, 0));
  else put(draft, failed(record, `its worker was lost ${lossCount} times`));
}

function add(draft: Draft, job: NewJob, { bytesMax }: Context): Outcome {
  const { queue, id, data } = job;
  const key = TABLES.jobs + queue + id;
  if (draft.get(key) !== undefined) return NOT_DONE;
  if (draft.rows.count(TABLES.jobs + queue) >= job.jobCountMax) return { refusal: 'queue-full' };
  if (draft.bytes + bytesOf(key, data) > bytesMax) return { refusal: 'full' };
  draft.put(key, data);
  put(draft, waiting(draft, newRecord(queue, id), job.delayMs));
  return DONE;
}

function claim(draft: Draft, { queue, lease, count }: Work): Outcome {
  if (draft.get(TABLES.leases + lease) === undefined) return { refusal: 'no-lease' };
  const prefix = claimedBy(lease, draft.revision);
  for (let claimedCount = 0; claimedCount < count; claimedCount += 1) {
    const row = firstRow(draft.rows, TABLES.waiting + queue);
    if (row === undefined || dueAtOfOld(row, queue) > draft.timeMs) return { claimedCount };
    const record = JSON.parse(row.value) as OldRecord;
    invariant(draft.get(TABLES.jobs + queue + record.id) !== undefined, 'a job has no data');
    draft.delete(row.key);
    draft.delete(TABLES.places + queue + record.id);
    const started = { ...record, startCount: record.startCount + 1 };
    draft.put(prefix + sortable(claimedCount), JSON.stringify(started));
  }
  return { claimedCount: count };
}

function endRun(draft: Draft, { heldKey, pauseMs, error }: RunEnd): void {
  const held = draft.get(heldKey);
  if (held === undefined) return;
  const record = JSON.parse(held.value) as OldRecord;
  draft.delete(heldKey);
  if (error !== undefined) put(draft, failed(record, error));
  else if (pauseMs === undefined) draft.delete(TABLES.jobs + record.queue + record.id);
  else put(draft, waiting(draft, { ...record, errorCount: record.errorCount + 1 }, pauseMs));
}

function newRecord(queue: string, id: string): OldRecord {
  return { queue, id, startCount: 0, errorCount: 0, lossCount: 0 };
}

function waiting(draft: Draft, record: OldRecord, delayMs: number): Place {
  // The store's time is rounded down, so a delay needs one more millisecond to be complete.
  const dueAtMs = draft.timeMs + (delayMs > 0 ? delayMs + 1 : 0);
  const order = sortable(dueAtMs) + sortable(draft.revision) + record.id;
  return { key: TABLES.waiting + record.queue + order, record };
}

function failed(record: OldRecord, error: string): Place {
  return { key: TABLES.failed + record.queue + record.id, record: { error, ...record } };
}

function put(draft: Draft, { key, record }: Place): void {
  draft.put(key, JSON.stringify(record));
  draft.put(placeKey(record), key);
}

function placeKey({ queue, id }: OldRecord): string {
  return TABLES.places + queue + id;
}
