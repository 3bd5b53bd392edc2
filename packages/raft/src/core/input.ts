import type { RaftCoreConfig } from './core-config.js';
import type { Entry, SnapshotMetadata } from './entry.js';
import type { MembershipChange } from './membership-change.js';
import type { RaftMessage } from './message.js';

/**
 * A message has arrived. This includes snapshot offers, which arrive before the snapshot's bytes
 * are read.
 */
export interface MessageInput {
  readonly type: 'message';
  readonly message: RaftMessage;
}

/** Time has passed; a deadline may be due. */
export interface TickInput {
  readonly type: 'tick';
}

/** Users propose commands, in this order. Answered by one `proposal-outcome`. */
export interface ProposeInput {
  readonly type: 'propose';
  /** Chosen by the caller; the outcome repeats it. */
  readonly id: number;
  /** The core keeps these arrays: the caller must not change them afterwards. */
  readonly commands: readonly Uint8Array[];
  /** The kind of the entries to append; default `command`. */
  readonly kind?: 'command' | 'restore';
}

/** A user wants a linearizable read. Answered by `read-ready` or `read-failed`. */
export interface ReadIndexInput {
  readonly type: 'read-index';
  /** Chosen by the caller; must differ from the token of every open read. */
  readonly token: number;
  /** Allows a leader with a lease to answer without asking its followers. Default false. */
  readonly isLeaseEnough?: boolean;
}

/** Changes the members of the group. Answered by one `membership-outcome`. */
export interface ChangeMembershipInput {
  readonly type: 'change-membership';
  readonly id: number;
  /**
   * All changes take effect together: more than one change of voters goes through a joint
   * configuration.
   */
  readonly changes: readonly MembershipChange[];
  /** If set, the changes are refused unless this is the log index of the current configuration. */
  readonly expectedConfigurationIndex?: number;
}

/** Hands leadership over. Answered by one `transfer-outcome`. */
export interface TransferLeadershipInput {
  readonly type: 'transfer-leadership';
  readonly id: number;
  /** The voter that shall lead; default: the one whose log is furthest along. */
  readonly to?: string;
}

/**
 * Starts a pre-vote at once, without waiting for an election timeout. The other servers still
 * protect a live leader. It is meant for a server that led when it stopped, and has just restarted.
 */
export interface CampaignInput {
  readonly type: 'campaign';
}

/**
 * Lets other servers campaign first: this one ignores its election timeout until it has heard no
 * leader for `silenceMs`. It votes as usual. The setting lasts until the next such input; 0 ends it.
 */
export interface DeferCampaignInput {
  readonly type: 'defer-campaign';
  readonly silenceMs: number;
}

/**
 * The write of a `persist` effect has become durable. Writes complete in the order of their
 * `sequence`.
 */
export interface PersistedInput {
  readonly type: 'persisted';
  readonly sequence: number;
}

/** The state machine has applied everything up to `index`. */
export interface AppliedInput {
  readonly type: 'applied';
  readonly index: number;
}

/** Answers a `load` effect: at least one entry, contiguous, starting where the effect asked. */
export interface LoadedInput {
  readonly type: 'loaded';
  readonly requestId: number;
  readonly entries: readonly Entry[];
}

/**
 * A `load` could not be served because its entries were compacted meanwhile. Any other failure of
 * the store is fatal to the node and never becomes an input.
 */
export interface LoadFailedInput {
  readonly type: 'load-failed';
  readonly requestId: number;
}

/**
 * A snapshot of this server's own state machine is durable, so the entries that it covers may be
 * compacted.
 */
export interface SnapshotTakenInput {
  readonly type: 'snapshot-taken';
  readonly snapshot: SnapshotMetadata;
}

/** More bytes of an offered snapshot came from the leader, which is therefore alive. */
export interface SnapshotProgressInput {
  readonly type: 'snapshot-progress';
  readonly from: string;
  readonly snapshotId: string;
}

/** An offered snapshot is complete, verified and durable in the snapshot store. */
export interface SnapshotReceivedInput {
  readonly type: 'snapshot-received';
  readonly from: string;
  readonly snapshotId: string;
}

/** An offered snapshot could not be received. */
export interface SnapshotReceiveFailedInput {
  readonly type: 'snapshot-receive-failed';
  readonly from: string;
  readonly snapshotId: string;
}

/** The state machine has been replaced by the snapshot that `install-snapshot` named. */
export interface SnapshotInstalledInput {
  readonly type: 'snapshot-installed';
  readonly snapshotId: string;
}

/** A `send-snapshot` has ended: all bytes were sent, or sending failed. */
export interface SnapshotSentInput {
  readonly type: 'snapshot-sent';
  readonly to: string;
  readonly session: number;
  readonly isSent: boolean;
}

/** The transport lost its connection to a peer or dropped messages to it. */
export interface PeerUnreachableInput {
  readonly type: 'peer-unreachable';
  readonly peer: string;
}

/** Ends a quiet time, or puts one off. */
export interface WakeInput {
  readonly type: 'wake';
}

/** The program has learned the `term` and the `commitIndex` that another server had at one instant. */
export interface CommitInput {
  readonly type: 'commit';
  readonly term: number;
  readonly commitIndex: number;
}

/**
 * A peer has another log than the one that this server knew, so it has lost its disk. It counts for no
 * quorum until the notification `peer-accepted`, or the input `peer-trusted`. Give this input before the
 * first message of the new log, and again after a restart.
 */
export interface PeerEmptiedInput {
  readonly type: 'peer-emptied';
  readonly peer: string;
  /** Identifies the new log; `peer-accepted` repeats it. */
  readonly logId: string;
}

/** An emptied peer counts again: a read has succeeded on its new log, or it has its old one back. */
export interface PeerTrustedInput {
  readonly type: 'peer-trusted';
  readonly peer: string;
}

/** Replaces the settings from now on. */
export interface ConfigureInput {
  readonly type: 'configure';
  readonly config: RaftCoreConfig;
}

/** Everything a {@link RaftCore} reacts to. */
export type RaftInput =
  | MessageInput
  | TickInput
  | ProposeInput
  | ReadIndexInput
  | ChangeMembershipInput
  | TransferLeadershipInput
  | CampaignInput
  | DeferCampaignInput
  | PersistedInput
  | AppliedInput
  | LoadedInput
  | LoadFailedInput
  | SnapshotTakenInput
  | SnapshotProgressInput
  | SnapshotReceivedInput
  | SnapshotReceiveFailedInput
  | SnapshotInstalledInput
  | SnapshotSentInput
  | PeerUnreachableInput
  | PeerEmptiedInput
  | PeerTrustedInput
  | WakeInput
  | CommitInput
  | ConfigureInput;
