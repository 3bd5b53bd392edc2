import { advanceCommit } from '../commit.js';
import type { AppendResponse } from '../message.js';
import type { RaftState } from '../raft-state.js';
import { abandonSnapshot, notifyState } from '../snapshot-offers.js';
import { pursueTransfer } from '../transfer.js';
import { type Contact, findContact, noteContact } from './leader-contact.js';

/**
 * Handles a follower's answer to an append: either the index up to which its log matches the
 * leader's, or a refusal.
 *
 * Source: dissertation, section 3.5.
 */
export function onAppendResponse(state: RaftState, response: AppendResponse): void {
  const contact = findContact(state, response);
  if (contact === undefined || !noteContact(state, contact, response.round)) return;
  if (response.isAccepted) noteMatch(state, contact, response.index);
  else onRefused(state, contact, response);
}

/** Notes that the follower's log is durable and equal to the leader's up to `index`. */
export function noteMatch(state: RaftState, contact: Contact, index: number): void {
  const { leader, progress } = contact;
  if (index > state.log.lastIndex) {
    const from = progress.id;
    state.outbox.notify({ type: 'message-rejected', from, reason: 'beyond-log' });
    return;
  }
  const isProgress = index > progress.matchIndex;
  if (isProgress) {
    progress.matchIndex = index;
    progress.advancedAtMs = state.nowMs;
    progress.failedSnapshotCount = 0;
    progress.matchRound = leader.rounds.current;
    progress.nextIndex = Math.max(progress.nextIndex, index + 1);
  }
  progress.inflight.releaseThrough(index);
  // If the leader's log still has the entries after `matchIndex`, normal replication can resume,
  // even if the leader was probing this follower or sending it a snapshot.
  const isConnected = progress.matchIndex >= state.log.baseIndex;
  if (progress.state === 'probe' && isConnected) {
    progress.becomeReplicate();
    notifyState(state, progress);
  } else if (progress.state === 'snapshot' && isProgress && isConnected) {
    progress.becomeReplicate();
    notifyState(state, progress);
  }
  if (!isProgress) return;
  // A notice names only entries that the follower has acknowledged, so the last may have left it out.
  if (progress.sentCommitIndex < Math.min(index, state.commitIndex))
    leader.commitNoticeDueAtMs ??= state.nowMs + state.config.commitNoticeDelayMs;
  advanceCommit(state);
  if (state.role === leader) pursueTransfer(state, leader);
}

function onRefused(state: RaftState, contact: Contact, response: AppendResponse): void {
  const { progress } = contact;
  if (response.index <= progress.matchIndex) {
    // If the refusal was sent after the acknowledgement, the acknowledged entries are gone: the
    // follower has lost its disk.
    if (response.round > progress.matchRound) onRegression(state, contact, response);
    return;
  }
  if (progress.state === 'snapshot') {
    // A follower that is installing the snapshot sends no refusals. So a refusal after the snapshot
    // was sent means that it did not arrive, or that the follower needs a newer one.
    const isSent = progress.snapshotDeadlineMs !== undefined;
    if (isSent && response.round > progress.snapshotSentRound) abandonSnapshot(state, progress);
    return;
  }
  if (progress.state === 'probe' && response.index !== progress.nextIndex - 1) return;
  if (response.index > state.log.lastIndex) return;
  const wasReplicating = progress.state === 'replicate';
  progress.becomeProbe(Math.min(response.index, nextAfterHint(state, response)));
  if (wasReplicating) notifyState(state, progress);
}

/**
 * The next index to send after a refusal, assuming that the logs match up to the highest index that
 * the follower's hint allows.
 */
function nextAfterHint(state: RaftState, response: AppendResponse): number {
  const { hintIndex, hintTerm } = response;
  if (hintIndex < state.log.baseIndex) return hintIndex + 1;
  return state.log.highestIndexOfTermAtMost(hintIndex, hintTerm) + 1;
}

function onRegression(state: RaftState, contact: Contact, response: AppendResponse): void {
  const { progress } = contact;
  const { id: peer, matchIndex } = progress;
  state.outbox.notify({ type: 'peer-regressed', peer, matchIndex });
  progress.matchIndex = 0;
  progress.sentCommitIndex = 0;
  progress.becomeProbe(Math.max(1, Math.min(response.index, nextAfterHint(state, response))));
  notifyState(state, progress);
}
