import type { RaftStatus } from '@konsul/raft/core';
import type { Candidates } from './candidates.js';
import { GROUP_CONFIG } from './group-member.js';
import { pairsIn, type VoterPair } from './voter-links.js';
import { datacenterOf, isMajority } from './voter-state.js';

/** A datacenter that votes in the elections of the primary. */
export interface VoterStatus {
  readonly id: string;
  readonly datacenter: string;
  /** False also if the datacenter has sent no heartbeat since this leader began. */
  readonly isWitness: boolean;
  /** Whether the voter follows this leader; undefined unless this datacenter leads the group. */
  readonly isReachable: boolean | undefined;
  /** Whether its heartbeats arrive here, under this id. True for this datacenter itself. */
  readonly isHeard?: boolean;
}

/** The group that elects the primary, as one datacenter sees it. */
export interface ElectionStatus {
  /** Empty if this datacenter is no member of the group. */
  readonly voters: readonly VoterStatus[];
  /** The datacenter that leads the group; undefined if none is known. */
  readonly leader: string | undefined;
  readonly term: number;
  /** Whether this datacenter is the primary, and no other can be elected at this moment. */
  readonly hasLease: boolean;
  /**
   * How many more datacenters may be lost before global writes stop; undefined unless this
   * datacenter leads the group.
   */
  readonly failureTolerance: number | undefined;
  /** Whether a majority of the voters has heard of the present home, so that no election loses it. */
  readonly isHomeDurable?: boolean | undefined;
  /** The hubs that lower `failureTolerance`, because voters reach each other only through them. */
  readonly hubs?: readonly string[];
  /** The pairs of reachable voters that do not reach each other. Only the leader knows them. */
  readonly missingLinks?: readonly VoterPair[];
  /** The reachable voters that do not count, because they lack the present members or voters. */
  readonly outdated?: readonly string[];
}

interface StatusFacts {
  readonly raft: RaftStatus | undefined;
  readonly hasLease: boolean;
  readonly candidates: Candidates;
  readonly nowMs: number;
}

export function electionStatusOf({
  raft,
  hasLease,
  candidates,
  nowMs,
}: StatusFacts): ElectionStatus {
  const voters = (raft?.configuration.voters ?? []).map(({ id }): VoterStatus => {
    const datacenter = datacenterOf(id);
    const isReachable = raft?.role === 'leader' ? follows(raft, id, nowMs) : undefined;
    const isWitness = candidates.isWitness(datacenter);
    return { id, datacenter, isWitness, isReachable, isHeard: candidates.isHeard(id, nowMs) };
  });
  voters.sort((one, other) => (one.datacenter < other.datacenter ? -1 : 1));
  return {
    voters,
    leader: raft?.leader === undefined ? undefined : datacenterOf(raft.leader),
    term: raft?.term ?? 0,
    hasLease,
    isHomeDurable: isMajority(voters, ({ datacenter }) => candidates.knowsHome(datacenter)),
    failureTolerance: undefined,
    ...(raft?.role === 'leader' && toleranceOf(voters, { raft, candidates, nowMs })),
  };
}

type ToleranceStatus = Pick<
  ElectionStatus,
  'failureTolerance' | 'hubs' | 'missingLinks' | 'outdated'
>;

interface LeaderFacts extends Pick<StatusFacts, 'candidates' | 'nowMs'> {
  readonly raft: RaftStatus;
}

function toleranceOf(
  voters: readonly VoterStatus[],
  { raft, candidates, nowMs }: LeaderFacts,
): ToleranceStatus {
  // A voter sends no votes to a datacenter that it does not know as a member. With a shorter log it
  // gets none, and may not know that it is a voter.
  const isOutdated = ({ id, datacenter }: VoterStatus): boolean =>
    candidates.hasOtherMembers(datacenter) ||
    raft.peers.some((peer) => peer.id === id && peer.matchIndex < raft.lastIndex);
  const reachable = voters.filter(({ isReachable }) => isReachable);
  const outdated = reachable.filter(isOutdated).map(({ datacenter }) => datacenter);
  const counted = reachable
    .filter(({ datacenter }) => !outdated.includes(datacenter))
    .map(({ id }) => candidates.linked(id, nowMs));
  const { count, hubs } = candidates.tolerance(counted, voters.length);
  const missingLinks = pairsIn('missing', counted);
  return {
    failureTolerance: count,
    ...(hubs.length > 0 && { hubs }),
    ...(missingLinks.length > 0 && { missingLinks }),
    ...(outdated.length > 0 && { outdated }),
  };
}

/** A new leader counts every peer as in contact, so the peer must also have acknowledged an entry. */
function follows(raft: RaftStatus, id: string, nowMs: number): boolean {
  const peer = raft.peers.find((one) => one.id === id);
  if (peer === undefined) return id === raft.id;
  return peer.matchIndex > 0 && nowMs - peer.contactAtMs < GROUP_CONFIG.checkQuorumTimeoutMs;
}
