import { TABLES } from './keys.js';
import type { Rows } from './rows.js';

/** The characters of an error that a full store keeps. */
const ERROR_LENGTH = 100;
/** The room that each job keeps for its error. One wide character doubles the size of the whole record. */
export const ERROR_BYTES = 256;

interface Counted {
  readonly version: number;
  readonly bytes: number;
  readonly rows: Rows;
}

/** The bytes that `bytesMax` bounds: all rows, and from version 2 on the room for the errors of jobs. */
export function boundedBytes({ version, bytes, rows }: Counted): number {
  if (version === 1) return bytes;
  const jobCount = rows.count(TABLES.jobs);
  return jobCount === 0 ? bytes : bytes + ERROR_BYTES * (jobCount - rows.count(TABLES.failed));
}

/** The start of a message. Escapes count with their length in JSON, and half a character is one. */
export function shortError(error: string): string {
  let text = error.slice(0, ERROR_LENGTH);
  while (JSON.stringify(text).length > ERROR_LENGTH + '""'.length) text = text.slice(0, -1);
  return text;
}
