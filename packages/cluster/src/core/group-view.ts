import type { GroupedServer, LogPosition, Member, ServerMember } from './member.js';
import type { Loss, Place } from './placement/place.js';

/** The first entry of a log names the first voters. Every later one comes from a leader. */
export const FIRST_LED_INDEX = 2;

/** A leader's knowledge of one follower. */
export interface Progress {
  readonly matchIndex: number;
  /** The leader knows where the two logs agree, and sends no snapshot. */
  readonly isReplicating: boolean;
  readonly lastContactMs: number;
  /** The time since the follower last stored new entries, or lacked none. */
  readonly lastProgressMs: number;
}

/** The state of a server's Raft node. */
export interface LogView {
  readonly term: number;
  readonly leaderId: string | undefined;
  /**
   * The server is Raft's leader, but has heard no quorum for so long that it may have a successor. All
   * other fields show it as one that has stepped down. Unlike that one, it may lead again in this term.
   */
  readonly isInDoubt?: boolean;
  /** Raft's longest election timeout in force. It grows on slow machines. */
  readonly electionTimeoutMs?: number | undefined;
  readonly last: LogPosition;
  readonly commitIndex: number;
  readonly appliedTerm: number;
  readonly configurationIndex: number;
  readonly voters: readonly string[];
  /** During a change of the voters, those from before it. */
  readonly outgoingVoters: readonly string[];
  readonly learners: readonly string[];
  /** Heartbeats are rare, and the leader exchanges no reports. Ages leave that time out. */
  readonly isQuiet: boolean;
  /** Empty unless the server leads. */
  readonly progress: ReadonlyMap<string, Progress>;
}

/** A leader's judgement of its voters. */
export interface Health {
  readonly voters: readonly string[];
  /** The voters that have made no recent progress, or are closing. */
  readonly missing: readonly string[];
  /** The voters that have stored nothing for seconds, although they lack entries. */
  readonly stalled: readonly string[];
  /** The servers, also spares, that have not answered for seconds. */
  readonly silent: readonly string[];
  /** The configuration is committed, and no change of it is under way. */
  readonly isSettled: boolean;
  /** Too few voters store entries, so no command is committed. */
  readonly isStalled: boolean;
}

/** A server's disk that is small or full enough to set bounds. */
export interface ShortDisk {
  /** The server's. */
  readonly id: string;
  readonly path: string;
  readonly freeBytes: number;
  readonly logBytesMax: number;
  /** The largest store that fits. Undefined, as is the next field, if the server has long been silent. */
  readonly bytesMax?: number | undefined;
  /** The new data that its log may take before it is compacted. */
  readonly writableBytes?: number | undefined;
  /** `writableBytes` at the last measurement, before the log's growth since then. */
  readonly measuredBytes?: number | undefined;
  /** It has room for no new data, and compacting has made none. */
  readonly isFull: boolean;
}

/** The ids of two servers. */
export type Link = readonly [string, string];

/** A leader's attempt to hand over to a server with a better reach or place. */
export interface LeaderMove {
  /** The term that it was to end. */
  readonly term: number;
  readonly attempt: number;
  readonly reason: 'reach' | 'place';
  readonly ageMs: number;
}

