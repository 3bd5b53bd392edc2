import type {
  Base64,
  ConsistencyQuery,
  Duration,
  OverviewQuery,
  ReadQuery,
  Timestamp,
  Uint64,
} from './shared.js';

/** How far a secondary is behind, as its primary sees it. */
export interface SecondaryLag {
  /** The name of the secondary. */
  readonly Datacenter: string;
  /** Null if the primary does not know it. */
  readonly Lag: Duration | null;
}

/** A datacenter that votes in the elections of the primary. */
export interface FederationVoter {
  /** The name of the voter. A datacenter has one vote, however many servers it has. */
  readonly Datacenter: string;
  /** A witness votes and holds the global data, but never becomes the primary. */
  readonly Witness: boolean;
  /** Whether the voter follows the group's leader. Only that leader reports it. */
  readonly Reachable?: boolean;
}

/** The group of datacenters that elects the primary. */
export interface FederationElection {
  /** Empty in the answer of a datacenter that is no member of the group. */
  readonly Voters: readonly FederationVoter[];
  /** The datacenter that leads the group; empty if this one knows of none. */
  readonly Leader: string;
  /**
   * The Raft term of the group, which rises with each election. It is not the federation's `Epoch`.
   */
  readonly Term: number;
  /** How many more datacenters may be lost before global writes stop. Only the leader reports it. */
  readonly FailureTolerance?: number;
  /** The hubs that lower `FailureTolerance`, because voters reach each other only through them. */
  readonly Hubs?: readonly string[];
  /** The pairs of voters that follow the leader, but do not reach each other. */
  readonly MissingLinks?: readonly VoterLink[];
  /** The voters that `FailureTolerance` leaves out, because they lack the present members or voters. */
  readonly Outdated?: readonly string[];
}

/** The connection between two voters, direct or through hubs. */
export interface VoterLink {
  /** The two datacenters, sorted. */
  readonly Between: readonly string[];
}

/** The primary's writes that a majority of the datacenters lacks. They would be lost with it. */
export interface UnheldWrites {
  /** The primary's index up to which a majority holds all writes; absent if that is not known. */
  readonly AfterIndex?: number;
  /** The index of the primary's newest write. */
  readonly UpToIndex: number;
  /** The number of items changed after `AfterIndex`, counted up to 1,000; absent with it. */
  readonly Items?: number;
  /** The age of the oldest of these writes, as far as the present leader has seen it. */
  readonly Age: Duration | null;
  /** The datacenters that count towards the majority, and lack the newest write. */
  readonly Lacking: readonly string[];
}

/** The role and the state of a datacenter in its federation. */
export interface FederationStatus {
  /** The one that answered. */
  readonly Datacenter: string;
  /** `none` if the datacenter belongs to no federation. */
  readonly Role: 'none' | 'primary' | 'secondary';
  /** Empty if the datacenter belongs to no federation. */
  readonly Primary: string;
  /**
   * The datacenter that an operator last made the primary. Its permissions apply to global data,
   * and elections do not move it. Absent outside a federation.
   */
  readonly Home?: string;
  /** Rises with every change of the primary. */
  readonly Epoch: number;
  /** The datacenters of the federation, with the primary and those that cannot be reached. */
  readonly Members: readonly string[];
  /**
   * `open` (a primary that accepts writes), `closed` (a primary that accepts none), `frozen` (the
   * primary is being switched), `level` (a secondary in sync), `catching-up`, `behind` (a secondary
   * not known to be in sync for 10 s), `none` or `leaderless`.
   */
  readonly State: string;
  /**
   * Why a primary is closed: `emptied`, `restored`, `behind`, `promotion`, `election`, `no-majority`,
   * or `data-lost` (it is alone in its federation, and another one lists it as a member).
   */
  readonly Reason?: string;
  /** Comes with `Reason`: the members that have answered the closed primary. */
  readonly Heard?: readonly string[];
  /** How far this datacenter is behind the primary; null if that is unknown. */
  readonly Lag: Duration | null;
  /** Only the primary reports them. */
  readonly Secondaries?: readonly SecondaryLag[];
  /** The time since this datacenter last knew that it was in sync; null if it never was. */
  readonly ProofAge: Duration | null;
  /**
   * The present fault of replication, or outside a federation the reason why the datacenter has not
   * joined. Empty if there is none.
   */
  readonly LastError: string;
  /**
   * The number of other datacenters that this one or its primary has heard within the last four
   * heartbeats; 0 without a leader.
   */
  readonly ConnectedDatacenters: number;
  /** Other members that have not answered for some seconds. */
  readonly Silent?: readonly string[];
  /** The number of items that replication has set aside. */
  readonly SetAside: number;
  /** The number of global items that joining a federation would remove; 0 for a member. */
  readonly OwnGlobalItems: number;
  /**
   * The number of global keys, config entries, tokens and other items that this datacenter holds.
   */
  readonly GlobalItems: number;
  /** Counts removed datacenters and promotions without a majority. Of two primaries, the higher wins. */
  readonly Removals: number;
  /** Distinguishes this federation from others. */
  readonly Federation: string;
  /** Present while automatic failover is on. */
  readonly Election?: FederationElection;
  /** The reachable members whose settings offer a vote; absent: none. Three turn failover on. */
  readonly Offering?: readonly string[];
  /**
   * At a primary that never had another member: the linked datacenters, and the addresses in
   * `retry_join_wan`, that have yet to say whether they list it as a member; absent: none.
   */
  readonly Unanswered?: readonly string[];
  /** Only the primary reports them; absent if a majority holds every write. */
  readonly Unheld?: UnheldWrites;
}

