import { isVoter, type ServerAddress } from '../core/membership.js';
import type { RaftStatus } from '../core/status.js';
import type { RaftNodeStatus } from './raft.js';

/** The facts that a driver knows better than its core. */
export interface DriverFacts {
  readonly isRunning: boolean;
  readonly leader: ServerAddress | undefined;
  readonly applied: { readonly index: number; readonly term: number };
  readonly fillingPeers: ReadonlySet<string>;
  readonly nowMs: number;
}

/** The status that a program gets, with ages in place of the core's instants. */
export function nodeStatusOf(status: RaftStatus, facts: DriverFacts): RaftNodeStatus {
  const { isRunning, leader, applied, fillingPeers, nowMs } = facts;
  const { leaderContactAtMs, quietUntilMs } = status;
  // A stopped node reports itself as a follower, whatever its last role was.
  const role = isRunning ? status.role : 'follower';
  const ownContactMs = role === 'leader' ? 0 : undefined;
  return {
    id: status.id,
    isRunning,
    role,
    term: status.term,
    leader,
    leaderContactMs: leaderContactAtMs === undefined ? ownContactMs : nowMs - leaderContactAtMs,
    commitIndex: status.commitIndex,
    appliedIndex: applied.index,
    appliedTerm: applied.term,
    lastIndex: status.lastIndex,
    lastTerm: status.lastTerm,
    snapshotIndex: status.snapshotIndex,
    configuration: status.configuration,
    configurationIndex: status.configurationIndex,
    isStorageStalled: status.isStorageStalled === true,
    isDiverged: status.isDiverged === true,
    lacksCommittedEntries: status.lacksCommittedEntries === true,
    isInDoubt: isRunning && status.isInDoubt === true,
    electionTimeoutMs: status.electionTimeoutMs,
    isQuiet: isRunning && status.isQuiet === true,
    awakeMs: quietUntilMs === undefined ? undefined : Math.max(0, nowMs - quietUntilMs),
    emptiedVoters: status.emptiedVoters ?? [],
    fillingVoters: [...fillingPeers].filter((id) => isVoter(status.configuration, id)),
    peers: (role === 'leader' ? status.peers : []).map((peer) => ({
      id: peer.id,
      state: peer.state,
      matchIndex: peer.matchIndex,
      lastContactMs: nowMs - peer.contactAtMs,
      lastProgressMs: nowMs - (peer.advancedAtMs ?? nowMs),
    })),
  };
}
