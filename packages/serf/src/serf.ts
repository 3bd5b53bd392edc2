import type { Clock, Disk, Endpoint, EventSource, Logger, Metrics, Rng } from '@konsul/runtime';
import type {
  GossipKey,
  HostLookup,
  JoinFailure,
  Keyring,
  KeyringSource,
  MemberlistCodecOptions,
  RetryJoinOptions,
  SeedOptions,
  SwimConfig,
  SwimProfile,
  SwimTransport,
} from '@konsul/swim';
import type { Veto } from '@konsul/swim/core';
import type { SerfConfig } from './core/config.js';
import type { Coordinate } from './core/coordinate.js';
import type { KeyTally, QueryReply } from './core/effect.js';
import type { SerfMember } from './core/member.js';
import type { Tags } from './core/messages.js';
import type { SerfStats } from './core/stats.js';
import type { SerfEvents } from './events.js';

/** The options of a member. The name is required, and off loopback a label or a `keyring`. */
export interface SerfOptions extends SeedOptions {
  /** Unique within the pool, 1 to 255 bytes. */
  readonly name: string;
  /** Labels that all members see; at most 512 bytes when encoded. Default none. */
  readonly tags?: Tags;
  /** The profile for the defaults of `swim`. Default `lan`. */
  readonly profile?: SwimProfile;
  /** Serf options that differ from the defaults. */
  readonly tuning?: Partial<Omit<SerfConfig, 'swim'>>;
  /** Gossip options that differ from the profile. */
  readonly swim?: Partial<Omit<SwimConfig, 'name' | 'delegateVersions'>>;
  /**
   * The address to bind. Default `0.0.0.0:7946`; port 0 lets the system choose. `0.0.0.0` serves
   * IPv6 too if an IPv6 address is announced. Ignored with `transport`.
   */
  readonly bind?: Endpoint;
  /**
   * The address to announce instead of the bound one: an IP address and a port; port 0
   * stands for the bound port.
   */
  readonly advertise?: Endpoint;
  /**
   * The port that `join` and `seeds` use for peers given without a port. Default: the port of `bind`, or 7946.
   */
  readonly defaultPort?: number;
  /**
   * Deliver the pool's recent user events from before this process met it, whichever side has joined.
   * A restarted member then gets events that it has handled before. Default false. A member whose
   * snapshot has kept its pool gets the events that it has missed in any case.
   */
  readonly replaysOldEvents?: boolean;
  /**
   * The `ignoreOldEvents` of the first join through `seeds`. A join that heals a partition still
   * delivers its events.
   */
  readonly seedsIgnoreOldEvents?: boolean;
  /** The transport for gossip. Default: UDP and TCP on the `bind` address. */
  readonly transport?: SwimTransport;
  /**
   * Label, compression and limits of the wire format. A member that binds another address than loopback
   * needs a label or a `keyring`, unless it has a `transport`; `label: ''` chooses none.
   */
  readonly wire?: Omit<MemberlistCodecOptions, 'keyring'>;
  /**
   * The keys of an encrypted pool: one key as bytes or base64, a list with the primary key first, the
   * text of a keyring file, or a `Keyring`. Keyring queries change a `Keyring` in place. Default none.
   */
  readonly keyring?: KeyringSource;
  /**
   * Saves the keyring after a query has changed it. The member that sent the query is answered when
   * the promise resolves. If it rejects, the error is logged and its message is sent as the answer.
   * Calls do not overlap. Without this hook, the member refuses every change of keys from the pool,
   * since a restart would undo it. If another tool saves the keys, pass `async () => {}`.
   */
  readonly onKeyringChange?: (keyring: Keyring) => Promise<void>;
  /**
   * A file that keeps members and clocks over a restart. Only one member at a time may use it; a lock file
   * `<path>.lock` enforces that. A file with other content is refused. Default none.
   */
  readonly snapshotPath?: string;
  /**
   * Whether the program, and not its user, chose `snapshotPath`. A file there that is no snapshot is
   * then a damaged one, and is renamed to `<path>.damaged` instead of refused. Default false.
   */
  readonly isSnapshotPathOwn?: boolean;
  /**
   * Start even if the disk has no space for the snapshot or its lock. The member then reads the
   * snapshot, unless another one holds it, and writes it once there is space. Default false.
   */
  readonly startsOnFullDisk?: boolean;
  /** Return to the pool of the snapshot even after a leave. Default false. */
  readonly isRejoinAfterLeave?: boolean;
  /** The disk for the snapshot. Default the machine's. */
  readonly disk?: Disk;
  /**
   * Decides whether to accept another member. Called for every announcement and join.
   * @returns a reason to reject the member, or undefined to accept it.
   */
  readonly validateMember?: (member: SerfMember) => Veto | undefined;
  /**
   * The reaction when most of the pool knows another member with our name: `stop` this member, as Serf does,
   * or only `report` it with the event `name-lost`. Default `stop`.
   */
  readonly onNameLost?: 'stop' | 'report';
  /**
   * Checks the members of another pool before a merge, including those that left or failed.
   * @returns a reason to refuse the merge, or undefined.
   */
  readonly validateMerge?: (members: readonly SerfMember[]) => Veto | undefined;
  /** Gets all members of another pool after `validateMember` or `validateMerge` refused a join with it. */
  readonly onMergeRefused?: (members: readonly SerfMember[]) => void;
  /**
   * Checks the names of a peer's live members, before that peer learns of ours. A peer that only
   * `validateMerge` refuses still lists us. At the start it checks the names in the snapshot, which
   * are all forgotten if it refuses them.
   * @returns a reason, which the peer gets instead, or undefined.
   */
  readonly validateRequest?: (names: readonly string[]) => Veto | undefined;
  /**
   * Returns how long to remember a member that has failed or left. `timeoutMs` is the configured
   * time, which also applies if this option is not set.
   */
  readonly reapTimeoutMs?: (member: SerfMember, timeoutMs: number) => number;
  readonly clock?: Clock;
  readonly rng?: Rng;
  /** Resolves names for `join` and `seeds`. Default: the system. */
  readonly lookup?: HostLookup;
  readonly logger?: Logger;
  readonly metrics?: Metrics;
}

