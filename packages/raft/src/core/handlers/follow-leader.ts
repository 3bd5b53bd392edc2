import type { AppendRequest, Heartbeat, SnapshotOffer } from '../message.js';
import type { RaftState } from '../raft-state.js';
import { becomeFollower } from '../transitions.js';

/**
 * Accepts the sender as the leader of its term, even if this server's configuration does not name
 * it, and restarts the election timer.
 *
 * @returns false when the sender's term is over.
 *
 * Source: dissertation, sections 3.4 and 4.1.
 */
export function followLeader(
  state: RaftState,
  message: AppendRequest | Heartbeat | SnapshotOffer,
): boolean {
  if (message.term < state.term) return false;
  becomeFollower(state, { term: message.term, leader: message.from, reason: 'leader-found' });
  state.backoff.onContact(state.silenceMs(state.leaderContactAtMs ?? state.nowMs));
  state.leaderContactAtMs = state.nowMs;
  state.disconnectedAtMs = undefined;
  state.resetElectionTimer();
  return true;
}
