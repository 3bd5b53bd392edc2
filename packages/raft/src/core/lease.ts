import { quorumValue } from './quorum.js';
import type { RaftState } from './raft-state.js';
import type { LeaderRole } from './roles.js';

/**
 * Computes the end of the leader's lease: no other server can be elected before then. The lease
 * starts with the latest heartbeat round that a quorum answered, because those servers refuse to
 * vote for the shortest election timeout afterwards. Clocks may differ in speed, so that timeout is
 * divided by `leaseClockRatioMax`.
 *
 * A leader loses its lease once it has told a server to campaign: voters then ignore the live
 * leader, and the message may arrive at any time.
 *
 * @returns a time on this server's clock; undefined when leases are off or this server has none.
 *
 * Source: dissertation, section 6.4.1.
 */
export function leaseEndMs(state: RaftState): number | undefined {
  const leader = state.role;
  const { leaseClockRatioMax, electionTimeoutMinMs } = state.config;
  if (leader.type !== 'leader' || leaseClockRatioMax === 0 || !state.isSelfVoter) return undefined;
  if (state.commitIndex < leader.termStartIndex) return undefined;
  if (leader.transfer !== undefined || leader.hasInvitedSuccessor) return undefined;
  const heldSinceMs = quorumValue(state.configuration, (id) => {
    if (id === state.id) return state.nowMs;
    const round = leader.progress.get(id)?.answeredRound ?? 0;
    return leader.rounds.startedAtMs(round) ?? Number.NEGATIVE_INFINITY;
  });
  const endMs = heldSinceMs + electionTimeoutMinMs / leaseClockRatioMax;
  return endMs > state.nowMs ? endMs : undefined;
}

/** The latest instant at which a quorum is known to have followed this leader. */
export function quorumContactAtMs(
  state: RaftState,
  leader: LeaderRole,
  nowMs: number = state.nowMs,
): number {
  return quorumValue(state.configuration, (id) =>
    id === state.id ? nowMs : (leader.progress.get(id)?.contactAtMs ?? 0),
  );
}
