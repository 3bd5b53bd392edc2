import type { RaftStatus } from '@konsul/raft/core';
import type { Candidates } from './candidates.js';
import { GROUP_CONFIG } from './group-member.js';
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
  const reachable = voters.flatMap((voter) => (voter.isReachable ? [voter.datacenter] : []));
  const tolerance =
    raft?.role === 'leader' ? candidates.tolerance(reachable, voters.length) : undefined;
  return {
    voters: voters.sort((one, other) => (one.datacenter < other.datacenter ? -1 : 1)),
    leader: raft?.leader === undefined ? undefined : datacenterOf(raft.leader),
    term: raft?.term ?? 0,
    hasLease,
    isHomeDurable: isMajority(voters, ({ datacenter }) => candidates.knowsHome(datacenter)),
    failureTolerance: tolerance?.count,
    ...(tolerance?.hubs.length ? { hubs: tolerance.hubs } : {}),
  };
}

/** A new leader counts every peer as in contact, so the peer must also have acknowledged an entry. */
function follows(raft: RaftStatus, id: string, nowMs: number): boolean {
  const peer = raft.peers.find((one) => one.id === id);
  if (peer === undefined) return id === raft.id;
  return peer.matchIndex > 0 && nowMs - peer.contactAtMs < GROUP_CONFIG.checkQuorumTimeoutMs;
}
