import type { Claim } from './claim.js';
import type { VoterLog } from './election/voter-state.js';
import type { RunHistory } from './history.js';
import type { Home } from './home.js';
import type { Item, ItemKind } from './item.js';
import type { Ask, Beat, Proof, Pull, Stranger } from './messages.js';
import type { FederationRecord } from './record.js';
import type { CatchUp, Patience } from './role-state.js';
import type { Version } from './version.js';

/** The condition of a write: the item must have exactly this version, or must not exist. */
export type Expectation = Version | 'absent';

export type WriteOperation =
  | {
      readonly type: 'set';
      readonly key: string;
      readonly kind: ItemKind;
      readonly value: Uint8Array;
      readonly expected?: Expectation | undefined;
    }
  | { readonly type: 'delete'; readonly key: string; readonly expected?: Version | undefined }
  | { readonly type: 'delete-prefix'; readonly prefix: string }
  /** Only checks a condition. If it is not met, none of the other operations is applied. */
  | { readonly type: 'check'; readonly key: string; readonly expected: Expectation };

/** A write as the primary receives it. */
export interface GlobalWrite {
  readonly type: 'write';
  /** The writer's view of which datacenter is the primary. A forwarded write always has one. */
  readonly claim: Claim | undefined;
  /**
   * A random id, so that a repeated write is applied only once. A forwarded write always has one.
   */
  readonly id: string | undefined;
  readonly operations: readonly WriteOperation[];
}

/**
 * The changes to make in this datacenter as the result of a source's answer. They were computed for
 * the state with this `revision`, and must not be applied to any other.
 */
export interface TakeOver {
  readonly revision: number;
  readonly claim: Claim;
  readonly line: RunHistory;
  readonly members: readonly string[];
  readonly gone: readonly string[];
  /** The items that differ, with the source's newest values. */
  readonly items: readonly Item[];
  /** Keys that exist here but not at the source. */
  readonly absent: readonly string[];
  /**
   * Whether these changes come from a comparison of digests. The source may then have deleted items
   * without sending tombstones.
   */
  readonly isCompared: boolean;
  /** The position from which to continue, or undefined if this was the last part. */
  readonly rest: CatchUp | undefined;
}

/** The actions that concern elections of the primary. */
export type ElectionAction =
  /** Creates the group, with the primary as its only voter. */
  | { readonly type: 'start-elections' }
  /** Ends the group, after the primary has become its only voter. */
  | { readonly type: 'stop-elections' }
  /** Gives this datacenter an id and an empty log, so that the group's leader can add it. */
  | { readonly type: 'join-group' }
  /** Drops the log of a datacenter that the group has removed. */
  | { readonly type: 'leave-group'; readonly id: string }
  /** Replaces this datacenter's log in the group, unless it was saved since `saveCount`. */
  | {
      readonly type: 'save-voter';
      readonly id: string;
      readonly saveCount: number;
      readonly log: VoterLog;
    }
  /**
   * Makes the group's leader the primary. `rival` is a higher claim that nobody elected, which the
   * new claim must exceed. `isPlanned` says that the former primary has handed over.
   */
  | {
      readonly type: 'lead';
      readonly term: number;
      readonly rival: FederationRecord | undefined;
      readonly isPlanned: boolean;
    }
  /** Forgets the answer of a voter that fails to send its data to the elected primary. */
  | { readonly type: 'skip'; readonly datacenter: string }
  /** Ends the group at an operator's request, and begins a promotion of this datacenter. */
  | { readonly type: 'promote-without-majority'; readonly epoch: number };

