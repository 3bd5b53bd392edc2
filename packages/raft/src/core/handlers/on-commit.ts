import { commitTo } from '../commit.js';
import type { CommitInput } from '../input.js';
import type { RaftState } from '../raft-state.js';

/**
 * Commits as a heartbeat would. The leader of a term holds all that any server knew to be committed in
 * that term. Source: Extension (not in the Raft dissertation).
 */
export function onCommit(state: RaftState, input: CommitInput): void {
  if (input.term !== state.term) return;
  state.toldCommitIndex = Math.max(state.toldCommitIndex, input.commitIndex);
  commitTo(state, Math.min(input.commitIndex, state.matchedIndex));
}
