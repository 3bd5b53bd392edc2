import { commitTo } from '../commit.js';
import { contradictsCommit, noteDivergence } from '../divergence.js';
import type { ReadIndexInput } from '../input.js';
import { leaseEndMs } from '../lease.js';
import type { ReadIndexRequest, ReadIndexResponse } from '../message.js';
import { quorumValue } from '../quorum.js';
import { hasQuorum } from '../quorum-reads.js';
import type { RaftState } from '../raft-state.js';
import { answerRemote, confirmReads, failReads } from '../reads.js';
import type { LeaderRole } from '../roles.js';
import { becomeFollower } from '../transitions.js';

/**
 * Handles a local request for a linearizable read. Source: dissertation, sections 6.4 and 6.4.1.
 */
export function onReadIndex(state: RaftState, input: ReadIndexInput): void {
  state.pendingReadCount += 1;
  if (state.pendingReadCount > state.config.pendingReadsMax) {
    failReads(state, [input.token], 'overloaded');
    return;
  }
  if (input.isLeaseEnough === true && leaseEndMs(state) !== undefined) {
    confirmReads(state, [input.token], state.commitIndex);
  } else if (state.role.type === 'leader') {
    noteWaiting(state, state.role);
    state.role.waitingTokens.push(input.token);
  } else if (state.leader === undefined) {
    failReads(state, [input.token], 'no-leader');
  } else {
    state.unforwardedTokens.push(input.token);
  }
}

function noteWaiting(state: RaftState, leader: LeaderRole): void {
  const isFirst = leader.waitingTokens.length === 0 && leader.waitingRemote.length === 0;
  if (isFirst) leader.waitingSinceMs = state.nowMs;
}

/** Handles a follower's request for a read index, which the follower needs for its local reads. */
export function onReadIndexRequest(state: RaftState, request: ReadIndexRequest): void {
  if (request.term > state.term) {
    becomeFollower(state, { term: request.term, leader: undefined, reason: 'higher-term' });
  }
  const leader = state.role;
  const isFull =
    leader.type === 'leader' && leader.waitingRemote.length >= state.config.pendingReadsMax;
  if (leader.type !== 'leader' || isFull || state.emptiedPeers.has(request.from)) {
    answerRemote(state, { remote: [request] });
    return;
  }
  // Neither server knew a later term when the read began. If the two are a quorum, no later leader had
  // been elected by then, so the request proves as much as a round of heartbeats.
  const isInPair = (id: string): number => Number(id === state.id || id === request.from);
  const isQuorum = quorumValue(state.configuration, isInPair) === 1;
  if (isQuorum && state.commitIndex >= leader.termStartIndex) {
    answerRemote(state, { remote: [request] }, state.commitIndex);
    return;
  }
  const isCountedThere = request.configurationIndex === state.configurationIndex;
  if (isCountedThere && state.commitIndex >= leader.termStartIndex) {
    state.outbox.sendNow({
      type: 'read-index-response',
      from: state.id,
      to: request.from,
      term: state.term,
      readId: request.readId,
      isConfirmed: false,
      index: state.commitIndex,
      needsQuorum: true,
    });
    return;
  }
  noteWaiting(state, leader);
  leader.waitingRemote.push({ from: request.from, readId: request.readId });
}

/** Handles the answer to a forwarded read: the leader's, or that of another voter that was asked. */
export function onReadIndexResponse(state: RaftState, response: ReadIndexResponse): void {
  if (response.term > state.term) {
    becomeFollower(state, { term: response.term, leader: undefined, reason: 'higher-term' });
  }
  const { leader, config } = state;
  const { from, readId, index } = response;
  const read = state.forwardedReads.get(readId);
  if (read === undefined || leader === undefined || response.term < state.term) return;
  if (from === leader && response.needsQuorum !== true) {
    endForwardedRead(state, leader, readId, response.isConfirmed ? index : undefined);
    return;
  }
  const { quorum } = read;
  if (quorum === undefined) return;
  quorum.inTerm.add(from);
  if (from === leader && quorum.index === undefined) {
    quorum.index = index;
    quorum.fallbackAtMs = state.nowMs + (config.quorumReadTimeoutMs ?? 0);
  }
  if (quorum.index !== undefined && hasQuorum(quorum))
    endForwardedRead(state, leader, readId, quorum.index);
}

/**
 * Without an index, the read fails. Otherwise this also advances the commit index to the leader's, but
 * only as far as this log is known to match the leader's.
 */
function endForwardedRead(
  state: RaftState,
  leader: string,
  readId: number,
  index: number | undefined,
): void {
  const tokens = state.forwardedReads.get(readId)?.tokens ?? [];
  state.forwardedReads.delete(readId);
  if (index === undefined) {
    failReads(state, tokens, 'leadership-lost');
    return;
  }
  // A leader confirms reads only at an entry of its own term.
  if (contradictsCommit(state, index, state.term)) {
    noteDivergence(state, leader);
    failReads(state, tokens, 'leadership-lost');
    return;
  }
  commitTo(state, Math.min(index, state.matchedIndex));
  confirmReads(state, tokens, index);
}
