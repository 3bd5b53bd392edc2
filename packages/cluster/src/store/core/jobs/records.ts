import { invariant } from '@konsul/runtime/core';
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

/** A record is a list of these, without the absent ones at its end. A later version may append some. */
const FIELDS = [
  'line',
  'order',
  'priority',
  'addedAtMs',
  'startCount',
  'errorCount',
  'lossCount',
  'options',
  'startedAtMs',
  'heldKey',
  'endedAtMs',
  'error',
  'isAwaited',
  'stack',
  'progress',
  'isCancelled',
  'successor',
] as const;

export function newRecord(queue: string, id: string, added: Added): JobRecord {
  const { line, order, priority, addedAtMs, options } = added;
  const counts = { startCount: 0, errorCount: 0, lossCount: 0 };
  return { queue, id, line, order, priority, addedAtMs, options, ...counts };
}

export function decodeRecord(queue: string, id: string, text: string): JobRecord {
  const record: Record<string, unknown> = { queue, id };
  const list = JSON.parse(text) as readonly unknown[];
  for (let at = 0; at < list.length; at += 1) record[FIELDS[at] as string] = list[at] ?? undefined;
  return record as unknown as JobRecord;
}

function encodeRecord(job: JobRecord): string {
  const list = FIELDS.map((name) => job[name]);
  while (list.at(-1) === undefined) list.pop();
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
export function eraseJob(draft: Draft, { queue, id }: JobRecord): void {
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
