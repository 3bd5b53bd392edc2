import type { Base64, ConsistencyQuery, Duration, ReadQuery, Timestamp, Uint64 } from './shared.js';

/** How far a secondary is behind, as its primary sees it. */
export interface SecondaryLag {
  readonly Datacenter: string;
  readonly Lag: Duration | null;
}

/** The role and the state of a datacenter in its federation. */
export interface FederationStatus {
  readonly Datacenter: string;
  readonly Role: 'none' | 'primary' | 'secondary';
  /** Empty if the datacenter belongs to no federation. */
  readonly Primary: string;
  /** Rises with every change of the primary. */
  readonly Epoch: number;
  readonly Members: readonly string[];
  /**
   * `open` (a primary that accepts writes), `closed` (a primary that accepts none), `frozen` (the
   * primary is being switched), `level` (a secondary in sync), `catching-up`, `none` or `leaderless`.
   */
  readonly State: string;
  /** Why a primary is closed. */
  readonly Reason?: string;
  /** Comes with `Reason`: the members that have answered the closed primary. */
  readonly Heard?: readonly string[];
  /** How far this datacenter is behind the primary; null if that is unknown. */
  readonly Lag: Duration | null;
  /** Only the primary reports them. */
  readonly Secondaries?: readonly SecondaryLag[];
  /** The time since this datacenter last knew that it was in sync; null if it never was. */
  readonly ProofAge: Duration | null;
  readonly LastError: string;
  readonly ConnectedDatacenters: number;
  /** Other members that have not answered for some seconds. */
  readonly Silent?: readonly string[];
  /** The number of items that replication has set aside. */
  readonly SetAside: number;
  /** The number of global items that joining a federation would remove; 0 for a member. */
  readonly OwnGlobalItems: number;
  readonly GlobalItems: number;
  /** The number of datacenters removed so far. Of two primaries, the one with more removals wins. */
  readonly Removals: number;
  /** Distinguishes this federation from others. */
  readonly Federation: string;
}

/** A number of global items, and the keys of the first ones. */
export interface FederationKeyList {
  readonly Count: number;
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
  readonly Key: string;
  /** The index of this datacenter's log at which the item was set aside. */
  readonly Index: number;
}

/** A global item that replication removed or replaced, and saved for an operator to review. */
export interface SetAsideItem extends SetAsideName {
  readonly Reason: string;
  /** Whether the lost write was a deletion. */
  readonly IsDeletion: boolean;
  /** Only keys have flags. */
  readonly Flags?: Uint64;
  /** Null for a deletion. */
  readonly Value: Base64 | null;
  readonly Version: string;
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
   * `unmerged` ones, which cannot send their data.
   */
  readonly without?: 'nobody' | 'silent' | 'unmerged';
}

/** The routes of the federation of datacenters. */
export interface FederationRoutes {
  'GET /v1/operator/federation': { query: ConsistencyQuery; response: FederationStatus };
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