/** Options of a join. */
export interface JoinOptions {
  /**
   * Whether to ignore user events from before the join. By default a process ignores them only when it
   * first meets its pool; see `replaysOldEvents`. Events that it has ignored once stay ignored.
   */
  readonly ignoreOldEvents?: boolean | undefined;
  /**
   * Join a peer that is given as `name/host:port` only if the member with that name answers there.
   * Set it for remembered addresses, which another pool may have got since. Default false.
   */
  readonly isNameChecked?: boolean;
  /**
   * Only test that the peers answer and share a gossip key, without joining them. Neither side learns of
   * the other's members, so a real join can still be refused because of those. Default false.
   */
  readonly isDryRun?: boolean;
  /** Called before the join resolves, for each peer that has failed while another one accepted. */
  readonly onPeerFailed?: (failure: JoinFailure) => void;
  /**
   * Called before the join resolves if the pool already has a member with our name at another
   * address. The pool accepts us only once it has declared that member dead. That takes a few
   * seconds if the member is our own earlier process, which was killed.
   */
  readonly onNameHeld?: (holder: Endpoint) => void;
  /**
   * Called before the join resolves if live members could not be added to our member table, because
   * it already has `swim.memberCountMax` entries. The argument is their number.
   */
  readonly onTurnedAway?: (memberCount: number) => void;
}

/** Options of a user event. */
export interface UserEventOptions {
  /** Receivers that coalesce events may deliver only the latest event with this name. Default false. */
  readonly coalesce?: boolean;
}

