import { commitTo } from '../commit.js';
import type { Heartbeat, HeartbeatResponse } from '../message.js';
import type { Progress } from '../progress.js';
import { awaitAgreement, followPause, isIdle } from '../quiet.js';
import type { RaftState } from '../raft-state.js';
import { sendAppend } from '../replication.js';
import { followLeader } from './follow-leader.js';
import { findContact, noteContact } from './leader-contact.js';

/**
 * Notes that the leader is alive and which entries it has committed. A leader of an earlier term is
 * answered too, so that it learns that its term is over.
 *
 * Source: dissertation, sections 3.4 and 6.4.
 */
export function onHeartbeat(state: RaftState, heartbeat: Heartbeat): void {
  if (followLeader(state, heartbeat)) {
    commitTo(state, Math.min(heartbeat.commitIndex, state.matchedIndex));
    followPause(state, heartbeat.pauseMs);
  }
  const response: HeartbeatResponse = {
    type: 'heartbeat-response',
    from: state.id,
    to: heartbeat.from,
    term: state.term,
    session: heartbeat.session,
    round: heartbeat.round,
  };
  const { outbox } = state;
  outbox.sendAfter(
    outbox.hardStatePosition,
    isIdle(state) ? { isIdle: true, ...response } : response,
  );
}

/**
 * Records that the follower is alive. If it has not acknowledged everything that was sent, the
 * leader sends an empty append to learn its position. This detects lost appends without waiting for
 * new entries, and a lost snapshot confirmation without waiting for the snapshot's deadline.
 *
 * Source: Extension (re-sending, dissertation section 3.3: leaders retry indefinitely).
 */
export function onHeartbeatResponse(state: RaftState, response: HeartbeatResponse): void {
  const contact = findContact(state, response);
  if (contact === undefined || !noteContact(state, contact, response.round)) return;
  const { leader, progress } = contact;
  progress.isIdle = response.isIdle === true;
  if (state.isQuiet) awaitAgreement(state, leader);
  if (!isAnswerOwed(progress)) return;
  if (progress.state === 'snapshot') {
    progress.nextIndex = Math.max(progress.snapshotIndex, state.log.baseIndex) + 1;
  }
  const isSent = sendAppend(state, { leader, progress, entries: [] });
  // Sending fails only if the entry before the append has been compacted meanwhile. Go back to
  // probing, which will find that the follower needs a snapshot.
  if (!isSent) progress.becomeProbe(progress.matchIndex + 1);
}

/**
 * True when the follower has not acknowledged something that was sent: appends, or a whole
 * snapshot.
 */
function isAnswerOwed(progress: Progress): boolean {
  if (progress.state === 'snapshot') return progress.snapshotDeadlineMs !== undefined;
  if (progress.state === 'probe' || progress.loadId !== undefined) return false;
  return progress.matchIndex < progress.nextIndex - 1;
}
