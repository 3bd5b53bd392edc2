import type { ReadFailure } from './effect.js';
import { sendHeartbeat } from './heartbeats.js';
import { isVoter } from './membership.js';
import { quorumValue } from './quorum.js';
import { beginQuorumRead, requestReadIndex } from './quorum-reads.js';
import type { RaftState } from './raft-state.js';
import type { ConfirmedRead, LeaderRole, ReadBatch } from './roles.js';

function readTimeoutMs({ backoff, config }: RaftState): number {
  return backoff.apply(config.readTimeoutMs);
}

/** Tells this server's users that their reads failed. */
export function failReads(state: RaftState, tokens: readonly number[], reason: ReadFailure): void {
  if (tokens.length === 0) return;
  state.pendingReadCount -= tokens.length;
  state.outbox.emit({ type: 'read-failed', tokens, reason });
}

/** Answers the requests of followers; without an index, it refuses them. */
export function answerRemote(
  state: RaftState,
  batch: Pick<ReadBatch, 'remote'>,
  index?: number,
): void {
  for (const { from, readId } of batch.remote) {
    state.outbox.sendAfter(state.outbox.hardStatePosition, {
      type: 'read-index-response',
      from: state.id,
      to: from,
      term: state.term,
      readId,
      isConfirmed: index !== undefined,
      index: index ?? 0,
    });
  }
}

/** Fails the reads that this leader has not confirmed, since its leadership is over. */
export function failLeaderReads(state: RaftState, leader: LeaderRole): void {
  failReads(state, leader.waitingTokens, 'leadership-lost');
  answerRemote(state, { remote: leader.waitingRemote });
  for (const batch of leader.readBatches) {
    failReads(state, batch.tokens, 'leadership-lost');
    answerRemote(state, batch);
  }
  leader.waitingTokens = [];
  leader.waitingRemote = [];
  leader.readBatches = [];
}

/** Fails the reads that were forwarded to a former leader. */
export function failForwardedReads(state: RaftState): void {
  const tokens = [...state.unforwardedTokens];
  for (const read of state.forwardedReads.values()) tokens.push(...read.tokens);
  state.unforwardedTokens = [];
  state.forwardedReads.clear();
  failReads(state, tokens, 'leadership-lost');
}

/** Notes that these reads may be answered as soon as the state machine has reached `index`. */
export function confirmReads(state: RaftState, tokens: readonly number[], index: number): void {
  if (tokens.length === 0) return;
  const deadlineMs = state.nowMs + readTimeoutMs(state);
  state.confirmedReads.push({ index, tokens, deadlineMs });
  releaseConfirmedReads(state);
}

/** Answers confirmed reads that the state machine has caught up with. */
export function releaseConfirmedReads(state: RaftState): void {
  if (state.confirmedReads.length === 0) return;
  const index = state.appliedIndex;
  const tokens: number[] = [];
  state.confirmedReads = state.confirmedReads.filter((read) => {
    if (read.index > index) return true;
    for (const token of read.tokens) tokens.push(token);
    return false;
  });
  if (tokens.length === 0) return;
  state.filling.noteComplete();
  state.pendingReadCount -= tokens.length;
  state.outbox.emit({ type: 'read-ready', tokens, index });
}

/**
 * Starts confirming all reads of this turn together: a leader asks a quorum whether it still leads,
 * and a follower asks its leader for a read index.
 *
 * Source: dissertation, section 6.4 (steps 1 to 3); one round serves any number of reads.
 */
export function flushReads(state: RaftState): void {
  if (state.role.type === 'leader') beginReadRound(state, state.role);
  else if (state.unforwardedTokens.length > 0) forwardReads(state);
}

function beginReadRound(state: RaftState, leader: LeaderRole): void {
  const isWaiting = leader.waitingTokens.length > 0 || leader.waitingRemote.length > 0;
  // A new leader delays reads until it has committed an entry of its own term. Before that, it may
  // not know the latest commit index of earlier leaders.
  if (!isWaiting || state.commitIndex < leader.termStartIndex) return;
  leader.readBatches.push({
    round: leader.rounds.begin(state.nowMs),
    index: state.commitIndex,
    deadlineMs: state.nowMs + readTimeoutMs(state),
    tokens: leader.waitingTokens,
    remote: leader.waitingRemote,
  });
  leader.waitingTokens = [];
  leader.waitingRemote = [];
  for (const progress of leader.progress.values()) {
    if (isVoter(state.configuration, progress.id)) sendHeartbeat(state, leader, progress);
  }
  confirmRounds(state, leader);
}

/** Confirms the reads whose round a quorum has answered. */
export function confirmRounds(state: RaftState, leader: LeaderRole): void {
  if (leader.readBatches.length === 0) return;
  const confirmedRound = quorumValue(state.configuration, (id) =>
    id === state.id ? leader.rounds.current : (leader.progress.get(id)?.answeredRound ?? 0),
  );
  for (;;) {
    const batch = leader.readBatches[0];
    if (batch === undefined || batch.round > confirmedRound) return;
    leader.readBatches.shift();
    answerRemote(state, batch, batch.index);
    confirmReads(state, batch.tokens, batch.index);
  }
}

function forwardReads(state: RaftState): void {
  const tokens = state.unforwardedTokens;
  state.unforwardedTokens = [];
  const leader = state.leader;
  if (leader === undefined) {
    failReads(state, tokens, 'no-leader');
    return;
  }
  state.lastReadId += 1;
  const deadlineMs = state.nowMs + readTimeoutMs(state);
  const readId = state.lastReadId;
  const quorum = beginQuorumRead(state, leader, readId);
  state.forwardedReads.set(readId, { tokens, deadlineMs, quorum });
  if (quorum === undefined) requestReadIndex(state, { to: leader, readId });
}

/**
 * Fails the reads whose deadline has passed: those that are still unconfirmed and, unless this
 * server leads, confirmed ones that still wait for its state machine to reach their index.
 */
export function expireReads(state: RaftState): void {
  for (const [readId, read] of state.forwardedReads) {
    if (read.deadlineMs > state.nowMs) continue;
    state.forwardedReads.delete(readId);
    failReads(state, read.tokens, 'timed-out');
  }
  if (state.role.type === 'leader') expireLeaderReads(state, state.role);
  else expireConfirmedReads(state);
}

function expireConfirmedReads(state: RaftState): void {
  const isDue = (read: ConfirmedRead): boolean => read.deadlineMs <= state.nowMs;
  const due = state.confirmedReads.filter(isDue);
  if (due.length === 0) return;
  state.confirmedReads = state.confirmedReads.filter((read) => !isDue(read));
  for (const read of due) failReads(state, read.tokens, 'timed-out');
}

function expireLeaderReads(state: RaftState, leader: LeaderRole): void {
  const isWaiting = leader.waitingTokens.length > 0 || leader.waitingRemote.length > 0;
  if (isWaiting && leader.waitingSinceMs + readTimeoutMs(state) <= state.nowMs) {
    failReads(state, leader.waitingTokens, 'timed-out');
    answerRemote(state, { remote: leader.waitingRemote });
    leader.waitingTokens = [];
    leader.waitingRemote = [];
  }
  for (;;) {
    const batch = leader.readBatches[0];
    if (batch === undefined || batch.deadlineMs > state.nowMs) return;
    leader.readBatches.shift();
    failReads(state, batch.tokens, 'timed-out');
    answerRemote(state, batch);
  }
}
