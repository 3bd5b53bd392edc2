import type { RaftMessage } from '@konsul/raft/core';
import type { Claim } from './claim.js';
import type { RelayedRoute } from './election/failure-tolerance.js';
import type { LinkReport } from './election/voter-links.js';
import type { Run, RunHistory } from './history.js';
import type { Item } from './item.js';
import type { FederationRecord } from './record.js';
import type { Position, RunId, Version } from './version.js';

/**
 * A heartbeat. It is sent to the datacenters that need it every `beatIntervalMs`, and as an answer to a
 * datacenter whose `Claim` about the primary is outdated.
 */
export interface Beat {
  readonly type: 'beat';
  readonly record: FederationRecord;
  /** The newest run that the sender knows. */
  readonly last: Run | undefined;
  /** The newest versions that the sender has ever held, even if it lacks some earlier writes. */
  readonly seen: readonly Version[];
  /** The id of the `Ask` that this heartbeat answers; undefined for an ordinary heartbeat. */
  readonly question: string | undefined;
  /** The sender's id and term in the group that elects the primary; absent: it has none. */
  readonly voter?: { readonly id: string; readonly term: number } | undefined;
  /** The part that the sender offers to play in elections; absent: it does not vote. */
  readonly offer?: ElectionOffer | undefined;
  /** The ids of the group's members. Only its leader sends them. */
  readonly groupMembers?: readonly string[] | undefined;
  /** How far the sender and the other voters have come, as far as the sender has heard. */
  readonly progress?: readonly VoterProgress[] | undefined;
  /** The sender's routes to the voters with which it has no direct link. */
  readonly relayed?: readonly RelayedRoute[] | undefined;
  /** The sender's links with the voters. Absent without elections. */
  readonly links?: LinkReport | undefined;
  /**
   * Only from the primary: one bit for each member, lowest first, set unless that member has
   * acknowledged a recent heartbeat. Absent: the sender vouches for nobody.
   */
  readonly unvouched?: Uint8Array | undefined;
}

/** Two counters of a voter's committed state. They never fall while the voter keeps its id. */
export interface VoterProgress {
  readonly id: string;
  /** Rises with each copy of global data. */
  readonly revision: number;
  /** Rises with each vote and each entry of the group's log. */
  readonly saveCount: number;
}

/** A `witness` votes and holds the data, as a `voter` does, but never becomes the primary. */
export type ElectionOffer = 'voter' | 'witness';

/** Carries Raft messages of the group that elects the primary, in a call or in its answer. */
export interface GroupMessages {
  readonly type: 'group';
  /** The id of the group. */
  readonly group: string;
  readonly messages: readonly RaftMessage[];
}

/**
 * A request from a datacenter that is about to become the primary. It asks which versions the
 * receiver has.
 */
export interface Ask {
  readonly type: 'ask';
  readonly record: FederationRecord;
  readonly question: string;
}

/**
 * The answer of a datacenter that belongs to another federation or to none. As the answer to
 * `join`, it means that there is no federation to join.
 */
export interface Stranger {
  readonly type: 'stranger';
  readonly question: string;
}

/** The request to join the receiver's federation. */
export interface Join {
  readonly type: 'join';
  /** Whether the sender only wants to see what joining would change. */
  readonly isPreview?: boolean;
}

export interface Joined {
  readonly type: 'joined';
  /** The federation's record. In the answer to a preview it contains no secrets. */
  readonly record: FederationRecord;
}

/** The data that a pull requests. */
export type PullQuery =
  /**
   * Requests all changes after the position. If the source cannot list them, it answers with the
   * buckets that differ from these digests.
   */
  | { readonly type: 'changes'; readonly nodes: Uint8Array | undefined }
  /**
   * Requests a comparison with these digests of the requester's tree nodes, 8 bytes each, to find
   * the buckets that differ.
   */
  | { readonly type: 'digests'; readonly nodes: Uint8Array }
  /** Requests the items of these buckets. With `after`, the first bucket starts after that key. */
  | {
      readonly type: 'buckets';
      readonly buckets: readonly number[];
      readonly after: string | undefined;
      /**
       * Digests of the requester's items in these buckets, 8 bytes each. Items with the same digest
       * are not sent.
       */
      readonly known: Uint8Array;
      /** Whether these are the last buckets that must be compared. */
      readonly isLast: boolean;
    };

