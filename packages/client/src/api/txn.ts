import type { Node } from './catalog.js';
import type { HealthCheck } from './check.js';
import type { KvPair } from './kv.js';
import type { NodeService } from './service.js';
import type { Base64, ConsistencyQuery, ReadMetadata, Uint64 } from './shared.js';

/** The action of an operation on a key. */
export type KvVerb =
  | 'set'
  | 'cas'
  | 'lock'
  | 'unlock'
  | 'get'
  | 'get-or-empty'
  | 'get-tree'
  | 'check-index'
  | 'check-session'
  | 'check-not-exists'
  | 'delete'
  | 'delete-tree'
  | 'delete-cas';

/** The action of an operation in the catalog. `cas` and `delete-cas` compare the `ModifyIndex`. */
export type CatalogVerb = 'get' | 'set' | 'cas' | 'delete' | 'delete-cas';

/** An operation on a key. */
export interface KvTxnOp {
  readonly Verb: KvVerb;
  readonly Key: string;
  readonly Value?: Base64 | null;
  readonly Flags?: Uint64;
  /** The `ModifyIndex` that `cas`, `delete-cas` and `check-index` expect. */
  readonly Index?: Uint64;
  /** The session for `lock`, `unlock` and `check-session`. */
  readonly Session?: string;
}

/** An operation on a node. */
export interface NodeTxnOp {
  readonly Verb: CatalogVerb;
  readonly Node: Partial<Node>;
}

/** An operation on an instance of a service. */
export interface ServiceTxnOp {
  readonly Verb: CatalogVerb;
  /** The name of the instance's node. */
  readonly Node: string;
  readonly Service: Partial<NodeService>;
}

/** An operation on a check. */
export interface CheckTxnOp {
  readonly Verb: CatalogVerb;
  readonly Check: Partial<HealthCheck>;
}

/** The operation that ends a session. */
export interface SessionTxnOp {
  readonly Verb: 'delete';
  readonly Session: { readonly ID: string };
}

/** An operation of a transaction. It has exactly one of these fields. */
export interface TxnOp {
  readonly KV?: KvTxnOp;
  readonly Node?: NodeTxnOp;
  readonly Service?: ServiceTxnOp;
  readonly Check?: CheckTxnOp;
  readonly Session?: SessionTxnOp;
}

/** A record that a transaction found or wrote. It has one of these fields. */
export interface TxnResult {
  /** Its `Value` is null unless the operation reads the key. */
  readonly KV?: KvPair;
  readonly Node?: Node;
  readonly Service?: NodeService;
  readonly Check?: HealthCheck;
}

/** The reason why an operation failed. */
export interface TxnError {
  /** The operation's position in the request, from 0. */
  readonly OpIndex: number;
  readonly What: string;
}

/** The answer to a transaction. It has the fields of a read if no operation writes. */
export interface TxnResponse extends Partial<ReadMetadata> {
  /** Null if the transaction failed. */
  readonly Results: readonly TxnResult[] | null;
  /** Null if the transaction succeeded. */
  readonly Errors: readonly TxnError[] | null;
}

/** The route of transactions. */
export interface TxnRoutes {
  /** Answers 409 if an operation fails. No operation has an effect then. */
  'PUT /v1/txn': {
    query: ConsistencyQuery;
    body: readonly TxnOp[];
    response: TxnResponse;
    errorResponse: TxnResponse;
  };
}
