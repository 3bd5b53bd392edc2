import { isRaftError } from '@konsul/raft';
import { reasonOf } from '../../errors.js';

/** Raft's advice is for programs that manage the servers of a group themselves. */
const RAFT_ADVICE = /\. (Remove this server|Bring back the log).*$/s;
const ADVICE =
  "Move the member's directory aside, and restart it: it then gets the state from the others. If no other member has the state, start all with empty directories and the option restoreFrom";

/** Names the damage of a log or a snapshot, and its cure in a cluster; undefined for other errors. */
export function damageOf(error: unknown): string | undefined {
  const isDamage =
    isRaftError(error, 'STORAGE_CORRUPT') ||
    isRaftError(error, 'SNAPSHOT_CORRUPT') ||
    isRaftError(error, 'STORAGE_FOREIGN');
  if (isDamage) return `${reasonOf(error).replace(RAFT_ADVICE, '')}. ${ADVICE}`;
  return isRaftError(error) ? damageOf(error.cause) : undefined;
}
