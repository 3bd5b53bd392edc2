import type { Heartbeat } from './message.js';
import type { Progress } from './progress.js';
import { awaitAgreement, chooseQuiet } from './quiet.js';
import type { RaftState } from './raft-state.js';
import type { LeaderRole } from './roles.js';

/**
 * Sends a heartbeat to one follower. Its commit index is capped at the last entry that the follower
 * is known to hold.
 *
 * Source: dissertation, section 3.4; the cap is an extension.
 */
export function sendHeartbeat(state: RaftState, leader: LeaderRole, progress: Progress): void {
  const commitIndex = Math.min(progress.matchIndex, state.commitIndex);
  progress.sentCommitIndex = Math.max(progress.sentCommitIndex, commitIndex);
  const heartbeat: Heartbeat = {
    type: 'heartbeat',
    from: state.id,
    to: progress.id,
    term: state.term,
    session: progress.session,
    round: leader.rounds.current,
    commitIndex,
  };
  const pauseMs = state.isQuiet ? state.config.quietIntervalMs : undefined;
  state.outbox.sendNow(pauseMs === undefined ? heartbeat : { pauseMs, ...heartbeat });
}

/**
 * Begins a contact round: sends a heartbeat to every follower. An unanswered probe (an append that
 * tests where the logs agree) may then be sent again.
 */
export function beginHeartbeatRound(state: RaftState, leader: LeaderRole): void {
  chooseQuiet(state, leader);
  leader.rounds.begin(state.nowMs);
  leader.heartbeatDueAtMs = state.nowMs + state.config.heartbeatIntervalMs;
  leader.commitNoticeDueAtMs = undefined;
  for (const progress of leader.progress.values()) {
    progress.isProbeSent = false;
    sendHeartbeat(state, leader, progress);
  }
  if (state.isQuiet) awaitAgreement(state, leader);
}

/** Sends the new commit index to idle followers, which have had no append that carried it. */
export function sendCommitNotices(state: RaftState, leader: LeaderRole): void {
  leader.commitNoticeDueAtMs = undefined;
  for (const progress of leader.progress.values()) {
    const knowable = Math.min(progress.matchIndex, state.commitIndex);
    if (progress.sentCommitIndex < knowable) sendHeartbeat(state, leader, progress);
  }
}
