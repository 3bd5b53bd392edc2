import type { RaftState } from './raft-state.js';

/**
 * Whether an entry of the leader's log differs from the one that is committed here. That takes a
 * recovery, or disks that were restored from different times. Terms never fall along a log, so a
 * compacted entry has at most the term of the last compacted one.
 *
 * Source: Extension (not in the Raft dissertation).
 */
export function contradictsCommit(
  { log, commitIndex }: RaftState,
  index: number,
  term: number,
): boolean {
  if (index > commitIndex) return false;
  const ownTerm = log.termAt(index);
  return ownTerm === undefined ? term > (log.termAt(log.baseIndex) ?? 0) : term !== ownTerm;
}

/** Records that this server cannot follow its leader, and reports the refused message. */
export function noteDivergence(state: RaftState, from: string): void {
  state.divergedAtIndex = state.commitIndex;
  state.outbox.notify({ type: 'message-rejected', from, reason: 'conflict-below-commit' });
}
