import { isRaftError, RaftError, reasonOf } from '../errors.js';
import type { LogState, SnapshotStore, StoredSnapshot } from '../storage/raft-storage.js';

/**
 * Lists the snapshots in the store, newest first, after checking that they belong to this log. A
 * snapshot from an earlier log of the same server has an index and term that the new log can reach
 * too. Mistaking it for a snapshot of the new log would lose acknowledged entries.
 *
 * A crash just after receiving a snapshot may leave a server with that snapshot and an empty log;
 * the snapshot's `logId` then proves that the two belong together.
 *
 * @throws RaftError STORAGE_FOREIGN when a snapshot belongs to another log, or when the log is
 * empty and nothing proves that they belong together; STORAGE_FAILED when `list` fails; a RaftError
 * of `list` unchanged.
 *
 * Not in Ongaro's dissertation.
 */
export async function ownSnapshots(
  log: LogState,
  store: Pick<SnapshotStore, 'list'>,
): Promise<readonly StoredSnapshot[]> {
  const listed = await store.list().catch(unreadable);
  const isBlank = log.lastIndex === 0 && log.hardState.term === 0;
  for (const { id, index, logId } of listed) {
    const isKnown = logId !== undefined && log.logId !== undefined;
    if (isKnown ? logId === log.logId : !isBlank) continue;
    const holds = isBlank ? 'the log is empty' : `the log holds up to ${log.lastIndex}`;
    throw new RaftError(
      'STORAGE_FOREIGN',
      `${holds}, and snapshot ${id} of index ${index} was not kept beside it: one of the two ` +
        'directories was lost or replaced. Bring back the log that belongs to the snapshots; or ' +
        'empty both directories, and let the server join its group under a new id. If no other ' +
        'server has the state, keep the snapshots: a new group can be given one with restore()',
    );
  }
  return listed;
}

function unreadable(cause: unknown): never {
  if (isRaftError(cause)) throw cause;
  const message = `the snapshots cannot be listed: ${reasonOf(cause)}`;
  throw new RaftError('STORAGE_FAILED', message, { cause });
}
