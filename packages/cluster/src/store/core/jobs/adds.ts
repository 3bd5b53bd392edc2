import { sortable, TABLES } from '../keys.js';
import type { Context, Outcome, Refusal } from '../outcome.js';
import { ERROR_BYTES, hasRoom } from '../room.js';
import { bytesOf, type Draft, firstRow } from '../rows.js';
import { endOfDelay, lineStart, nextOrder, type Place, pendingPlace, wallMsOf } from './lines.js';
import type { JobChanges, NewJob, State } from './operations.js';
import {
  type Added,
  bytesOfJob,
  enterLine,
  heldJob,
  type JobRecord,
  leaveLine,
  newRecord,
  saveJob,
  stateOf,
} from './records.js';
import { outcomesOf } from './retention.js';
import { endRun } from './runs.js';
import { loadJob } from './upgrade.js';

/** The jobs of one operation, once nothing can refuse them. */
export interface JobPlan {
  readonly refusal?: undefined;
  /** The room that the new jobs need. */
  readonly bytes: number;
  /** The outcome is not done if a new job is skipped, because one with its id runs or has failed. */
  apply(): Outcome;
}

/** Checks the jobs of an `add` or a transaction, which change all or nothing. */
export function planJobs(
  draft: Draft,
  { finishes, adds }: JobChanges,
  { bytesMax }: Context,
): JobPlan | Refusal {
  const planner = new Planner(draft);
  for (const { heldKey } of finishes)
    if (!planner.finish(heldJob(draft.rows, heldKey))) return { refusal: 'not-held' };
  for (const add of adds) {
    const refusal = planner.add(add);
    if (refusal !== undefined) return { refusal, queue: add.queue };
  }
  const { bytes, steps, hasDropped } = planner;
  if (bytes > 0 && !hasRoom(draft, bytes, bytesMax)) return { refusal: 'full' };
  const apply = (): Outcome => {
    for (const { heldKey, keepDone, ...details } of finishes)
      endRun(draft, '', { heldKey, details }, { keepDone, bytesMax: bytesMax - bytes });
    for (const step of steps) step();
    return { isDone: !hasDropped };
  };
  return { bytes, apply };
}

/** Gives a failed job its attempts again. */
export function retryJob(draft: Draft, job: JobRecord): void {
  const { queue, id, priority, isAwaited } = job;
  const key = TABLES.jobs + queue + id;
  const place = pendingPlace(draft, { priority, lossCount: 0 }, draft.timeMs, nextOrder(draft));
  leaveLine(draft, job);
  // With a new revision of the data, a late success of an earlier run does not count.
  draft.put(key, draft.rows.get(key)?.value ?? '');
  enterLine(draft, Object.assign(newRecord(queue, id, job), { isAwaited }), place);
}

class Planner {
  readonly steps: (() => void)[] = [];
  bytes = 0;
  hasDropped = false;
  readonly #draft: Draft;
  /** By queue and id: the states that the earlier changes of this operation give. */
  readonly #states = new Map<string, State>();
  /** By queue: the jobs that are not done, after those changes. */
  readonly #counts = new Map<string, number>();

  constructor(draft: Draft) {
    this.#draft = draft;
  }

  finish(job: JobRecord | undefined): boolean {
    if (job === undefined || job.isCancelled) return false;
    this.#states.set(job.queue + job.id, job.successor === undefined ? 'done' : 'waiting');
    if (job.successor === undefined) this.#count(job.queue, -1);
    return true;
  }

  add(add: NewJob): 'exists' | 'queue-full' | undefined {
    const draft = this.#draft;
    const { queue, id, data, details } = add;
    const planned = this.#states.get(queue + id);
    const old = planned === undefined ? loadJob(draft, queue, id) : undefined;
    const state = planned ?? (old === undefined ? 'done' : stateOf(old));
    if (state === 'done') {
      if (this.#count(queue, 1) > add.jobCountMax) return 'queue-full';
    } else if (details?.ifExists === 'throw') return 'exists';
    else if (details?.ifExists === undefined) {
      this.hasDropped ||= state === 'running' || state === 'failed';
      if (details?.isAwaited) this.steps.push(() => awaitJob(draft, queue, id));
      return undefined;
    }
    const added = addedOf(draft, add);
    const job = newRecord(queue, id, added);
    // Otherwise `result` would give the outcome of an earlier job with this id after this one's end.
    if (details?.isAwaited || this.#hasOutcome(queue, id)) job.isAwaited = true;
    const bytes = bytesOf(TABLES.jobs + queue + id, data) + bytesOfJob(job) + ERROR_BYTES;
    this.bytes += Math.max(0, bytes - this.#freedBytes(old));
    this.#states.set(queue + id, state === 'running' ? state : 'waiting');
    this.steps.push(() => putJob(draft, job, added, data));
    return undefined;
  }

  /** A job that this operation finishes has yet to write its outcome. */
  #hasOutcome(queue: string, id: string): boolean {
    if (firstRow(this.#draft.rows, outcomesOf(queue, id)) !== undefined) return true;
    return this.#states.has(queue + id) && loadJob(this.#draft, queue, id)?.isAwaited === true;
  }

  /** A full store still lets a pending job be replaced by one of its size. */
  #freedBytes(old: JobRecord | undefined): number {
    if (old === undefined || !['delayed', 'waiting'].includes(stateOf(old))) return 0;
    const key = TABLES.jobs + old.queue + old.id;
    return bytesOf(key, this.#draft.rows.get(key)?.value ?? '') + bytesOfJob(old) + ERROR_BYTES;
  }

  #count(queue: string, by: number): number {
    const { rows } = this.#draft;
    const before =
      this.#counts.get(queue) ??
      rows.count(TABLES.jobs + queue) - rows.count(lineStart(queue, 'done'));
    this.#counts.set(queue, before + by);
    return before + by;
  }
}

function addedOf(draft: Draft, { delayMs, details = {} }: NewJob): Added {
  const { priority = 0, atMs, options } = details;
  const addedAtMs = wallMsOf(draft);
  const tail = nextOrder(draft);
  const { line, order }: Place =
    atMs !== undefined && atMs >= addedAtMs
      ? { line: 'dated', order: sortable(atMs) + tail }
      : pendingPlace(draft, { priority, lossCount: 0 }, endOfDelay(draft, delayMs), tail);
  return { line, order, priority, addedAtMs, options };
}

function putJob(draft: Draft, job: JobRecord, added: Added, data: string): void {
  const { queue, id } = job;
  const old = loadJob(draft, queue, id);
  if (old?.isAwaited && old.line !== 'done') job.isAwaited = true;
  if (old?.line === 'running') {
    draft.put(TABLES.successors + queue + id, data);
    saveJob(draft, Object.assign(old, { successor: added, isAwaited: job.isAwaited }));
    return;
  }
  if (old !== undefined) leaveLine(draft, old);
  draft.put(TABLES.jobs + queue + id, data);
  enterLine(draft, job, added);
}

function awaitJob(draft: Draft, queue: string, id: string): void {
  saveJob(draft, Object.assign(loadJob(draft, queue, id) as JobRecord, { isAwaited: true }));
}
