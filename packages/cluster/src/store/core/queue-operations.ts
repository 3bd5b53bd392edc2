import { heldBy, SORTABLE_LENGTH, sortable, TABLES } from './keys.js';
import type { Context, Outcome } from './outcome.js';
import { bytesOf, type Draft, firstRow, type Row } from './rows.js';

/** A job that ends the process of its worker must not do so for ever. */
const LOSS_COUNT_MAX = 10;

/** The history of a job. It moves between the tables, while the job's data stays in one row. */
export interface JobRecord {
  /** The space of its queue. */
  readonly queue: string;
  readonly id: string;
  readonly startCount: number;
  readonly errorCount: number;
  readonly lossCount: number;
  /** Only once it has failed. */
  readonly error?: string;
}

/**
 * The end of a run, by the key of its row in `held`: done; to be tried again after a pause; or failed
 * with this message.
 */
export type RunEnd = readonly [heldKey: string, pauseMsOrError?: number | string];

export type QueueOperation =
  | readonly [
      type: 'add',
      queue: string,
      id: string,
      data: string,
      delayMs: number,
      jobCountMax: number,
    ]
  /** Ends runs, and claims jobs that are due. The answer is their number. */
  | readonly [type: 'work', queue: string, lease: string, ends: readonly RunEnd[], count: number]
  | readonly [type: 'retry' | 'remove', queue: string, id: string];

export function applyToQueues(draft: Draft, operation: QueueOperation, context: Context): Outcome {
  if (operation[0] === 'work') {
    const [, queue, lease, ends, count] = operation;
    for (const end of ends) endRun(draft, end);
    return count === 0 ? 0 : claim(draft, queue, lease, count);
  }
  const [type, queue, id] = operation;
  const key = TABLES.jobs + queue + id;
  const record = { queue, id, startCount: 0, errorCount: 0, lossCount: 0 };
  if (type === 'add') {
    const [, , , data, delayMs, jobCountMax] = operation;
    if (draft.get(key) !== undefined) return 0;
    if (draft.rows.count(TABLES.jobs + queue) >= jobCountMax) return { refusal: 'queue-full' };
    if (draft.bytes + bytesOf(key, data) > context.bytesMax) return { refusal: 'full' };
    draft.put(key, data);
    enqueue(draft, record, delayMs);
    return 1;
  }
  const place = draft.get(TABLES.places + queue + id);
  if (place === undefined || (type === 'retry' && !place.value.startsWith(TABLES.failed))) return 0;
  draft.delete(place.value);
  draft.delete(place.key);
  if (type === 'retry') enqueue(draft, record, 0);
  else draft.delete(key);
  return 1;
}

/** The store's time from which a row of `waiting` may be claimed. */
export function dueAtOf({ key }: Row, queue: string): number {
  const start = TABLES.waiting.length + queue.length;
  return Number(key.slice(start, start + SORTABLE_LENGTH));
}

/** The start of the keys in `held` of the jobs that one operation has claimed. */
export function claimedBy(lease: string, revision: number): string {
  return heldBy(lease) + TABLES.jobs + sortable(revision);
}

/** Puts a running job back when its lease ends. That uses none of its attempts. */
export function returnJob(draft: Draft, held: Row, hasClosed: boolean): void {
  const record = JSON.parse(held.value) as JobRecord;
  const lossCount = record.lossCount + Number(!hasClosed);
  if (lossCount < LOSS_COUNT_MAX) enqueue(draft, { ...record, lossCount }, 0);
  else fail(draft, record, `its worker was lost ${lossCount} times`);
}

function claim(draft: Draft, queue: string, lease: string, count: number): Outcome {
  if (draft.get(TABLES.leases + lease) === undefined) return { refusal: 'no-lease' };
  const prefix = claimedBy(lease, draft.revision);
  for (let number = 0; number < count; number += 1) {
    const row = firstRow(draft.rows, TABLES.waiting + queue);
    if (row === undefined || dueAtOf(row, queue) > draft.timeMs) return number;
    const record = JSON.parse(row.value) as JobRecord;
    draft.delete(row.key);
    draft.delete(TABLES.places + queue + record.id);
    const started = { ...record, startCount: record.startCount + 1 };
    draft.put(prefix + sortable(number), JSON.stringify(started));
  }
  return count;
}

function endRun(draft: Draft, [heldKey, result]: RunEnd): void {
  const held = draft.get(heldKey);
  if (held === undefined) return;
  const record = JSON.parse(held.value) as JobRecord;
  draft.delete(heldKey);
  if (result === undefined) draft.delete(TABLES.jobs + record.queue + record.id);
  else if (typeof result === 'string') fail(draft, record, result);
  else enqueue(draft, { ...record, errorCount: record.errorCount + 1 }, result);
}

function enqueue(draft: Draft, record: JobRecord, delayMs: number): void {
  // The store's time is rounded down, so a delay needs one more millisecond to be complete.
  const dueAtMs = draft.timeMs + (delayMs > 0 ? delayMs + 1 : 0);
  const order = sortable(dueAtMs) + sortable(draft.revision) + record.id;
  place(draft, TABLES.waiting + record.queue + order, record);
}

function fail(draft: Draft, record: JobRecord, error: string): void {
  place(draft, TABLES.failed + record.queue + record.id, { error, ...record });
}

function place(draft: Draft, key: string, record: JobRecord): void {
  draft.put(key, JSON.stringify(record));
  draft.put(TABLES.places + record.queue + record.id, key);
}
