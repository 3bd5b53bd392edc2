import type { JobOptions } from '../api/queue.js';
import type { NewJob } from '../core/jobs/operations.js';
import { decodeRecord } from '../core/jobs/records.js';
import { TABLES } from '../core/keys.js';
import type { Row } from '../core/rows.js';

// By default, a new job replaces a failed one with its id. The log has no such rule, and a new one would
// make the replicas of release 0.11 differ. So a commit has the rule `replace`, and depends on the old job's row.

export function replacesFailed({ id, ifExists }: JobOptions): boolean {
  return id !== undefined && ifExists === undefined;
}

/** The keys of a job's record: once it has failed, and in any other state. */
export function recordKeysOf({ queue, id }: NewJob): [failed: string, other: string] {
  return [TABLES.failed + queue + id, TABLES.records + queue + id];
}

/**
 * The row that shows that the job with this id has failed, or is cancelled and fails when its run ends.
 *
 * @param rows - those of `recordKeysOf`.
 */
export function failedRowOf(
  { queue, id }: NewJob,
  [failed, other]: readonly (Row | undefined)[],
): Row | undefined {
  if (failed !== undefined || other === undefined) return failed;
  const { isCancelled, successor } = decodeRecord(queue, id, other.value);
  return isCancelled && successor === undefined ? other : undefined;
}

export function replacing(job: NewJob): NewJob {
  return { ...job, details: { ...job.details, ifExists: 'replace' } };
}