/** Options of a forced leave. */
export interface ForceLeaveOptions {
  /**
   * Make all members forget the member too: at once if it has failed or left, otherwise as soon as
   * it is gone. Default false.
   */
  readonly prune?: boolean;
  /**
   * Remove the member even if it runs. It stays out only where `validateMember` refuses it. Default
   * false.
   */
  readonly expel?: boolean;
}

/** Options of a keyring request. */
export interface KeyOptions {
  /**
   * Each answer is also relayed through this many other members, in case the direct one is lost; 0
   * to 255. Default 0.
   */
  readonly relayFactor?: number;
}

/** Options of a query. */
export interface QueryOptions {
  readonly payload?: Uint8Array;
  /** Ask only these members. Default all. */
  readonly filterNodes?: readonly string[];
  /**
   * Ask only members whose tag matches the expression. It has RE2's syntax without Unicode classes, matches
   * anywhere in the value, and has at most 512 characters. Default all.
   */
  readonly filterTags?: Tags;
  /** Request an ack from each member, whether it answers or not. Default false. */
  readonly wantsAck?: boolean;
  /**
   * Each answer is also relayed through this many other members, in case the direct one is lost; 0
   * to 255. Default 0.
   */
  readonly relayFactor?: number;
  /** Time for answers, 1 ms to a day. Default: depends on the size of the pool. */
  readonly timeoutMs?: number;
  /** Ends the query like `cancel`. If it is aborted before, nothing is sent and `query` rejects. */
  readonly signal?: AbortSignal;
}

/** All replies to a query that has ended. */
export interface QueryResult {
  /** Names of the members that sent an ack, if acks were requested. */
  readonly acks: readonly string[];
  readonly responses: readonly { readonly from: string; readonly payload: Uint8Array }[];
}

/** One of our queries. Iterate over it once to get replies as they come, or wait for all of them. */
export interface OutgoingQuery extends AsyncIterable<QueryReply> {
  readonly name: string;
  /** When the query ends at the latest, on the member's clock. */
  readonly deadlineMs: number;
  readonly isFinished: boolean;
  /** Resolves when the query has ended. */
  result(): Promise<QueryResult>;
  /** Ends the query now; later replies are dropped. */
  cancel(): void;
}

/** The combined answers of all members to a keyring request. */
export type KeyResult = KeyTally;

/**
 * Changes the keys of all members at once.
 *
 * @remarks `install`, `use` and `remove` reject with SerfError KEY_CHANGE_INCOMPLETE unless every member
 * has confirmed. That includes failed members, which could not return after a rotation; remove those that
 * are gone with `forceLeave`. `list` resolves with the answers that it has got.
 * All methods reject with SerfError INVALID_KEY for a key that does not have 16, 24 or 32 bytes,
 * INVALID_CONFIG for an option out of bounds, TOO_MANY_QUERIES, UNSUPPORTED and NOT_RUNNING.
 */
export interface KeyManager {
  /** Adds a key on all members, so that they can decrypt with it. */
  install(key: GossipKey, options?: KeyOptions): Promise<KeyResult>;
  /** Makes an installed key the one for encryption. */
  use(key: GossipKey, options?: KeyOptions): Promise<KeyResult>;
  /** Removes a key that is not in use for encryption. */
  remove(key: GossipKey, options?: KeyOptions): Promise<KeyResult>;
  list(options?: KeyOptions): Promise<KeyResult>;
}

/** The lifecycle state of a member. `left` means that it has left the pool and can be stopped. */
export type SerfState = 'new' | 'running' | 'leaving' | 'left' | 'stopped';

/**
 * One member of a pool. Several may run in one process if their transports have different addresses.
 * `await using` stops it, without a leave.
 */
