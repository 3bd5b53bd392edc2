import type { Entry, HardState, SnapshotMetadata } from '../core/entry.js';
import type { RecoveredState } from '../core/recovered-state.js';

/** A position in the log: an index and the term of the entry there. */
export interface LogPosition {
  readonly index: number;
  readonly term: number;
}

/** Describes the torn end of a log, which was cut off when the log was opened after a crash. */
export interface RepairReport {
  /** Bytes of the batch that was being written. It had never been reported as durable. */
  readonly cutBytes: number;
  /** The path of a copy of these bytes, for a person to examine. */
  readonly keptAt: string;
}

/** The `logId` of each server that this one trusts, by the server's id. The node uses the empty key itself. */
export type KnownLogs = Readonly<Record<string, string>>;

/** The recovered state of the log, which a node needs before it can take part in its group. */
export interface LogState
  extends Pick<
    RecoveredState,
    'hardState' | 'baseIndex' | 'baseTerm' | 'lastIndex' | 'terms' | 'configurationEntries'
  > {
  /** Present when the end of the log was torn and has been cut. */
  readonly repair?: RepairReport;
  /**
   * Identifies this log: chosen at random when the log was empty, and durable from then on.
   * Snapshots record it, so that those of an earlier log are recognised. Stores without such an
   * identifier leave it out. Peers recognise by it that this server has lost its disk.
   */
  readonly logId?: string;
  /** The argument of the last `saveKnownLogs`. */
  readonly knownLogs?: KnownLogs;
}

/** One unit of writing: either all of it survives a crash, or nothing. */
export interface LogBatch {
  /** Replaces the term, vote and commit index. */
  readonly hardState?: HardState | undefined;
  /** Consecutive entries; they replace everything from the first one's index on. */
  readonly entries: readonly Entry[];
  /** Empties the log, which then begins after this position; done before `entries` are added. */
  readonly reset?: LogPosition | undefined;
  /** False when losing the batch in a crash would be harmless (only the commit index moved). */
  readonly mustSync: boolean;
}

/** A range of a log, including both ends. */
export interface LogRange {
  readonly fromIndex: number;
  readonly toIndex: number;
  /** Stop before the payloads exceed this many bytes; the first entry is always returned. */
  readonly bytesMax: number;
}

/**
 * The durable log of one server: entries and hard state in one order, because a term or a vote must
 * never become durable after an entry that depends on it.
 *
 * Rules for every implementation. `logStoreContract` of `@konsul/raft/testing` checks them; for
 * crashes (1, 2), failed writes (3) and damage (5) it needs the hooks of `LogStoreMedium`.
 *
 * 1. `append` resolves only when the batch would survive a crash. Calls complete in order. A batch
 *    whose `mustSync` is false may resolve earlier and may be lost, but only as a suffix.
 * 2. A batch is atomic, together with `reset` and the truncation that its first entry implies.
 * 3. A failed write or flush is final. The store refuses everything from then on with
 *    STORAGE_FAILED: a repeated flush may report success for pages that are lost.
 * 4. Indexes are contiguous. Only a prefix (`compact`) or a suffix (`append`) is ever removed. A
 *    batch that would leave a gap, or begins with a compacted entry, is refused as a whole.
 * 5. A damaged log is never opened by skipping the damage. Only the last batch may be torn, since
 *    it was never reported as durable; it is cut off and reported.
 * 6. The store does not change payloads that `read` has returned, and the caller does not change
 *    payloads given to `append`: either side may keep them.
 * 7. An open log keeps other stores out. A closed store accepts and returns nothing.
 *
 * Source: Ongaro, "Consensus: Bridging Theory and Practice", sections 3.8 and 5.1. The rules go
 * beyond it.
 */
