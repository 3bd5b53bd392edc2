import { TABLES } from './keys.js';
import type { Rows, Usage } from './rows.js';

/** The characters of an error that a full store keeps. */
const ERROR_LENGTH = 100;
/** The room that each job keeps for its error. One wide character doubles the size of the whole record. */
export const ERROR_BYTES = 384;

interface Counted {
  readonly version: number;
  readonly bytes: number;
  readonly rows: Rows;
}

/** The bytes that `bytesMax` bounds: all rows, and from version 2 on the room for the errors of jobs. */
export function boundedBytes(state: Counted): number {
  return state.bytes + errorRoom(state, '');
}

/** Whether `boundedBytes` may grow by some bytes. Most stores are so far from full that no jobs need counting. */
export function hasRoom(state: Counted, bytes: number, bytesMax: number): boolean {
  if (state.bytes + ERROR_BYTES * state.rows.count('') + bytes <= bytesMax) return true;
  return boundedBytes(state) + bytes <= bytesMax;
}

/** The share of one map or queue in `boundedBytes`. */
export function boundedBytesOf(state: Counted, { key, bytes }: Usage): number {
  return (
    bytes + (key.startsWith(TABLES.jobs) ? errorRoom(state, key.slice(TABLES.jobs.length)) : 0)
  );
}

/** @param queue - the space of a queue, or empty for all queues. */
function errorRoom({ version, rows }: Counted, queue: string): number {
  const jobCount = version === 1 ? 0 : rows.count(TABLES.jobs + queue);
  if (jobCount === 0) return 0;
  const endedCount = rows.count(TABLES.failed + queue) + rows.count(TABLES.done + queue);
  return ERROR_BYTES * (jobCount - endedCount);
}

/** The start of a message. Escapes count with their length in JSON, and half a character is one. */
export function shortError(error: string): string {
  let text = error.slice(0, ERROR_LENGTH);
  while (JSON.stringify(text).length > ERROR_LENGTH + '""'.length) text = text.slice(0, -1);
  return text;
}