/** A number of global items, and the keys of the first ones. */
export interface FederationKeyList {
  /** The number of all such items, which may exceed the length of `Keys`. */
  readonly Count: number;
  /** The keys of the first items, as examples. */
  readonly Keys: readonly string[];
}

/** The effect that joining a federation would have on the global items of a datacenter. */
export interface FederationPreview {
  /** Items that only the federation has. */
  readonly Added: FederationKeyList;
  /** Items with another value in the federation. The own values would be set aside. */
  readonly Replaced: FederationKeyList;
  /** Items that only this datacenter has. They would be set aside. */
  readonly Removed: FederationKeyList;
}

/** Identifies a set-aside item. */
export interface SetAsideName {
  /** The global key, or the internal key of another item, exactly as the list gives it. */
  readonly Key: string;
  /** The index of this datacenter's log at which the item was set aside. */
  readonly Index: number;
}

/** A global item that replication removed or replaced, and saved for an operator to review. */
export interface SetAsideItem extends SetAsideName {
  /**
   * `replaced`: the other side had another value. `missing`: it never had the item. `deleted-here`:
   * it never learned of the deletion. `foreign`: the item was here before the join.
   */
  readonly Reason: string;
  /** Whether the lost write was a deletion. */
  readonly IsDeletion: boolean;
  /** Only keys have flags. */
  readonly Flags?: Uint64;
  /** Null for a deletion. */
  readonly Value: Base64 | null;
  /**
   * Identifies the lost write, as `RUN@INDEX`: the run of the primary that accepted it, and its
   * index there.
   */
  readonly Version: string;
  /** Null if the time was not recorded. */
  readonly SetAsideAt?: Timestamp | null;
}

/**
 * The result of writing a set-aside item back: it was `written`, it had the `same` value already,
 * somebody else has `changed` it, or it is `unknown`.
 */
export type WriteBackResult = 'written' | 'same' | 'changed' | 'unknown';

/** A change of a federation's members or of its primary. */
export type FederationAction = 'found' | 'join' | 'remove' | 'promote' | 'switch';

/** The query parameters of a {@link FederationAction}. */
export interface FederationActionQuery {
  /** The other datacenter. `join`, `remove` and `switch` need it. */
  readonly name?: string;
  /** The epoch that the caller saw. If it has changed, `remove`, `switch` and `promote` fail. */
  readonly epoch?: number;
  /**
   * The members that a promotion may skip: `nobody` (the default), the `silent` ones, or also the
   * `unmerged` ones, which cannot send their data. With automatic failover a promotion needs a
   * majority of the voters, unless this is `majority`; durable writes may then be lost.
   */
  readonly without?: 'nobody' | 'silent' | 'unmerged' | 'majority';
}

/** The routes of the federation of datacenters. */
export interface FederationRoutes {
  'GET /v1/operator/federation': {
    query: ConsistencyQuery & OverviewQuery;
    response: FederationStatus;
  };
  'GET /v1/operator/federation/preview': {
    query: { readonly name: string };
    response: FederationPreview;
  };
  'GET /v1/operator/federation/check': {
    query: FederationActionQuery & { readonly action: FederationAction };
    response: { readonly Refusal: string };
  };
  'PUT /v1/operator/federation/found': { query: FederationActionQuery; response: FederationStatus };
  'PUT /v1/operator/federation/join': { query: FederationActionQuery; response: FederationStatus };
  'PUT /v1/operator/federation/remove': {
    query: FederationActionQuery;
    response: FederationStatus;
  };
  'PUT /v1/operator/federation/promote': {
    query: FederationActionQuery;
    response: FederationStatus;
  };
  'PUT /v1/operator/federation/switch': {
    query: FederationActionQuery;
    response: FederationStatus;
  };
  'PUT /v1/operator/federation/compare': { response: FederationStatus };
  'GET /v1/operator/federation/set-aside': { query: ReadQuery; response: readonly SetAsideItem[] };
  /** The results have the order of the items. */
  'PUT /v1/operator/federation/set-aside': {
    query: { readonly overwrite?: boolean; readonly plan?: boolean };
    body: readonly SetAsideName[];
    response: readonly WriteBackResult[];
  };
  'DELETE /v1/operator/federation/set-aside': {
    query: { readonly 'up-to': number };
    response: boolean;
  };
}
