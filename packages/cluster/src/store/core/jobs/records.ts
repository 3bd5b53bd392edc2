import { invariant } from '@konsul/runtime/core/internal';
import { nameOf, ownerOf, TABLES } from '../keys.js';
import { bytesOf, type Draft, type Rows } from '../rows.js';
import { LINES, type Line, lineStart, type Place, SUSPECT_LOSS_COUNT } from './lines.js';
import type { OwnOptions, State } from './operations.js';

/** The facts of a job that `add` sets. Times are by the leader's wall clock. */
export interface Added extends Place {
  readonly priority: number;
  readonly addedAtMs: number;
  readonly options?: OwnOptions | undefined;
}

/** All of a job but its data and its result, from version 2 on. Change the fields, and then store it. */
export interface JobRecord extends Added {
  readonly queue: string;
  readonly id: string;
  line: Line;
  order: string;
  startCount: number;
  errorCount: number;
  lossCount: number;
  startedAtMs?: number | undefined;
  /** The key of its run's row in `held`. */
  heldKey?: string | undefined;
  endedAtMs?: number | undefined;
  error?: string | undefined;
  isAwaited?: boolean | undefined;
  stack?: string | undefined;
  progress?: string | undefined;
  /** Only while it runs, as is the next field. */
  isCancelled?: boolean | undefined;
  /** The job that replaces it after this run. */
  successor?: Added | undefined;
}

export function newRecord(queue: string, id: string, added: Added): JobRecord {
  const { line, order, priority, addedAtMs, options } = added;
  return recordOf(queue, id, [line, order, priority, addedAtMs, 0, 0, 0, options]);
}

export function decodeRecord(queue: string, id: string, text: string): JobRecord {
  return recordOf(queue, id, JSON.parse(text));
}

/** All records have all fields, so that they share a hidden class. */
function recordOf(queue: string, id: string, list: readonly unknown[]): JobRecord {
  return {
    queue,
    id,
    line: list[0],
    order: list[1],
    priority: list[2],
    addedAtMs: list[3],
    startCount: list[4],
    errorCount: list[5],
    lossCount: list[6],
    options: list[7] ?? undefined,
    startedAtMs: list[8] ?? undefined,
    heldKey: list[9] ?? undefined,
    endedAtMs: list[10] ?? undefined,
    error: list[11] ?? undefined,
    isAwaited: list[12] ?? undefined,
    stack: list[13] ?? undefined,
    progress: list[14] ?? undefined,
    isCancelled: list[15] ?? undefined,
    successor: list[16] ?? undefined,
  } as JobRecord;
}

/** A record is a list, without the absent fields at its end. A later version may append some. */
function encodeRecord(job: JobRecord): string {
  const list = [
    job.line,
    job.order,
    job.priority,
    job.addedAtMs,
    job.startCount,
    job.errorCount,
    job.lossCount,
    job.options,
    job.startedAtMs,
    job.heldKey,
    job.endedAtMs,
    job.error,
    job.isAwaited,
    job.stack,
    job.progress,
    job.isCancelled,
    job.successor,
  ];
  while (list[list.length - 1] === undefined) list.pop();
  return JSON.stringify(list);
}

export function stateOf({ line }: Place): State {
  return LINES[line].state;
}

export function hasEnded({ line }: Place): boolean {
  return line === 'done' || line === 'failed';
}

/** Undefined also for a job that still has the form of version 1. */
export function readJob(rows: Rows, queue: string, id: string): JobRecord | undefined {
  const row = rows.get(TABLES.records + queue + id) ?? rows.get(TABLES.failed + queue + id);
  return row?.value[0] === '[' ? decodeRecord(queue, id, row.value) : undefined;
}

/** A job that a line or a lease names. */
export function namedJob(rows: Rows, queue: string, id: string): JobRecord {
  const job = readJob(rows, queue, id);
  invariant(job !== undefined, 'a job has no record');
  return job;
}

/** The job of a row in `held`, whose value is the key of the job's data. */
export function heldJob(rows: Rows, heldKey: string): JobRecord | undefined {
  const key = rows.get(heldKey)?.value;
  if (key === undefined || !key.startsWith(TABLES.jobs)) return undefined;
  const owner = ownerOf(key);
  return namedJob(rows, owner.slice(TABLES.jobs.length), key.slice(owner.length));
}

/** The memory of a job's record, and of its row in a line. */
export function bytesOfJob(job: JobRecord): number {
  return bytesOf(recordKey(job), encodeRecord(job)) + bytesOf(lineKey(job), job.id);
}

/** Stores the fields of a job that stays in its place. */
export function saveJob(draft: Draft, job: JobRecord): void {
  draft.put(recordKey(job), encodeRecord(job));
}

/** Stores a job that is new, or has left its line. */
export function enterLine(draft: Draft, job: JobRecord, place: Place, endsAt?: number): void {
  job.line = place.line;
  job.order = place.order;
  if (job.line === 'failed') draft.delete(TABLES.records + job.queue + job.id);
  draft.put(lineKey(job), job.id, endsAt);
  saveJob(draft, job);
  if (job.heldKey === undefined) return;
  draft.put(job.heldKey, TABLES.jobs + job.queue + job.id);
  if (job.lossCount >= SUSPECT_LOSS_COUNT) draft.put(suspectKey(job.heldKey), '');
}

/** The job must then enter another line, or be erased. */
export function leaveLine(draft: Draft, job: JobRecord): void {
  draft.delete(lineKey(job));
  if (job.line === 'failed') draft.delete(recordKey(job));
  if (job.line === 'done') draft.delete(TABLES.results + job.queue + job.id);
  if (job.heldKey === undefined) return;
  draft.delete(job.heldKey);
  if (job.lossCount >= SUSPECT_LOSS_COUNT) draft.delete(suspectKey(job.heldKey));
  job.heldKey = undefined;
}

/** Deletes the rest of a job that has left its line. */
export function eraseJob(draft: Draft, { queue, id }: JobRecord, unkeptResult?: string): void {
  draft.erasedJobs.set(queue + id, unkeptResult);
  draft.delete(TABLES.records + queue + id);
  draft.delete(TABLES.jobs + queue + id);
}

function recordKey({ line, queue, id }: JobRecord): string {
  return (line === 'failed' ? TABLES.failed : TABLES.records) + queue + id;
}

function lineKey({ queue, line, order }: JobRecord): string {
  return lineStart(queue, line) + order;
}

function suspectKey(heldKey: string): string {
  return TABLES.suspects + nameOf(ownerOf(heldKey));
}
