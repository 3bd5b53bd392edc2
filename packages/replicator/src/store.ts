import type { Cancel } from '@konsul/runtime';
import type {
  CommitResult,
  DifferenceSize,
  ItemReader,
  RoleCommand,
  RoleState,
  Version,
} from './core/index.js';

/** The data that other datacenters copy: any set of keys whose items have versions. */
export interface ReplicationSource extends ItemReader {
  /** The role of this datacenter in its federation, as of the last commit. */
  readonly state: RoleState;
  /**
   * All items and tombstones, in any order. The caller may take several turns of the event loop to
   * read them. An item that changes meanwhile may appear in its old or its new state.
   */
  items(): ReturnType<ItemReader['items']>;
  /**
   * Calls `listener` after each commit, before `commit` resolves, with the keys of the changed
   * items. If a commit removes very many items, their keys may come as `many`, which is read over
   * several turns of the event loop.
   */
  watch(listener: (keys: readonly string[], many?: Iterable<string>) => void): Cancel;
}

/** A store that replication also writes to. */
export interface ReplicationTarget extends ReplicationSource {
  /**
   * The maximum number of items that one log entry may list. Must equal `namedMax` in the reducer's
   * `RoleContext`.
   */
  readonly namedMax?: number | undefined;
  /**
   * The largest difference to another datacenter that is applied in one command, whatever `namedMax`
   * says, so that readers see each write whole. 5,000 items and 5 MiB suit most. Default: each answer is
   * applied by itself, and without `namedMax` in commands of about 512 KiB at most.
   */
  readonly wholeMax?: DifferenceSize | undefined;
  /**
   * Returns a reader that keeps the present items with these keys, whatever is committed later. With
   * it, a primary's fast writers cannot drive a secondary's transfer over `wholeMax`.
   */
  snapshot?(keys: readonly string[]): Pick<ItemReader, 'get'>;
  /**
   * The version of the write with this id, which a repeated `write` returns. Default: the newest
   * version, which serves for `whenHeld` and `whenDurable`, but not as `expected`.
   */
  versionOf?(writeId: string): Version | undefined;
  /**
   * Writes a command to the log of this datacenter. The host then applies the outcome of
   * `reduceRole`: it changes the role, the items, the tombstones and the list of set-aside items in
   * one step.
   *
   * @returns the outcome of `reduceRole`; rejects if the command was not committed, or if that is
   * unknown.
   */
  commit(command: RoleCommand): Promise<CommitResult>;
}

/** The connections from this datacenter to the others. */
export interface Peers {
  /**
   * The names of all datacenters ever seen, including failed ones. This datacenter may be among
   * them.
   */
  datacenters(): readonly string[];
  /**
   * Sends bytes to the replicator on the leader of another datacenter, and returns the answer of
   * its method `handle`. Rejects if there is no connection or no answer. The signal aborts when the
   * answer is no longer needed. A transport that sees parts of an answer arrive may call
   * `onProgress`, so that large answers that do not come in ranges get the time that they need. With
   * `isPaced`, it says that small calls overtake this answer, so that more is requested at once.
   */
  call(
    datacenter: string,
    bytes: Uint8Array,
    options: {
      signal: AbortSignal;
      onProgress?: (progress?: { readonly isPaced?: boolean | undefined }) => void;
    },
  ): Promise<Uint8Array>;
}

/**
 * A datacenter's part in the elections of the primary. They begin once the primary is a `voter`,
 * and two other members are voters or witnesses.
 *
 * - `voter`: it votes, and may become the primary.
 * - `witness`: it votes and holds the data, but never becomes the primary.
 * - `non-voter`: it follows only elected primaries.
 * - `unsupported`: its log cannot store commands for which `concernsElections` is true. It follows
 *   every higher claim, as releases without elections do.
 */
export type ElectionPart = 'voter' | 'witness' | 'non-voter' | 'unsupported';

/** The functions that elections of the primary need from a datacenter. */
export interface ElectionHost {
  /** Called once in each heartbeat interval, so the result may change. */
  part(): ElectionPart;
  /**
   * Resolves if this process still led the datacenter at some time after the call; rejects if that
   * is not certain. A datacenter of one process resolves at once. All commits of an earlier
   * replicator must have ended before the next one is created.
   */
  confirmLeadership(): Promise<void>;
  /**
   * Why the datacenter's log accepts no commands at all, as on a full disk; undefined if it does.
   * Meanwhile the datacenter is silent in the elections, so that another one becomes the primary.
   * Called once in each heartbeat interval.
   */
  logBlocker?(): string | undefined;
  /**
   * The known routes to a datacenter: each names the hubs on the way, and then that datacenter.
   * They make the failure tolerance count the loss of hubs. Default: all links are direct.
   */
  routesTo?(datacenter: string): readonly (readonly string[])[];
}
