import { SORTABLE_LENGTH, sortable, TABLES } from '../keys.js';
import { type Counters, type Draft, firstRow, type Rows } from '../rows.js';
import type { State } from './operations.js';

// From version 2 on, each job stands in one line of its queue: a range of rows whose keys end with the
// job's order, and whose values are ids. So a claim, a count and a page cost the same in any queue.

export type Line = State | 'dated' | 'suspect';

interface LineKind {
  readonly table: string;
  /** Follows the queue's space. */
  readonly letter: string;
  readonly state: State;
}

export const LINES: Readonly<Record<Line, LineKind>> = {
  /** By the store's time at which the job is due. */
  delayed: { table: TABLES.pending, letter: 'd', state: 'delayed' },
  /** By the wall clock's time. */
  dated: { table: TABLES.pending, letter: 'a', state: 'delayed' },
  /** By the priority, and then by the store's time at which the job became due. */
  waiting: { table: TABLES.pending, letter: 'w', state: 'waiting' },
  /** As `waiting`, for the jobs that may be what ends their workers. */
  suspect: { table: TABLES.pending, letter: 's', state: 'waiting' },
  running: { table: TABLES.running, letter: '', state: 'running' },
  /** The newest first, as in `failed`. A row expires with its job's retention. */
  done: { table: TABLES.done, letter: '', state: 'done' },
  failed: { table: TABLES.failures, letter: '', state: 'failed' },
};

export const LINES_OF: Readonly<Record<State, readonly Line[]>> = {
  running: ['running'],
  waiting: ['waiting', 'suspect'],
  delayed: ['delayed', 'dated'],
  failed: ['failed'],
  done: ['done'],
};

export interface Place {
  readonly line: Line;
  readonly order: string;
}

/** A version of the store, or a draft of the next one. */
export type QueueState = Pick<Counters, 'timeMs' | 'wallOffsetMs'> & { readonly rows: Rows };

export const PRIORITY_MIN: number = -(2 ** 31);
export const PRIORITY_LENGTH = 10;
/** A job that has lost this many workers is a suspect. */
export const SUSPECT_LOSS_COUNT = 2;
const STEP_LENGTH = 4;
const STEP_MAX = 36 ** STEP_LENGTH - 1;

export function lineStart(queue: string, line: Line): string {
  return LINES[line].table + queue + LINES[line].letter;
}

/** The first job of a line. */
export function headOf(
  rows: Rows,
  queue: string,
  line: Line,
): (Place & { readonly id: string }) | undefined {
  const start = lineStart(queue, line);
  const row = firstRow(rows, start);
  return row && { line, order: row.key.slice(start.length), id: row.value };
}

/** An order that is above all earlier ones. */
export function nextOrder(draft: Draft): string {
  return sortable(draft.revision) + stepText(draft.step++);
}

/** An order that is below those of all earlier revisions and calls. */
export function reverseOrder(draft: Draft, revision: number = draft.revision): string {
  return sortable(Number.MAX_SAFE_INTEGER - revision) + stepText(STEP_MAX - draft.step++);
}

/** The place of a job that is due at a time of the store. `tail` orders the jobs of one millisecond. */
export function pendingPlace(
  { timeMs }: QueueState,
  job: { readonly priority: number; readonly lossCount: number },
  dueAtMs: number,
  tail: string,
): Place {
  const order = sortable(dueAtMs) + tail;
  if (dueAtMs > timeMs) return { line: 'delayed', order };
  return {
    line: job.lossCount < SUSPECT_LOSS_COUNT ? 'waiting' : 'suspect',
    order: String(job.priority - PRIORITY_MIN).padStart(PRIORITY_LENGTH, '0') + order,
  };
}

/** The store's time is rounded down, so a delay needs one more millisecond to be complete. */
export function endOfDelay({ timeMs }: QueueState, delayMs: number): number {
  return timeMs + (delayMs > 0 ? delayMs + 1 : 0);
}

/** The time in the order of a pending job: the wall clock's in `dated`, and otherwise the store's. */
export function timeIn({ line, order }: Place): number {
  const start = LINES[line].state === 'waiting' ? PRIORITY_LENGTH : 0;
  return Number(order.slice(start, start + SORTABLE_LENGTH));
}

/** The store's time at which a pending job is due. */
export function dueAtOf({ wallOffsetMs }: QueueState, place: Place): number {
  // Both clocks are rounded, so a date needs one more millisecond.
  return place.line === 'dated' ? Math.max(0, timeIn(place) - wallOffsetMs + 1) : timeIn(place);
}

/** The order that a place would have in another line of its state. */
export function orderIn(state: QueueState, place: Place, line: Line): string {
  if (place.line === line || LINES[line].state !== 'delayed') return place.order;
  const timeMs = line === 'dated' ? timeIn(place) + state.wallOffsetMs - 1 : dueAtOf(state, place);
  return sortable(Math.max(0, timeMs)) + place.order.slice(SORTABLE_LENGTH);
}

export function wallMsOf({ timeMs, wallOffsetMs }: QueueState): number {
  return timeMs + wallOffsetMs;
}

function stepText(step: number): string {
  return step.toString(36).padStart(STEP_LENGTH, '0');
}
