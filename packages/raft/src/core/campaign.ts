import type { RoleChangeReason } from './effect.js';
import { allVoters, isVoter } from './membership.js';
import { voteResult } from './quorum.js';
import type { RaftState } from './raft-state.js';
import {
  becomeCandidate,
  becomeFollower,
  becomeLeader,
  becomePreCandidate,
} from './transitions.js';

/**
 * Whether this server may ask for votes: it is a voter in the current configuration, or would be
 * one again if the latest, uncommitted configuration were rolled back. It may not while it leads,
 * while its disk is stalled, or while it installs a snapshot.
 *
 * Source: dissertation, section 4.2.2.
 */
export function mayCampaign(state: RaftState): boolean {
  if (state.role.type === 'leader' || state.isStorageStalled) return false;
  if (state.incoming !== undefined && state.incoming.stage !== 'receiving') return false;
  if (state.isSelfVoter) return true;
  const { index } = state.configurations.latest;
  if (index <= state.commitIndex) return false;
  return isVoter(state.configurations.at(index - 1).configuration, state.id);
}

/**
 * The check for every way to become a candidate or a leader: a won pre-vote, a leader's order to take over, and
 * a won election. A server that lacks committed entries could be a quorum of the outdated configuration in its
 * log. It may still ask for pre-votes, which tell the others that the leader is silent.
 */
function mayLead(state: RaftState): boolean {
  return mayCampaign(state) && !state.filling.lacksCommittedEntries;
}

/** Starts a pre-vote before the election timeout, if this server is a follower that may campaign. */
export function campaignNow(state: RaftState): void {
  if (state.role.type === 'follower' && mayCampaign(state)) startPreVote(state, 'told-to-campaign');
}

/** Asks every voter whether it would vote for this server in the next term. */
export function startPreVote(state: RaftState, reason: RoleChangeReason): void {
  becomePreCandidate(state, reason);
  requestVotes(state, { term: state.term + 1, isPreVote: true, isTransfer: false });
  if (state.role.type === 'pre-candidate' && state.isSelfVoter) {
    state.role.votes.set(state.id, true);
    countVotes(state);
  }
}

/** Begins an election without a pre-vote, on the leader's order. */
export function takeOver(state: RaftState): void {
  if (mayLead(state)) startElection(state, { isTransfer: true, reason: 'told-to-campaign' });
}

/**
 * Begins a real election. The vote requests are sent once the new term and this server's own vote
 * are durable.
 */
function startElection(
  state: RaftState,
  start: { isTransfer: boolean; reason: RoleChangeReason },
): void {
  becomeCandidate(state, start);
  requestVotes(state, { term: state.term, isPreVote: false, isTransfer: start.isTransfer });
}

function requestVotes(
  state: RaftState,
  ask: { term: number; isPreVote: boolean; isTransfer: boolean },
): void {
  for (const voter of allVoters(state.configuration)) {
    if (voter.id === state.id) continue;
    state.outbox.sendAfter(state.outbox.hardStatePosition, {
      type: 'vote-request',
      from: state.id,
      to: voter.id,
      ...ask,
      lastIndex: state.log.lastIndex,
      lastTerm: state.log.lastTerm,
    });
  }
}

/** Counts the candidate's own vote once it is durable. */
export function countOwnVote(state: RaftState): void {
  if (state.role.type !== 'candidate' || state.votedFor !== state.id) return;
  if (!state.outbox.isDurable(state.outbox.hardStatePosition)) return;
  if (state.role.votes.has(state.id)) return;
  state.role.votes.set(state.id, true);
  countVotes(state);
}

/**
 * Acts on the votes once they are decisive. A won pre-vote starts the election, a won election
 * makes this server leader, and a loss makes it a follower.
 */
export function countVotes(state: RaftState): void {
  const role = state.role;
  if (role.type !== 'pre-candidate' && role.type !== 'candidate') return;
  const result = voteResult(state.configuration, role.votes);
  if (result === 'pending') return;
  if (result === 'lost' || !mayLead(state)) {
    const reason = role.type === 'candidate' ? 'election-lost' : 'pre-vote-lost';
    becomeFollower(state, { term: state.term, leader: undefined, reason });
    return;
  }
  if (role.type === 'candidate') becomeLeader(state);
  else if (role.givesWay) {
    // The rival may be unable to win, so this server keeps its pre-votes and only waits briefly.
    const untilMs = state.nowMs + state.backoff.apply(state.config.electionTimeoutMinMs) / 2;
    role.electionAtMs ??= Math.min(untilMs, state.electionDeadlineMs);
  } else startElection(state, { isTransfer: false, reason: 'pre-vote-won' });
}

/** When a pre-candidate stops giving way to a rival; infinite unless it is waiting for one. */
export function givesWayUntilMs({ role }: RaftState): number {
  return (role.type === 'pre-candidate' ? role.electionAtMs : undefined) ?? Infinity;
}

/** Starts the election of a pre-candidate whose rival has not asked for its vote in time. */
export function stopGivingWay(state: RaftState): void {
  const untilMs = givesWayUntilMs(state);
  if (state.role.type !== 'pre-candidate' || state.nowMs < untilMs) return;
  // After a pause of this process, the pre-votes say nothing about the present leader.
  const isStale = state.nowMs - untilMs > state.config.electionTimeoutMinMs;
  if (isStale || !mayCampaign(state)) state.role.votes.clear();
  state.role.givesWay = false;
  state.role.electionAtMs = undefined;
  countVotes(state);
}