/** A pull: the request for the data that the requester lacks. */
export interface Pull {
  readonly type: 'pull';
  readonly federation: string;
  readonly claim: Claim;
  /** A random number, which the answer repeats. */
  readonly number: number;
  /**
   * Whether the requester is about to become the primary, and merges the data of all others. Any
   * datacenter answers such a request, not only the primary.
   */
  readonly isRecovery: boolean;
  readonly position: Position | undefined;
  /**
   * While a transfer of several answers is unfinished: the source's newest run (period as primary)
   * when it sent the first answer.
   */
  readonly by: RunId | undefined;
  readonly last: Run | undefined;
  /**
   * The newest versions that the requester has ever held. If `isRecovery` is set, it holds the
   * versions that the source has reported instead.
   */
  readonly seen: readonly Version[];
  /** In a merge: the revision of the source's state when it sent the first part. */
  readonly revision: number | undefined;
  readonly wish: PullQuery;
  /** How long the source may wait for changes before it answers. */
  readonly waitMs: number;
  /**
   * Whether the sender belongs to no federation, and only wants to see what joining would change.
   */
  readonly isPreview?: boolean;
  /** The requester's id in the group that elects the primary; absent: it has none. */
  readonly voterId?: string | undefined;
}

/**
 * The digests of the buckets under one node of the digest tree, 8 bytes each. If the requester has
 * no items under that node, `buckets` is a 32-byte bitmap instead: one bit per bucket, lowest
 * first, 1 if the source has items in the bucket.
 */
export interface NodeDigests {
  readonly node: number;
  readonly buckets: Uint8Array;
}

/** The content of an answer to a pull. */
export type AnswerContent =
  | { readonly type: 'changes' }
  /** The digests of all buckets in the nodes that differ. */
  | { readonly type: 'digests'; readonly nodes: readonly NodeDigests[] }
  /**
   * The answer carries the items in these buckets that the requester lacks. With `isDone`, it also
   * carries the changes since the requested position. If the answer covers only part of the first
   * bucket, that part starts after the key `after`; if it covers only part of the last bucket, that
   * part ends at the key `until`.
   */
  | {
      readonly type: 'buckets';
      readonly buckets: readonly number[];
      readonly after: string | undefined;
      readonly until: string | undefined;
      /**
       * One bit for each digest in the request, lowest first: 1 if the source has the same item.
       */
      readonly kept: Uint8Array;
    }
  /**
   * The source cannot list the changes since the requested position, so all data must be compared.
   */
  | { readonly type: 'compare' };

/** The answer to a pull. */
export interface Answer {
  readonly type: 'answer';
  readonly number: number;
  readonly revision: number;
  readonly claim: Claim;
  readonly members: readonly string[];
  readonly gone: readonly string[];
  readonly line: RunHistory;
  /** The position from which the next pull must continue. */
  readonly upTo: Position;
  /** Whether the requester has all data after this answer. */
  readonly isDone: boolean;
  readonly content: AnswerContent;
  readonly items: readonly Item[];
  /** With `isDone`: the digest of all items at the source at this moment, without deleted ones. */
  readonly digest: Uint8Array | undefined;
}

/**
 * Sent before a planned change of the primary. It asks the future primary up to which version it
 * has all writes.
 */
export interface Prove {
  readonly type: 'prove';
  readonly federation: string;
  readonly claim: Claim;
  readonly token: string;
}

export interface Proof {
  readonly type: 'proof';
  readonly claim: Claim;
  readonly token: string;
  readonly level: Version;
}

/** The messages that begin a call between datacenters. */
export type RequestMessage = Beat | Ask | Join | Pull | Prove | GroupMessages;

/**
 * The answers to calls between datacenters. A datacenter with a different `Claim` about the primary
 * answers with a heartbeat.
 */
export type ResponseMessage = Beat | Stranger | Joined | Answer | Proof | GroupMessages;

export type Message = RequestMessage | ResponseMessage;
