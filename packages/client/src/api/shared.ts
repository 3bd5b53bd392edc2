/** An unsigned 64-bit number: a `bigint` if a `number` would round it. */
export type Uint64 = number | bigint;

/** A number that may have a fraction. Every other `number` of the API is whole. */
export type Float64 = number;

/** A duration in the spelling of Go, such as `10s` or `1m30s`. */
export type Duration = string;

/** A point in time in the form of RFC 3339. */
export type Timestamp = string;

/** Bytes in Base64. */
export type Base64 = string;

/** Strings by name, such as metadata. */
export type TextMap = Readonly<Record<string, string>>;

/** Settings that Konsul stores and returns, but does not act on. Consul's manual describes them. */
export type StoredSettings = Readonly<Record<string, unknown>>;

/** The indexes of a stored object. They have a meaning only in the datacenter that gave them. */
export interface RaftIndexes {
  /** The index of the write that created the object. */
  readonly CreateIndex: number;
  /** Never below `CreateIndex`. */
  readonly ModifyIndex: number;
}

/** The answer to a call that creates an object. */
export interface CreatedId {
  readonly ID: string;
}

/** How fresh a read is. Some answers repeat this from their headers. */
export interface ReadMetadata {
  readonly Index: number;
  /** The nanoseconds since the answering server last heard from the leader. */
  readonly LastContact: number;
  readonly KnownLeader: boolean;
  /** `leader`, `consistent`, `stale` or empty. */
  readonly ConsistencyLevel: string;
  readonly NotModified?: boolean;
  readonly Backend?: number;
  /** Whether the answer lacks items that the token may not read. */
  readonly ResultsFilteredByACLs?: boolean;
}

/** The query parameters of every route. */
export interface CommonQuery {
  /** The datacenter that must answer. Default: that of the agent. */
  readonly dc?: string;
}

/** The query parameter of the reads with which overviews ask each datacenter. */
export interface OverviewQuery {
  /** Fails with `LEFT_OUT` or `TENANT` instead of sending the token out of the federation. */
  readonly overview?: boolean;
}

/** The query parameters that choose which server may answer a read. */
export interface ConsistencyQuery {
  /** Before it answers, the leader asks a majority whether it still leads. */
  readonly consistent?: boolean;
  /** Any server may answer. */
  readonly stale?: boolean;
}

/** The query parameters of a read that supports blocking queries. */
export interface ReadQuery extends ConsistencyQuery {
  /** The index of an earlier answer. The request waits until the data has a higher one. */
  readonly index?: number | string;
  /** The longest time to wait. */
  readonly wait?: Duration;
  /** Like `stale`, but a follower may answer only if its data is at most this old. */
  readonly max_stale?: Duration;
  /** The leader must answer, even if `discovery_max_stale` is set. */
  readonly leader?: boolean;
  /** The agent may answer from its cache. */
  readonly cached?: boolean;
}

/** The query parameters of a read that waits until the hash of its answer changes. */
export interface HashQuery {
  /** The hash of an earlier answer. */
  readonly hash?: string;
  /** The longest time to wait. */
  readonly wait?: Duration;
}

/** The query parameter of a list that the agent can filter. */
export interface FilterQuery {
  /** Only items that match this expression. */
  readonly filter?: string;
}
