import {
  type Configuration,
  decodeConfiguration,
  type Entry,
  emptyConfiguration,
  type HardState,
  type SnapshotMetadata,
} from '@konsul/raft/core/internal';
import type { Beat } from '../messages.js';

/**
 * A datacenter's Raft log in the group that elects the primary. The group has no state machine: its
 * entries only change the voters or begin a term, so a snapshot has no data.
 */
export interface VoterLog {
  readonly hardState: HardState;
  readonly snapshot: SnapshotMetadata | undefined;
  /** All entries after the snapshot. */
  readonly entries: readonly Entry[];
}

/** The part of a datacenter's replicated state that serves as its disk in the group. */
export interface VoterState {
  /** Made by `voterId`. */
  readonly id: string;
  /** How often `log` was replaced. It keeps two leaders from overwriting each other's votes. */
  readonly saveCount: number;
  readonly log: VoterLog;
  /** The last term in which this datacenter made or kept a claim to be the primary; 0: none. */
  readonly claimTerm: number;
}

export const emptyVoterLog: VoterLog = {
  hardState: { term: 0, votedFor: undefined, commitIndex: 0 },
  snapshot: undefined,
  entries: [],
};

/** Makes an id in the group. It names the datacenter, so that messages need no addresses. */
export function voterId(datacenter: string, random: string): string {
  return `${datacenter}/${random}`;
}

export function datacenterOf(id: string): string {
  return id.slice(0, id.lastIndexOf('/'));
}

/** The latest configuration in a datacenter's saved log. */
export function configurationOf(voter: VoterState | undefined): Configuration {
  const entry = voter?.log.entries.filter(({ kind }) => kind === 'configuration').at(-1);
  const latest = entry && decodeConfiguration(entry.data);
  return latest ?? voter?.log.snapshot?.configuration ?? emptyConfiguration;
}

export function voterNames(voter: VoterState | undefined): readonly string[] {
  return configurationOf(voter).voters.map(({ id }) => datacenterOf(id));
}

export function isMajority<One>(all: readonly One[], isCounted: (one: One) => boolean): boolean {
  return 2 * all.filter(isCounted).length > all.length;
}

/**
 * Whether an answer to an elected primary counts towards its majority. It must come from a voter
 * that still has its data, which the id proves. An answer from a later term does not count, since
 * a later leader may have changed the voters.
 */
export function isVoterAnswer(own: VoterState | undefined, from: string, beat: Beat): boolean {
  if (own === undefined || beat.voter === undefined) return false;
  const { id, term } = beat.voter;
  const isVoter = configurationOf(own).voters.some((voter) => voter.id === id);
  return isVoter && datacenterOf(id) === from && term <= own.claimTerm;
}

/** Whether this datacenter and those that have answered it are a majority in the claim's term. */
export function isElectedBy(
  own: VoterState | undefined,
  hasAnswered: (datacenter: string) => boolean,
): boolean {
  if (own === undefined || own.log.hardState.term !== own.claimTerm) return false;
  const { voters } = configurationOf(own);
  return isMajority(voters, ({ id }) => id === own.id || hasAnswered(datacenterOf(id)));
}
