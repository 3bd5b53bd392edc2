import type { RoleChangeReason } from './effect.js';
import { isIncomingVoter } from './membership.js';
import type { Progress } from './progress.js';
import type { RaftState } from './raft-state.js';
import type { LeaderRole } from './roles.js';
import { becomeFollower } from './transitions.js';

/**
 * The best server to lead next: of the other voters that have answered recently, the one with the
 * longest matching log. Undefined if there is none.
 */
export function bestSuccessor(state: RaftState, leader: LeaderRole): Progress | undefined {
  let best: Progress | undefined;
  for (const progress of leader.progress.values()) {
    if (!isIncomingVoter(state.configuration, progress.id) || !isInContact(state, progress))
      continue;
    if (best === undefined || progress.matchIndex > best.matchIndex) best = progress;
  }
  return best;
}

/** True when the follower has answered within `checkQuorumTimeoutMs`. */
export function isInContact(state: RaftState, progress: Progress): boolean {
  return state.silenceMs(progress.contactAtMs) < state.config.checkQuorumTimeoutMs;
}

/** Tells a follower to campaign at once. Source: dissertation, section 3.10. */
export function sendTimeoutNow(state: RaftState, to: string): void {
  state.outbox.sendNow({ type: 'timeout-now', from: state.id, to, term: state.term });
}

/**
 * Makes the leader step down although it knows no higher term. It tells the most up-to-date
 * reachable voter, if there is one, to campaign at once, so that the group is not without a leader
 * for a whole election timeout.
 *
 * Source: dissertation, section 4.2.2 (a leader that removed itself); stepping down for a stalled
 * disk is an extension.
 */
export function stepDown(state: RaftState, leader: LeaderRole, reason: RoleChangeReason): void {
  const successor = bestSuccessor(state, leader);
  if (successor !== undefined) sendTimeoutNow(state, successor.id);
  becomeFollower(state, { term: state.term, leader: undefined, reason });
}
