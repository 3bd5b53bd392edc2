import type { Progress } from './progress.js';
import type { RaftState } from './raft-state.js';
import type { LeaderRole } from './roles.js';
import { isHeard } from './step-down.js';

/**
 * Offers the newest snapshot to a follower whose next entry is no longer in the log. If there is no
 * snapshot, or a failed one may not be retried yet, the offer is postponed. So it is while the
 * follower is silent, since the log is kept only for a follower that answers.
 *
 * Source: dissertation, section 5.1.
 */
export function offerSnapshot(state: RaftState, leader: LeaderRole, progress: Progress): void {
  // Mark the probe as sent, which pauses sending to this follower. If no snapshot can be offered
  // yet, the next heartbeat round then tries again.
  progress.isProbeSent = true;
  const isDue = state.nowMs >= progress.snapshotRetryAtMs && isHeard(state, progress);
  if (state.snapshot === undefined || !isDue) {
    if (progress.state !== 'probe') progress.becomeProbe(progress.nextIndex);
    progress.isProbeSent = true;
    return;
  }
  progress.becomeSnapshot(state.snapshot.index);
  notifyState(state, progress);
  state.outbox.emit({
    type: 'send-snapshot',
    offer: {
      type: 'snapshot-offer',
      from: state.id,
      to: progress.id,
      term: state.term,
      session: progress.session,
      round: leader.rounds.current,
      snapshot: state.snapshot,
    },
  });
}

/** Gives up a snapshot transfer for now and probes the follower again. */
export function abandonSnapshot(state: RaftState, progress: Progress): void {
  progress.failedSnapshotCount += 1;
  progress.snapshotRetryAtMs = state.nowMs + state.config.snapshotRetryDelayMs;
  progress.becomeProbe(progress.matchIndex + 1);
  notifyState(state, progress);
}

/** Gives up the snapshot transfers that a follower has not confirmed by their deadline. */
export function expireSnapshots(state: RaftState, leader: LeaderRole): void {
  for (const progress of leader.progress.values()) {
    const deadlineMs = progress.snapshotDeadlineMs;
    if (deadlineMs !== undefined && deadlineMs <= state.nowMs) abandonSnapshot(state, progress);
  }
}

/**
 * Emits a notification of the follower's new replication state: `probe`, `replicate` or `snapshot`.
 */
export function notifyState(state: RaftState, progress: Progress): void {
  const { id: peer, state: progressState } = progress;
  state.outbox.notify({ type: 'peer-state-changed', peer, state: progressState });
}