export interface Serf extends EventSource<SerfEvents>, AsyncDisposable {
  readonly config: SerfConfig;
  readonly state: SerfState;
  /** Members with any status, including this one. */
  readonly memberCount: number;
  readonly keys: KeyManager;
  /**
   * Binds the addresses and starts as a pool of one member. If there is a snapshot, the member tries to
   * return to its pool in the background.
   *
   * @throws SerfError ALREADY_STARTED, TOO_LARGE, INVALID_ADDRESS, SNAPSHOT_LOCKED, SNAPSHOT_UNUSABLE;
   * also errors of the transport.
   */
  start(): Promise<void>;
  /** Stops at once without telling the other members; see {@link leave}. Stopping twice is harmless. */
  stop(): Promise<void>;
  /**
   * Joins the pool of these peers: `host`, `host:port` or `name/host:port`. A name that does not resolve does
   * not prevent a join through the other peers.
   *
   * @returns the number of peers that accepted, 1 or more.
   * @throws SerfError JOIN_FAILED when no peer accepts; INVALID_ADDRESS; NOT_RUNNING.
   */
  join(peers: readonly string[], options?: JoinOptions): Promise<number>;
  /**
   * Tries until another member accepts the join, since members that start together are not all running
   * at the same moment. Our own address may be among the peers and does not count. Names that do not
   * resolve yet are looked up again.
   *
   * @returns the number of other members that accepted; 0 only if {@link leave} ended the attempts.
   * @throws SerfError INVALID_ADDRESS for a text that is not an address; NOT_RUNNING, even if the member is
   * stopped later; or the reason of `signal`. A stop or an abort is no unhandled rejection.
   */
  retryJoin(peers: readonly string[], options?: RetryJoinOptions & JoinOptions): Promise<number>;
  /**
   * Leaves the pool, and resolves after the news had time to spread. Stop the member afterwards. Calling it
   * again waits for the first call.
   *
   * @throws SerfError NOT_RUNNING.
   */
  leave(): Promise<void>;
  /**
   * Marks a failed member as left. With `prune`, all members also forget it, at once or as soon as
   * it is gone. A member that is still alive refutes the leave and stays.
   *
   * @throws SerfError INVALID_ARGUMENT, TIMEOUT, NOT_RUNNING.
   */
  forceLeave(name: string, options?: ForceLeaveOptions): Promise<void>;
  /** Members with any status, including this one. The returned array does not change. */
  members(): readonly SerfMember[];
  /** A member by its name. */
  member(name: string): SerfMember | undefined;
  /**
   * The names in the snapshot of which nothing was heard since the start. `members` does not list
   * them, but they are dialled like failed members, and `forceLeave` ends that.
   */
  missingNames?(): readonly string[];
  /** This member. @throws SerfError NOT_RUNNING before the start. */
  localMember(): SerfMember;
  /**
   * Replaces all tags of this member.
   *
   * @throws SerfError INVALID_ARGUMENT, TOO_LARGE above 512 bytes, TIMEOUT, NOT_RUNNING.
   */
  setTags(tags: Tags): Promise<void>;
  /**
   * Sends an event to all members once, including this one. Resolves when the event is queued for
   * gossip, not when members have received it. In a burst of hundreds, it first waits until enough
   * earlier events have spread.
   *
   * @throws SerfError INVALID_ARGUMENT; TOO_LARGE; NOT_RUNNING, even for a waiting event when the
   * member leaves; TOO_MANY_EVENTS when `tuning.queueDepthMax` events are waiting already.
   */
  userEvent(name: string, payload?: Uint8Array, options?: UserEventOptions): Promise<void>;
  /**
   * Sends a query to all members, including this one.
   *
   * @throws SerfError INVALID_ARGUMENT for a wrong name; INVALID_CONFIG for an unknown or wrong option;
   * TOO_LARGE, TOO_MANY_QUERIES, RESERVED_NAME, UNSUPPORTED, NOT_RUNNING.
   */
  query(name: string, options?: QueryOptions): Promise<OutgoingQuery & AsyncDisposable>;
  /** This member's position in the space of round-trip times; undefined if coordinates are turned off. */
  coordinate(): Coordinate | undefined;
  /** The coordinate that another member sent with its latest ack. */
  coordinateOf(name: string): Coordinate | undefined;
  stats(): SerfStats;
}
