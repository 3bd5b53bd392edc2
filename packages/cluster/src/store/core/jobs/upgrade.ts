import { sortable, TABLES } from '../keys.js';
import type { Draft, Row } from '../rows.js';
import { nextOrder, type Place, pendingPlace, reverseOrder, wallMsOf } from './lines.js';
import { enterLine, type JobRecord, newRecord, readJob } from './records.js';
import { dueAtOfOld, type OldRecord } from './version-1.js';

// A store that moves to version 2 rewrites its running jobs at once. It may hold millions of others, so
// those are rewritten in steps, before a queue's next claim or read, or singly when an operation names them.

export function upgradeRuns(draft: Draft): void {
  for (const { value: held } of [...draft.rows.scan(TABLES.held)]) {
    // The row of a lock is empty.
    if (held.value === '') continue;
    const job = upgraded(draft, JSON.parse(held.value), {
      line: 'running',
      order: nextOrder(draft),
    });
    job.heldKey = held.key;
    enterLine(draft, job, job);
  }
}

/** @param pointer - the job's row in `places`. */
export function upgradeJob(draft: Draft, pointer: Row): JobRecord {
  const row = draft.rows.get(pointer.value) as Row;
  const old = JSON.parse(row.value) as OldRecord;
  const { queue, lossCount } = old;
  const tail = nextOrder(draft);
  const place: Place = row.key.startsWith(TABLES.failed)
    ? { line: 'failed', order: reverseOrder(draft, row.index) + tail }
    : pendingPlace(
        draft,
        { priority: 0, lossCount },
        dueAtOfOld(row, queue),
        sortable(row.index) + tail,
      );
  const job = upgraded(draft, old, place);
  if (place.line === 'failed') job.endedAtMs = job.addedAtMs;
  draft.delete(row.key);
  draft.delete(pointer.key);
  enterLine(draft, job, place);
  return job;
}

/** The job that an operation names. */
export function loadJob(draft: Draft, queue: string, id: string): JobRecord | undefined {
  if (draft.rows.get(TABLES.jobs + queue + id) === undefined) return undefined;
  const pointer = draft.rows.get(TABLES.places + queue + id);
  return pointer === undefined ? readJob(draft.rows, queue, id) : upgradeJob(draft, pointer);
}

function upgraded(draft: Draft, old: OldRecord, place: Place): JobRecord {
  const added = { priority: 0, addedAtMs: wallMsOf(draft), ...place };
  return Object.assign(newRecord(old.queue, old.id, added), old);
}
