import { takeOver } from '../campaign.js';
import type { TransferLeadershipInput } from '../input.js';
import type { TimeoutNow } from '../message.js';
import type { RaftState } from '../raft-state.js';
import { failTransfer, startTransfer } from '../transfer.js';
import { becomeFollower } from '../transitions.js';

/** Handles a request to transfer the leadership to another server. */
export function onTransferLeadership(state: RaftState, input: TransferLeadershipInput): void {
  const leader = state.role;
  if (leader.type !== 'leader') {
    failTransfer(state, input.id, 'not-leader');
    return;
  }
  startTransfer(state, leader, { id: input.id, to: input.to });
}

/**
 * Handles the leader's order to take over. If this server is a voter that may campaign, it does so
 * at once, without a pre-vote. It marks its vote requests as a transfer, so that other servers vote
 * although the leader is alive.
 *
 * Source: dissertation, section 3.10.
 */
export function onTimeoutNow(state: RaftState, message: TimeoutNow): void {
  if (message.term < state.term) return;
  if (message.term > state.term) {
    becomeFollower(state, { term: message.term, leader: undefined, reason: 'higher-term' });
  }
  if (state.role.type === 'follower' && state.isSelfVoter) takeOver(state);
}