/** The facts that servers tell each other directly, since gossip is late and knows no progress. */
export interface Report {
  readonly id: string;
  readonly run: string;
  /** By the wall clock. */
  readonly startedAtMs: number;
  readonly last: LogPosition;
  readonly hasLeader: boolean;
  readonly leaderId?: string | undefined;
  readonly isClosing: boolean;
  /** The server has its own value of `recover`, and has not yet decided on it. */
  readonly wantsRecovery: boolean;
  readonly fault?: 'disk-hangs' | 'diverged' | undefined;
  /** The last entry that its replica holds. */
  readonly appliedIndex: number;
  /** Its replica is known to differ from the one that counts. */
  readonly differs: boolean;
  /** The reason why its replica, whose outcomes differ, cannot be repaired; otherwise null. */
  readonly unrepaired: string | null;
  /** Only from a leader that refuses the outcomes of its replay: the value of `recover` that accepts them. */
  readonly refusedReplay?: { readonly value: string; readonly isOnDisk: boolean } | undefined;
  /** The value of `recover` for a command that it cannot apply. */
  readonly failedAt?: string | undefined;
  readonly skipped: readonly string[];
  readonly disk?: ShortDisk | undefined;
  /** Those of all voters; only from a leader. */
  readonly shortDisks?: readonly ShortDisk[] | undefined;
  /** Gossip's tags have no room for it. */
  readonly place?: Place | undefined;
  /** The voters from which it has had a report in the last seconds. */
  readonly heardVoters: readonly string[];
  /** The move of the last minute. Every server passes it on, so that any later leader knows it. */
  readonly lastMove?: LeaderMove | undefined;
  /** Only from a leader, as are the next fields. */
  readonly health?: Health | undefined;
  /** The links that have long been broken. Their ends go on trying them, also without a vote. */
  readonly cutLinks?: readonly Link[] | undefined;
  readonly survives?: Loss | undefined;
  readonly placementWarnings?: readonly string[] | undefined;
}

/** The last that was heard from one server. */
export interface Contact {
  readonly report: Report;
  readonly ageMs: number;
  /** The time since it first said that it closes; 0 if it has not. */
  readonly closingMs: number;
}

/** All that a server of a group knows at one instant. The rules read nothing else. */
export interface GroupView {
  readonly own: GroupedServer;
  /** Members of every status, this one included, but without copies. */
  readonly members: readonly Member[];
  /** The servers with which this one shares a log, by their ids. Copies are among them. */
  readonly servers: ReadonlyMap<string, ServerMember>;
  /** By the server's id, this one's included. */
  readonly contacts: ReadonlyMap<string, Contact>;
  readonly log: LogView;
  /** The time since this server last knew a leader, or has started. */
  readonly leaderlessMs: number;
  /** The time for which it has known its present leader. */
  readonly ledMs: number;
  /** The time for which all reads at this server have failed; 0 if none is tried. */
  readonly readsFailingMs: number;
  /** On a leader: the servers that have answered for long enough to be chosen for their places. */
  readonly steady: ReadonlySet<string>;
}

/** A server that is asked answers at least this often. */
const REPORT_AGE_MS_MAX = 3_000;

/** The report of a server, if it is recent. */
export function reportOf({ contacts }: GroupView, id: string): Report | undefined {
  const contact = contacts.get(id);
  return contact !== undefined && contact.ageMs <= REPORT_AGE_MS_MAX ? contact.report : undefined;
}

/** A process keeps its place, so a report of any age tells it. */
export function placeOf({ contacts }: GroupView, id: string): Place {
  return contacts.get(id)?.report.place ?? {};
}

export function isClosing({ servers, contacts }: GroupView, id: string): boolean {
  return servers.get(id)?.status === 'left' || contacts.get(id)?.report.isClosing === true;
}

export function isSettled({ outgoingVoters, configurationIndex, commitIndex }: LogView): boolean {
  return outgoingVoters.length === 0 && configurationIndex <= commitIndex;
}

/** During a change of the voters, both the old and the new ones. */
export function allVoters({ voters, outgoingVoters }: LogView): readonly string[] {
  return [...new Set([...voters, ...outgoingVoters])];
}

export function isMajority(voters: readonly string[], counts: (id: string) => boolean): boolean {
  return voters.filter(counts).length * 2 > voters.length;
}

/** During a change of the voters, Raft needs a majority of the old ones, too. */
export function isQuorum(log: LogView, counts: (id: string) => boolean): boolean {
  const { voters, outgoingVoters } = log;
  return (
    isMajority(voters, counts) &&
    (outgoingVoters.length === 0 || isMajority(outgoingVoters, counts))
  );
}

/** The address of a server, or its id if gossip does not show it. */
export function nameOf({ servers }: Pick<GroupView, 'servers'>, id: string): string {
  return servers.get(id)?.name ?? id;
}
