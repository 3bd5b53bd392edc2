import type { Base64, Float64, OverviewQuery, ReadQuery, Timestamp, Uint64 } from './shared.js';

/** The size of global data, and the limits of the primary. A limit of 0 means none. */
export interface GlobalUsage {
  /** The datacenter whose sizes and limits these are. */
  readonly Primary: string;
  /** The size that counts against `MaxBytes`. The history is counted apart. */
  readonly Bytes: number;
  /** The primary's `global_data.max_bytes`. */
  readonly MaxBytes: number;
  /** The number of global keys and other entries that count against `MaxItems`. */
  readonly Items: number;
  /** The primary's `global_data.max_items`. */
  readonly MaxItems: number;
  /** The limit of writes for each datacenter. */
  readonly WritesPerSecond: Float64;
  /** The former revisions that `konsul global undo` can restore. */
  readonly History: {
    /** Whether the federation records changes. */
    readonly Recording: boolean;
    /** The size of the kept revisions. */
    readonly Bytes: number;
    /** The primary's `global_data.history_bytes`. */
    readonly MaxBytes: number;
  };
  /** Whether the primary executes global writes. */
  readonly PrimaryExecutes?: boolean;
}

/** A revision of a global entry. A key has `Flags` and `Value`, any other entry has `Entry`. */
export interface GlobalRevision {
  /** The global key, or the name of another entry with slashes between its parts. */
  readonly Key: string;
  /** Rises by one with each recorded change of the entry. An undo takes it in `to` and `cas`. */
  readonly Revision: number;
  /** Whether this is the entry's present state in the answering datacenter. */
  readonly Current: boolean;
  /** Whether the entry existed. `unknown`: the value was too large, or was not recorded. */
  readonly State: 'present' | 'absent' | 'unknown';
  /** Null if the write was not recorded, like `AccessorID` and `Datacenter`. */
  readonly WrittenAt: Timestamp | null;
  /** The token of the writer. */
  readonly AccessorID: string | null;
  /** The datacenter of the writer. */
  readonly Datacenter: string | null;
  /** The rollout that wrote the revision. */
  readonly Rollout?: string;
  /** The number that the writer stored with the key. Missing unless a key is `present`. */
  readonly Flags?: Uint64;
  /** Missing unless a key is `present`. */
  readonly Value?: Base64;
  /** The object as its own routes show it, without indexes and secrets. */
  readonly Entry?: Readonly<Record<string, unknown>>;
  /** Only the current revision has it: whether the federation records changes. */
  readonly Recording?: boolean;
}

/** The result of an undo. */
export interface GlobalUndoResult {
  /** The number of the restored revision. */
  readonly Restored: number;
  /** False if the entry had the value already. */
  readonly Changed: boolean;
  /** The rollout that the write was turned into. */
  readonly Rollout?: string;
}

/** The answer to a request that acquires, renews or releases a global lock. */
export interface GlobalLockTerm {
  /** Whether the caller holds the lock, for its TTL from the moment at which it sent the request. */
  readonly Held: boolean;
  /** Higher than that of every earlier holder, and below 2^53; 0 unless the lock is held. */
  readonly FencingToken: number;
}

/** A global lock as the primary knows it. The strings are empty unless it is held. */
export interface GlobalLock {
  /** False if the lock is free, and also if a session has locked the key. */
  readonly Held: boolean;
  /** Higher than that of every earlier holder, and below 2^53; 0 unless the lock is held. */
  readonly FencingToken: number;
  /** The id under which the lock was acquired. */
  readonly Holder: string;
  /** The datacenter of the holder. */
  readonly Datacenter: string;
  /** The time that each renewal grants, such as `10s`; not the time that remains. */
  readonly TTL: string;
}

/** The routes of the size, the history and the locks of global data. */
export interface GlobalDataRoutes {
  'GET /v1/global/usage': { query: OverviewQuery; response: GlobalUsage };
  /** Answers 404 if neither the entry nor a change of it is known. */
  'GET /v1/global/history/*entry': { query: ReadQuery; response: readonly GlobalRevision[] };
  /** Answers 409 if the current revision is not that of `cas`. */
  'PUT /v1/global/undo/*entry': {
    query: { readonly to?: Uint64; readonly cas?: Uint64 };
    response: GlobalUndoResult;
  };
  'GET /v1/global/lock/*key': { response: GlobalLock };
  /** Takes one of `acquire`, `renew` and `release`. The body of `acquire` becomes the key's value. */
  'PUT /v1/global/lock/*key': {
    query: {
      readonly acquire?: string;
      readonly renew?: string;
      readonly release?: string;
      readonly ttl?: string;
      readonly flags?: Uint64;
    };
    body?: Uint8Array;
    response: GlobalLockTerm;
  };
}
