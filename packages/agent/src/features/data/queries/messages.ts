import type { Codec } from '../../../store/codec.js';
import {
  count,
  fixed,
  flag,
  listCodec,
  maybe,
  maybeNested,
  messageCodec,
  nested,
  text,
  texts,
} from '../../../store/message.js';
import { serviceHealthCodec } from '../catalog/messages.js';
import type { ServiceHealth } from '../catalog/service-health.js';
import type { InstancesRequest } from './instances.js';
import { type PreparedQuery, preparedQueryCodec, queryServiceCodec } from './table.js';

/** Codec of {@link InstancesRequest}. */
export const instancesRequestCodec: Codec<InstancesRequest> = messageCodec({
  service: nested(1, queryServiceCodec),
  near: text(2),
  nearAddress: text(3),
  ownNode: text(4),
  seed: fixed(5),
});

/** The request for the query that would run for an id or a name. */
export interface ResolveRequest {
  readonly idOrName: string;
  /** The network segment of the agent that received the request. */
  readonly segment: string;
}

/** Codec of {@link ResolveRequest}. */
export const resolveRequestCodec: Codec<ResolveRequest> = messageCodec({
  idOrName: text(1),
  segment: text(2),
});

/** A query as it runs, with its template filled in. */
export interface ResolvedQuery {
  /** The query; undefined: it does not exist, or cannot run. */
  readonly query: PreparedQuery | undefined;
  /** Why the query cannot run; empty: it can. */
  readonly problem: string;
}

/** Codec of {@link ResolvedQuery}. */
export const resolvedQueryCodec: Codec<ResolvedQuery> = messageCodec({
  query: maybeNested(1, preparedQueryCodec),
  problem: text(2),
});

/** The request to run a query. */
export interface ExecuteRequest extends ResolveRequest {
  /** Replaces the query's own `near`, unless it is empty. */
  readonly near: string;
  /** Maximum number of instances in the answer; 0: no limit. */
  readonly limit: number;
  /** Whether to return only instances in the service mesh, whatever the query says. */
  readonly isOfMesh: boolean;
  /**
   * The node and datacenter of the agent that received the request, and the address of its client.
   */
  readonly node: string;
  readonly datacenter: string;
  readonly clientAddress: string;
  /** The consistency mode: `default`, `consistent` or `stale`. */
  readonly consistency: string;
  readonly maxStaleMs: number;
}

/** Codec of {@link ExecuteRequest}. */
export const executeRequestCodec: Codec<ExecuteRequest> = messageCodec({
  idOrName: text(1),
  segment: text(2),
  near: text(4),
  limit: count(5),
  isOfMesh: flag(6),
  node: text(7),
  datacenter: text(8),
  clientAddress: text(9),
  consistency: text(10),
  maxStaleMs: count(11),
});

/** The result of a query, without the instances. */
export interface QueryOutcome {
  readonly service: string;
  /** The TTL of DNS answers as a Go duration; empty: use the agent's setting for the service. */
  readonly dnsTtl: string;
  /** The datacenter of the instances. */
  readonly datacenter: string;
  /** The number of other datacenters that were tried, including the one that had the instances. */
  readonly failoverCount: number;
  readonly lastContactMs: number;
  readonly isLeaderKnown: boolean;
  readonly consistency: string;
  /** Whether instances are missing because the token may not see them. */
  readonly isTrimmed: boolean;
  /** No instance was found, but a datacenter that gave no answer was last known to have the service. */
  readonly isIncomplete?: boolean;
  /** If no instance was found, the datacenters of the failover that gave no answer. */
  readonly unreachable?: readonly string[];
  /** Whether the caller's token has read the instances, and not one of the query. */
  readonly usesCallerToken?: boolean;
}

/** A part of the answer: the first part contains the outcome, each further one some instances. */
export interface QueryPiece {
  readonly outcome: QueryOutcome | undefined;
  readonly instances: readonly ServiceHealth[];
}

/** Codec of the answer to a query. */
export const queryPiecesCodec: Codec<readonly QueryPiece[]> = listCodec(
  messageCodec<QueryPiece>({
    outcome: maybeNested(
      1,
      messageCodec<QueryOutcome>({
        service: text(1),
        dnsTtl: text(2),
        datacenter: text(3),
        failoverCount: count(4),
        lastContactMs: count(5),
        isLeaderKnown: flag(6),
        consistency: text(7),
        isTrimmed: flag(8),
        isIncomplete: maybe(flag(9)),
        unreachable: maybe(texts(10)),
        usesCallerToken: maybe(flag(11)),
      }),
    ),
    instances: nested(2, serviceHealthCodec),
  }),
);