export interface LogStore {
  /**
   * The server that this store is bound to, if any. `createRaft` refuses a store that is bound to
   * another server.
   */
  readonly nodeId?: string;
  /**
   * Locks the log and recovers its state. Called once, before anything else.
   *
   * @throws RaftError STORAGE_LOCKED, STORAGE_CORRUPT, STORAGE_FOREIGN, STORAGE_TOO_NEW
   */
  open(): Promise<LogState>;
  /**
   * Makes a batch durable.
   *
   * @throws RaftError STORAGE_FAILED; after the first time, for every call.
   */
  append(batch: LogBatch): Promise<void>;
  /**
   * Reads entries, at least one.
   *
   * @throws RaftError LOG_COMPACTED when the log no longer has `fromIndex`, STORAGE_CORRUPT when an
   * entry is damaged.
   */
  read(range: LogRange): Promise<readonly Entry[]>;
  /**
   * Replaces `knownLogs` durably; calls do not overlap. The store stays usable after a failure, but a node
   * whose log is being filled stops. Without this method, a server that restarts forgets the logs of its
   * peers and how far its own log must reach. It may then count a peer that has lost its disk, or lead too early.
   */
  saveKnownLogs?(logs: KnownLogs): Promise<void>;
  /** Removes entries up to and including `throughIndex`, which a durable snapshot covers. */
  compact(throughIndex: number): Promise<void>;
  /**
   * Makes accepted batches durable, settles every call and releases the files. Later calls reject
   * with STORAGE_FAILED.
   */
  close(): Promise<void>;
}

/** Receives the bytes of a snapshot while it is taken or transferred. */
export interface SnapshotSink {
  /** Bytes kept from an earlier attempt at the same snapshot; the writer continues after them. */
  readonly offsetBytes: number;
  /** Adds bytes. Await each call before the next; the buffer may be reused once it has resolved. */
  write(bytes: Uint8Array): Promise<void>;
  /** Makes the snapshot durable and visible in `list`. */
  commit(): Promise<SnapshotMetadata>;
  /** Stops without making the snapshot visible. The written bytes are kept when `resumable`. */
  abort(options?: { readonly resumable?: boolean }): Promise<void>;
}

/** A snapshot as a store lists it. */
export interface StoredSnapshot extends SnapshotMetadata {
  /**
   * The identifier of the log that the server had when it took or received the snapshot; see {@link
   * LogState}.
   */
  readonly logId?: string;
}

/** The metadata of a snapshot before its bytes are written: everything but the size. */
export type SnapshotDescription = Omit<StoredSnapshot, 'sizeBytes'>;

/** An opened snapshot. */
export interface SnapshotReader {
  readonly metadata: SnapshotMetadata;
  /**
   * The bytes from the requested offset on; throws RaftError SNAPSHOT_CORRUPT when they are
   * damaged. A reader that stops early must call `return` of the iterator, which closes the file.
   */
  readonly data: AsyncIterable<Uint8Array>;
}

/**
 * Durable snapshots of the state machine.
 *
 * 1. A snapshot is visible only when all of it is durable and verified. A crash before that leaves
 *    at most an invisible part, which a later attempt may continue.
 * 2. Reading verifies the bytes and never returns damaged ones.
 * 3. An open reader can read to its end although `prune` removes its snapshot.
 *
 * Source: Ongaro, section 5.1, which does not describe resuming a transfer.
 */
export interface SnapshotStore {
  /** As in {@link LogStore}. */
  readonly nodeId?: string;
  /** Begins a snapshot, or continues an interrupted one of the same `id`. */
  create(description: SnapshotDescription): Promise<SnapshotSink>;
  /**
   * The visible snapshots, newest first, each with its whole description.
   *
   * @throws RaftError STORAGE_FOREIGN when one belongs to another node or cluster.
   */
  list(): Promise<readonly StoredSnapshot[]>;
  /**
   * Opens a visible snapshot for reading from `offsetBytes` on (default 0).
   *
   * @throws RaftError SNAPSHOT_NOT_FOUND, SNAPSHOT_CORRUPT, STORAGE_FOREIGN
   */
  open(id: string, offsetBytes?: number): Promise<SnapshotReader>;
  /** Removes these visible snapshots, and parts of interrupted ones that are not being written. */
  prune(supersededIds: ReadonlySet<string>): Promise<void>;
}
