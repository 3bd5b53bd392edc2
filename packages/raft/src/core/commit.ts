import { appendConfiguration } from './leader-log.js';
import { isJoint, leaveJoint } from './membership.js';
import { quorumValue } from './quorum.js';
import type { RaftState } from './raft-state.js';
import type { LeaderRole } from './roles.js';
import { stepDown } from './step-down.js';

/**
 * Commits the entries that a quorum holds durably, provided that the last of them is of the current
 * term. Entries of earlier terms are committed along with it and never by counting copies: a later
 * leader could still replace them.
 *
 * Source: dissertation, sections 3.6.2 and 10.2.1 (the leader counts itself when its own disk is
 * done, and not before).
 */
export function advanceCommit(state: RaftState): void {
  const leader = state.role;
  if (leader.type !== 'leader') return;
  const index = quorumValue(state.configuration, (id) =>
    id === state.id ? state.log.durableIndex : (leader.progress.get(id)?.matchIndex ?? 0),
  );
  if (index <= state.commitIndex) return;
  if (state.log.termAt(index) === state.term) commitTo(state, index);
}

/**
 * Moves the commit index forward to `index`, and reports the configurations that this commits. A
 * leader also continues a running membership change. Does nothing if `index` is committed already.
 */
export function commitTo(state: RaftState, index: number): void {
  if (index <= state.commitIndex) return;
  const earlier = state.commitIndex;
  state.commitIndex = index;
  for (const made of state.configurations.between(earlier, index)) {
    const term = state.log.termAt(made.index) ?? 0;
    state.outbox.notify({ type: 'configuration-committed', ...made, term });
  }
  if (state.role.type !== 'leader') return;
  releaseUncommitted(state.role, index);
  state.role.commitNoticeDueAtMs ??= state.nowMs + state.config.commitNoticeDelayMs;
  driveMembership(state, state.role);
}

function releaseUncommitted(leader: LeaderRole, index: number): void {
  for (;;) {
    const batch = leader.uncommitted[0];
    if (batch === undefined || batch.lastIndex > index) return;
    leader.uncommitted.shift();
    leader.uncommittedBytes -= batch.bytes;
  }
}

/**
 * True when the next membership change may begin: the previous change and an entry of this leader's
 * own term are committed.
 */
export function isMembershipSettled(state: RaftState, leader: LeaderRole): boolean {
  const isOwnCommitted = state.commitIndex >= leader.termStartIndex;
  return state.configurationIndex <= state.commitIndex && isOwnCommitted;
}

/**
 * Takes the next step that the committed configuration asks of the leader: leave a joint
 * configuration, or stop leading when this server is no longer a voter.
 *
 * Source: dissertation, sections 4.2.2 and 4.3. Decided from the log alone, so that a new leader
 * goes on where the last one stopped.
 */
export function driveMembership(state: RaftState, leader: LeaderRole): void {
  if (!isMembershipSettled(state, leader)) return;
  if (isJoint(state.configuration)) {
    appendConfiguration(state, leader, leaveJoint(state.configuration));
    return;
  }
  if (!state.isSelfVoter) stepDown(state, leader, 'removed');
}