/** The actions that change the role of a datacenter. Each is one log entry. */
export type RoleAction =
  | ElectionAction
  /**
   * Creates a new federation with this datacenter as its only member. The secret has 128 random
   * bits.
   */
  | { readonly type: 'found'; readonly secret: string }
  /** Adds a datacenter to the federation. Only the primary does this. */
  | { readonly type: 'admit'; readonly datacenter: string }
  /** This datacenter becomes a member of a federation. */
  | { readonly type: 'join'; readonly record: FederationRecord }
  /** Removes a datacenter from the federation. `secret` is the other members' new secret. */
  | {
      readonly type: 'remove';
      readonly datacenter: string;
      readonly epoch: number;
      readonly secret: string;
    }
  | { readonly type: 'hear'; readonly from: string; readonly message: Beat | Ask | Stranger | Pull }
  | { readonly type: 'promote'; readonly epoch: number; readonly without: Patience }
  | { readonly type: 'freeze'; readonly to: string; readonly token: string; readonly epoch: number }
  | { readonly type: 'thaw'; readonly token: string }
  | { readonly type: 'hand-over'; readonly from: string; readonly proof: Proof }
  | GlobalWrite
  /** Applies an answer of the primary to a secondary. */
  | ({ readonly type: 'apply' } & TakeOver)
  /**
   * Merges data pulled from another datacenter into this one, before this one starts to accept
   * writes as primary.
   */
  | ({ readonly type: 'merge'; readonly from: string } & TakeOver)
  /**
   * Begins a new run (a period as primary). A Raft leader proposes this if it has not followed
   * another leader since its process started, because it may then have started from an old copy of
   * its data directory.
   */
  | { readonly type: 'cold-start' }
  /**
   * Keeps the datacenter's role after a backup has replaced its state. Carries the federation
   * record and the revision from before the restore.
   */
  | {
      readonly type: 'restore';
      readonly record: FederationRecord | undefined;
      readonly revision: number;
    }
  /** Removes tombstones that are old enough. */
  | { readonly type: 'reap'; readonly keys: readonly string[] }
  /**
   * Gives a new version to items whose run is not in this datacenter's history, or sets them aside;
   * see `RoleContext.namedMax`.
   */
  | {
      readonly type: 'settle';
      readonly revision: number;
      readonly keys: readonly string[];
      /** True if `keys` are the last items that need settling. */
      readonly isLast: boolean;
    };

/**
 * An action together with a random id and the list of known datacenters. The reducer must be
 * deterministic, so it cannot produce these two values itself.
 */
export interface RoleCommand {
  readonly action: RoleAction;
  /** 64 random bits as 16 hexadecimal digits. */
  readonly random: string;
  /**
   * All datacenters that the proposer has ever seen in the wide-area gossip pool, including failed
   * ones.
   */
  readonly pool: readonly string[];
  /** A home to record, unless a higher one is known. */
  readonly home?: Home | undefined;
}

/**
 * Why an action changed nothing.
 *
 * - `not-federated`, `already-federated`: this datacenter belongs to no federation, or to one
 *   already.
 * - `not-primary`: this datacenter is not the primary.
 * - `closed`: the primary accepts no global writes until it has asked the other datacenters.
 * - `frozen`: a planned change of the primary blocks global writes for some seconds.
 * - `other-claim`: the requester follows another primary or epoch. Certainly not applied.
 * - `repeated`: a write with this id was applied before.
 * - `conflict`: a condition of the write is not met.
 * - `unfit`: a key is not well-formed text, or an item has more than 16 MiB: other datacenters
 *   could not copy it.
 * - `outdated`: the action was computed from a state that has changed since.
 * - `list-full`: the action would set aside more items than the host keeps. Only hosts refuse for
 *   this reason, not the reducer.
 * - `never-level`: this datacenter never had all data of its federation.
 * - `unknown-datacenter`: the datacenter is not a member, or is this one itself.
 * - `elected`: the primary is elected, so an operator cannot name it in this way.
 * - `no-majority`: the primary has no lease from a majority of the voters, or would lose it.
 * - `majority-behind`: a majority of the voters has lacked a write for too long.
 * - `not-voter`: the datacenter has no vote or is a witness, so it cannot become the primary.
 */
export type RoleRefusal =
  | 'not-federated'
  | 'already-federated'
  | 'not-primary'
  | 'closed'
  | 'frozen'
  | 'other-claim'
  | 'repeated'
  | 'conflict'
  | 'unfit'
  | 'outdated'
  | 'list-full'
  | 'never-level'
  | 'unknown-datacenter'
  | 'elected'
  | 'no-majority'
  | 'majority-behind'
  | 'not-voter';
