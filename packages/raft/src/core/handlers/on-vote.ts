import { countVotes } from '../campaign.js';
import type { VoteRequest, VoteResponse } from '../message.js';
import type { RaftState } from '../raft-state.js';
import { becomeFollower, castVote } from '../transitions.js';

/**
 * Answers a vote request. It does not check whether the candidate or this server is a voter: either
 * may have become one by an entry that has not arrived here yet.
 *
 * Source: dissertation, sections 3.4, 3.6.1, 4.1, 4.2.3 (live leader) and 9.6 (pre-vote).
 */
export function onVoteRequest(state: RaftState, request: VoteRequest): void {
  if (request.isPreVote) {
    onPreVoteRequest(state, request);
    return;
  }
  if (request.term > state.term) {
    // Ignore the request and do not even adopt its higher term: a candidate must not depose a
    // leader that is alive.
    if (isProtectedFrom(state, request)) return;
    becomeFollower(state, { term: request.term, leader: undefined, reason: 'higher-term' });
  }
  const isGranted = request.term === state.term && mayVoteFor(state, request);
  if (isGranted) {
    castVote(state, request.from);
    state.resetElectionTimer();
  }
  answer(state, request, { isGranted, term: state.term });
}

function onPreVoteRequest(state: RaftState, request: VoteRequest): void {
  const isOpen = request.term > state.term && !isProtectedFrom(state, request);
  const isGranted = isOpen && isUpToDate(state, request);
  // The sender misses the leader, too, and cannot win. It must not have to wait for this server.
  if (isOpen && !isGranted && state.leader !== undefined) state.dropBackoffForLeader();
  if (isGranted && state.leader === request.from) state.waitForRestartedLeader();
  if (isGranted && state.role.type === 'pre-candidate' && winsTie(state, request))
    state.role.givesWay = true;
  answer(state, request, { isGranted, term: isGranted ? request.term : state.term });
}

/**
 * Two pre-candidates that both campaign in one term split the vote. The better log goes first, and
 * among equal logs the lower id. The request must be granted, so a log that differs is better.
 *
 * Source: Extension (not in the Raft dissertation).
 */
function winsTie(state: RaftState, request: VoteRequest): boolean {
  if (request.term !== state.term + 1) return false;
  const { lastIndex, lastTerm } = state.log;
  const isSameLog = request.lastTerm === lastTerm && request.lastIndex === lastIndex;
  return !isSameLog || request.from < state.id;
}

/**
 * Whether the vote must be refused because it could depose a live leader. Requests from the leader
 * itself, or from the target of a leadership transfer, are exempt. So is the candidate that has
 * this term's vote, because it may have missed the answer. A vote from before a restart does not
 * count: this server may have followed another leader since, whose lease relies on it.
 */
function isProtectedFrom(state: RaftState, request: VoteRequest): boolean {
  if (request.isTransfer || !state.hasLiveLeader) return false;
  const votedFor = state.nowMs < state.votesFromMs ? undefined : state.votedFor;
  return (state.leader ?? votedFor) !== request.from;
}

function mayVoteFor(state: RaftState, request: VoteRequest): boolean {
  // A candidate votes for no other server in its term. This holds even for a candidate that is not
  // a voter and therefore did not vote for itself.
  if (state.role.type === 'candidate' || state.leader !== undefined) return false;
  if (state.votedFor !== undefined && state.votedFor !== request.from) return false;
  return isUpToDate(state, request);
}

/**
 * Whether the candidate's log is at least as up to date as ours. The terms of the last entries
 * decide; if they are equal, the lengths of the logs do. An emptied candidate's log never is, since
 * its own vote would stand for entries that it has lost.
 */
function isUpToDate(state: RaftState, request: VoteRequest): boolean {
  if (state.emptiedPeers.has(request.from)) return false;
  const { lastIndex, lastTerm } = state.log;
  if (request.lastTerm !== lastTerm) return request.lastTerm > lastTerm;
  return request.lastIndex >= lastIndex;
}

function answer(
  state: RaftState,
  request: VoteRequest,
  said: { isGranted: boolean; term: number },
): void {
  state.outbox.sendAfter(state.outbox.hardStatePosition, {
    type: 'vote-response',
    from: state.id,
    to: request.from,
    term: said.term,
    isPreVote: request.isPreVote,
    isGranted: said.isGranted,
  });
}

/**
 * Handles a response to a vote or pre-vote request. It is counted if it belongs to the present
 * candidacy. A higher term makes this server a follower, except in a granted pre-vote.
 *
 * Source: dissertation, sections 3.4 and 9.6.
 */
export function onVoteResponse(state: RaftState, response: VoteResponse): void {
  const isPreVoteGrant = response.isPreVote && response.isGranted;
  if (response.term > state.term && !isPreVoteGrant) {
    becomeFollower(state, {
      term: response.term,
      leader: undefined,
      reason: 'higher-term',
    });
    return;
  }
  const role = state.role;
  if (response.isPreVote) {
    if (role.type !== 'pre-candidate') return;
    const isForThis = response.isGranted ? response.term === state.term + 1 : true;
    if (!isForThis) return;
  } else if (role.type !== 'candidate' || response.term !== state.term) return;
  role.votes.set(response.from, response.isGranted);
  countVotes(state);
}
