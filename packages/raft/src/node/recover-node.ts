import { type Logger, type OptionRule, option } from '@konsul/runtime/internal';
import { releaseChunks } from '../bytes.js';
import type { SnapshotMetadata } from '../core/entry.js';
import type { RecoveredState } from '../core/recovered-state.js';
import type { TermRun } from '../core/term-runs.js';
import { isRaftError, RaftError } from '../errors.js';
import type { LogState, SnapshotStore } from '../storage/raft-storage.js';
import { ownSnapshots } from './own-snapshots.js';
import { decodeFillMark } from './saved-fill-mark.js';
import type { StateMachine } from './state-machine.js';

const anyIndex: OptionRule = option.integer(0, Number.MAX_SAFE_INTEGER);

export interface RecoverNodeOptions {
  readonly log: LogState;
  readonly snapshotStore: SnapshotStore;
  readonly stateMachine: Pick<StateMachine<unknown>, 'restore' | 'lastApplied'>;
  readonly logger: Logger;
}

/**
 * Restores the state machine from the newest snapshot that matches the log, and returns the state
 * from which the core starts.
 *
 * @throws RaftError STORAGE_CORRUPT when a snapshot is needed and all are damaged, STORAGE_FOREIGN
 * when the snapshots belong to another log, STATE_MACHINE_FAILED
 */
export async function recoverNode(options: RecoverNodeOptions): Promise<RecoveredState> {
  const { log, logger } = options;
  const { repair, logId, knownLogs, ...stored } = log;
  const recovered = { ...stored, fillMark: decodeFillMark(log) };
  if (repair !== undefined)
    logger.warn('the end of the log was torn and has been cut', { ...repair });
  const snapshots = await ownSnapshots(log, options.snapshotStore);
  const appliedIndex = await durableIndex(options);
  const damage: string[] = [];
  for (const { logId: _, ...metadata } of snapshots) {
    // Skip a snapshot that does not match the log. The node crashed between receiving and
    // installing it, and the leader will offer it again.
    if (termAt(log, metadata.index) !== metadata.term) continue;
    // The state machine persisted its own state, and the log has all later entries, so no snapshot
    // is needed.
    if (appliedIndex > 0 && appliedIndex >= log.baseIndex) {
      return { ...recovered, snapshot: metadata, appliedIndex };
    }
    const damaged = await restore(options, metadata);
    if (damaged === undefined) return { ...recovered, snapshot: metadata };
    damage.push(damaged);
  }
  if (log.baseIndex > 0) {
    throw unrecoverable(
      `the log begins at ${log.baseIndex + 1}, and no intact snapshot reaches that far${describe(damage)}`,
    );
  }
  // Fail instead of replaying the log: the state machine has read part of a damaged snapshot and
  // cannot be emptied again.
  if (damage.length > 0) throw unrecoverable(`no snapshot is intact${describe(damage)}`);
  return appliedIndex === 0 ? recovered : { ...recovered, appliedIndex };
}

/**
 * The last index that the state machine has applied and stored on its own disk, according to its
 * `lastApplied`. 0 if it has no such method.
 */
async function durableIndex({ log, stateMachine, logger }: RecoverNodeOptions): Promise<number> {
  const index = await callStateMachine(async () => {
    if (stateMachine.lastApplied === undefined) return 0;
    const answer: unknown = await stateMachine.lastApplied({ lastIndex: log.lastIndex, logger });
    const problem = anyIndex(answer, 'what lastApplied gives');
    if (problem !== undefined) throw new Error(problem);
    return Number(answer);
  });
  if (index <= log.lastIndex) return index;
  throw unrecoverable(`the state machine has applied ${index}, the log ends at ${log.lastIndex}`);
}

async function callStateMachine<T>(call: () => Promise<T>): Promise<T> {
  try {
    return await call();
  } catch (error) {
    if (isRaftError(error, 'SNAPSHOT_CORRUPT')) throw error;
    const reason = error instanceof Error ? error.message : String(error);
    throw new RaftError('STATE_MACHINE_FAILED', reason, { cause: error });
  }
}

function unrecoverable(problem: string): RaftError {
  const advice =
    'Remove this server from the group, empty its directories and add it again under a new id; if ' +
    'it is the only one left, keep a copy of them and restore() a backup into a new group';
  return new RaftError('STORAGE_CORRUPT', `${problem}. ${advice}`);
}

function describe(damage: readonly string[]): string {
  return damage.length === 0 ? '' : `: ${damage.join('; ')}`;
}

/**
 * Restores the state machine from a snapshot.
 *
 * @returns undefined on success, or a description of the damage if the snapshot is corrupt. Other
 * errors are thrown.
 */
async function restore(
  options: RecoverNodeOptions,
  metadata: SnapshotMetadata,
): Promise<string | undefined> {
  try {
    const { data } = await options.snapshotStore.open(metadata.id);
    try {
      await callStateMachine(() => options.stateMachine.restore(metadata, data));
    } finally {
      await releaseChunks(data);
    }
    return undefined;
  } catch (error) {
    if (isRaftError(error, 'SNAPSHOT_CORRUPT')) {
      options.logger.error('a snapshot is damaged; an older one is tried', { error });
      return error.message.replace('[SNAPSHOT_CORRUPT] ', '');
    }
    throw error;
  }
}

/**
 * The term of the entry at `index`, including the base index just before the first entry; undefined
 * outside the log.
 */
function termAt(log: LogState, index: number): number | undefined {
  if (index === log.baseIndex) return log.baseTerm;
  if (index < log.baseIndex || index > log.lastIndex) return undefined;
  let term: number | undefined;
  for (const run of log.terms as readonly TermRun[]) if (run.firstIndex <= index) term = run.term;
  return term;
}
