import type { Entry, SnapshotMetadata } from './entry.js';

/** The fields that every message between servers carries. */
interface Envelope {
  /** The sender's identifier. */
  readonly from: string;
  /** The receiver's identifier. A server with another identifier drops the message. */
  readonly to: string;
  /**
   * The sender's term. A pre-vote request, and an answer that grants it, carry the term of the
   * proposed election instead.
   */
  readonly term: number;
}

/**
 * Asks for a vote. A pre-vote asks only whether the receiver would give its vote.
 *
 * Source: dissertation, sections 3.4, 3.6.1 and 9.6.
 */
export interface VoteRequest extends Envelope {
  readonly type: 'vote-request';
  readonly isPreVote: boolean;
  /**
   * True in a leadership transfer: the leader asked the sender to campaign, so the receiver may
   * vote although the leader is alive.
   */
  readonly isTransfer: boolean;
  /** The index and term of the candidate's last entry. */
  readonly lastIndex: number;
  readonly lastTerm: number;
}

/** Answers a {@link VoteRequest}. */
export interface VoteResponse extends Envelope {
  readonly type: 'vote-response';
  readonly isPreVote: boolean;
  readonly isGranted: boolean;
}

/**
 * Replicates entries that follow (`previousIndex`, `previousTerm`).
 *
 * Source: dissertation, section 3.5; session and round are extensions.
 */
export interface AppendRequest extends Envelope {
  readonly type: 'append-request';
  /**
   * Identifies the receiver's current membership in the leader's configuration: it changes when the
   * receiver is removed and added again. The response repeats it.
   */
  readonly session: number;
  /**
   * The number of the leader's current contact round (round of heartbeats); the response repeats
   * it.
   */
  readonly round: number;
  readonly previousIndex: number;
  readonly previousTerm: number;
  readonly commitIndex: number;
  /** Contiguous, starting at `previousIndex + 1`; may be empty. */
  readonly entries: readonly Entry[];
}

/**
 * Answers one or several {@link AppendRequest}s. Entries are acknowledged only once they are
 * durable.
 */
export interface AppendResponse extends Envelope {
  readonly type: 'append-response';
  readonly session: number;
  /** The highest round among the requests answered. */
  readonly round: number;
  readonly isAccepted: boolean;
  /**
   * If the append was accepted: the index up to which the follower's log is durable and matches the
   * leader's. If it was refused: the `previousIndex` that did not match.
   */
  readonly index: number;
  /**
   * In a refusal: the highest index at which the two logs may still match. 0 if the append was
   * accepted.
   */
  readonly hintIndex: number;
  /**
   * In a refusal: the term of the follower's entry at `hintIndex`. 0 if the append was accepted.
   */
  readonly hintTerm: number;
}

/**
 * Says that the leader is alive. The answer confirms the leader's authority at the time the round
 * began.
 */
export interface Heartbeat extends Envelope {
  readonly type: 'heartbeat';
  readonly session: number;
  readonly round: number;
  /** The leader's commit index, capped at the last entry that the receiver is known to hold. */
  readonly commitIndex: number;
  /** From a quiet leader: the time until its next heartbeat. */
  readonly pauseMs?: number;
}

/** Answers a {@link Heartbeat}. */
export interface HeartbeatResponse extends Envelope {
  readonly type: 'heartbeat-response';
  readonly session: number;
  readonly round: number;
  /** The sender agrees to be quiet. */
  readonly isIdle?: boolean;
}

/**
 * Offers a snapshot. The offer opens a connection of its own, and the bytes follow on it if the
 * receiving core asks for them by a `receive-snapshot` effect.
 *
 * Source: dissertation, section 5.1; one offer with a byte stream instead of chunk calls.
 */
export interface SnapshotOffer extends Envelope {
  readonly type: 'snapshot-offer';
  readonly session: number;
  readonly round: number;
  readonly snapshot: SnapshotMetadata;
}

/** Tells the leader how an offer ended. Travels with the ordinary messages. */
export interface SnapshotResponse extends Envelope {
  readonly type: 'snapshot-response';
  readonly session: number;
  /**
   * True when the snapshot is installed, or not needed because the receiver's log is beyond it;
   * false when it failed.
   */
  readonly isInstalled: boolean;
  /**
   * If installed: the index up to which the receiver's log is durable and matches the leader's.
   * Otherwise 0.
   */
  readonly index: number;
}

/** Tells a follower to campaign at once, without a pre-vote. Source: dissertation, section 3.10. */
export interface TimeoutNow extends Envelope {
  readonly type: 'timeout-now';
}

/** A follower asks for an index at which it may answer a linearizable read. */
export interface ReadIndexRequest extends Envelope {
  readonly type: 'read-index-request';
  /**
   * An id that the asking server chooses (it is not the `token` of a user's read); the response
   * repeats it. After each start a server counts from a new random number, so that a late response
   * from before a restart matches no read.
   */
  readonly readId: number;
  /** The sender asks the voters of this committed configuration, too, and can count their quorum. */
  readonly configurationIndex?: number;
}

/** Answers a {@link ReadIndexRequest} once a quorum has confirmed the leader. */
export interface ReadIndexResponse extends Envelope {
  readonly type: 'read-index-response';
  readonly readId: number;
  /** False when the server that was asked is not the leader, or could not confirm that it is. */
  readonly isConfirmed: boolean;
  readonly index: number;
  /** The leader has asked nobody, so `index` counts only once the receiver has its quorum. */
  readonly needsQuorum?: boolean;
}

/** Everything that servers say to each other. */
export type RaftMessage =
  | VoteRequest
  | VoteResponse
  | AppendRequest
  | AppendResponse
  | Heartbeat
  | HeartbeatResponse
  | SnapshotOffer
  | SnapshotResponse
  | TimeoutNow
  | ReadIndexRequest
  | ReadIndexResponse;
