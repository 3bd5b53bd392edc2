import { allVoters } from './membership.js';
import { quorumValue } from './quorum.js';
import type { RaftState } from './raft-state.js';
import type { QuorumRead } from './roles.js';

/*
 * A read is linearizable if it gets the leader's commit index, and a quorum of the leader's
 * configuration is still in the leader's term, both after the read began. Their order does not matter,
 * nor who counts the quorum. So a follower can ask all at once, and saves the leader's round trip.
 *
 * Source: Extension of the dissertation's section 6.4.
 */

/** After the voters have failed to answer, only the leader is asked for this many timeouts. */
const pauseTimeouts = 40;

/** Asks the leader for a read index. With `configurationIndex`, this server counts the quorum. */
export function requestReadIndex(
  state: RaftState,
  request: { readonly to: string; readonly readId: number; readonly configurationIndex?: number },
): void {
  state.outbox.sendAfter(state.outbox.hardStatePosition, {
    type: 'read-index-request',
    from: state.id,
    term: state.term,
    ...request,
  });
}

/** Asks all voters, if that saves a round trip. Otherwise it sends nothing and gives undefined. */
export function beginQuorumRead(
  state: RaftState,
  leader: string,
  readId: number,
): QuorumRead | undefined {
  const { config, configuration, configurationIndex } = state;
  if ((config.quorumReadTimeoutMs ?? 0) === 0 || state.nowMs < state.quorumReadsFromMs)
    return undefined;
  // Only a committed index names the same configuration here and on the leader.
  if (configurationIndex > state.commitIndex) return undefined;
  const read: QuorumRead = {
    configuration,
    inTerm: new Set([state.id, leader]),
    index: undefined,
    fallbackAtMs: Number.POSITIVE_INFINITY,
  };
  if (hasQuorum(read)) return undefined;
  requestReadIndex(state, { to: leader, readId, configurationIndex });
  // A server that does not lead refuses, and the refusal carries its term.
  for (const { id } of allVoters(configuration))
    if (!read.inTerm.has(id)) requestReadIndex(state, { to: id, readId });
  return read;
}

export function hasQuorum({ configuration, inTerm }: QuorumRead): boolean {
  return quorumValue(configuration, (id) => Number(inTerm.has(id))) === 1;
}

/** Has the leader count the quorum for the reads that too few voters have answered. */
export function fallBackToLeader(state: RaftState): void {
  const { leader, nowMs, config } = state;
  for (const [readId, { quorum }] of state.forwardedReads) {
    if (quorum === undefined || quorum.fallbackAtMs > nowMs) continue;
    quorum.fallbackAtMs = Number.POSITIVE_INFINITY;
    state.quorumReadsFromMs = nowMs + pauseTimeouts * (config.quorumReadTimeoutMs ?? 0);
    if (leader !== undefined) requestReadIndex(state, { to: leader, readId });
  }
}
