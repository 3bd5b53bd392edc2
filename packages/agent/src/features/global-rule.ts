import type { WriteOperation } from '@konsul/replicator/core';
import type { AccessRule } from '../request/access-rule.js';
import type { WriteEndpoint } from '../request/endpoint.js';
import type { ByteString } from '../store/byte-string.js';
import type { Codec } from '../store/codec.js';
import type { CommandFailure } from '../store/command-failure.js';
import type { Indexed } from '../store/indexed.js';
import type { State } from '../store/state.js';
import type { StateTransaction } from '../store/state-transaction.js';

declare module '../request/endpoint.js' {
  interface ReadEndpoint<Request, Response, Found> {
    /** Whether a request names global data. A consistent read of it asks the elected primary. */
    readsGlobal?(request: Request): boolean;
    /** Whether that data is keys, for which a secondary also asks a primary that is not elected. */
    readonly isOfKeys?: boolean;
    /**
     * How a request depends on global data, for a datacenter that may lack it. Undefined: the request
     * is answered there as usual. Default: `list` for the requests that `readsGlobal` names.
     */
    globalRead?(request: Request): GlobalRead | undefined;
  }

  interface WriteEndpoint<Request, Response> {
    /** How the federation's primary executes requests about global data. */
    readonly global?: GlobalRule<Request, Response>;
    /**
     * Returns the writes to global keys that a lock request makes. Such a request goes directly into
     * the primary's own log, so these operations are only used to check the limits on global data.
     */
    lockedGlobal?(request: Request): readonly WriteOperation[];
    /** Whether the command itself writes global data in a primary, and so needs that primary's lease. */
    readonly mayWriteGlobal?: boolean;
  }
}

/**
 * `item`: the answer is one item that may be global, or else undefined or an empty array.
 * `list`: the answer depends on any number of global items.
 */
export type GlobalRead = 'item' | 'list';

/**
 * A global item that a request names, or all items below a prefix. The result of a `change` depends
 * on the item's present value; that of an `overwrite` does not.
 */
export type Subject =
  | { readonly type: 'read' | 'change' | 'overwrite'; readonly key: ByteString }
  | { readonly type: 'read-tree' | 'delete-tree'; readonly prefix: ByteString };

/**
 * How a federation executes the requests of an endpoint. All functions are pure. They decide in the
 * primary's log, so a change of their results needs a new log format, as for any reducer.
 */
export interface GlobalRule<Request, Response> {
  /**
   * Set if no log can name the request. The caller's datacenter then plans it on its own copy, and
   * the primary writes the items if they still have the same versions.
   */
  readonly isPlannedOnCopy?: boolean;
  /** Whether the request is about global data. Default: always. */
  isGlobal?(request: Request, state: State): boolean;
  /** The items that the request names, even those that it would leave as they are. */
  subjects(request: Request, state: State): readonly Subject[];
  /** Runs the reducer that executes the request outside a federation. */
  run(transaction: StateTransaction, request: Request, nowMs: number): Response | CommandFailure;
  /**
   * Whether the request can take access away. With automatic failover such a request is always
   * durable, since losing it would give the access back. Default: it cannot.
   */
  mayRevoke?(request: Request): boolean;
  /** Whether the request takes or releases a lock on a global key, which the primary does in its own log. */
  isAboutLock?(request: Request): boolean;
  /** Whether such a request can give the lock a holder, unlike one that only releases or checks it. */
  takesLock?(request: Request): boolean;
  /** Whether the request's conditions held. Default: they did. */
  isMet?(response: Response): boolean;
  /** Replaces each modify index that the request compares with, always in the same order. */
  mapIndexes?(request: Request, map: (key: ByteString, index: number) => number): Request;
  /** Replaces the indexes of each row in a response, always in the same order. */
  mapRows?(response: Response, map: MapRow, request: Request): Response;
  /** Checks the request against data that only the caller's datacenter has. */
  localProblem?(request: Request, state: State): CommandFailure | undefined;
  /**
   * Returns the change of a request that only denies access, without its conditions. Such a request
   * does not wait for a rollout of its subjects: the change is made to the rollout's values, too.
   */
  denialOf?(request: Request): ((transaction: StateTransaction) => void) | undefined;
  /**
   * Returns the request without a condition that holds on a value which a rollout has staged in the
   * caller's datacenter. Planning never sees that value, so the condition would fail there.
   */
  withoutStagedCondition?(request: Request, shown: State): Request;
  /**
   * Where the primary does not execute requests, those with the same queue name are planned one
   * after the other, so that each sees the result of the one before.
   */
  queueName?(request: Request): string;
}

/** Returns the indexes to show for the row of a global item. */
export type MapRow = (key: ByteString, row: Indexed) => Indexed;

/** An endpoint whose requests can change global data. */
export interface GlobalEndpoint<Request = unknown, Response = unknown> {
  readonly name: string;
  readonly rule: AccessRule<Request, Response>;
  readonly request: Codec<Request>;
  readonly response: Codec<Response>;
  readonly global: GlobalRule<Request, Response>;
  /** Validates a request, and encodes the entry that would execute it outside a federation. */
  command?(request: Request, facts?: undefined, state?: State): CommandFailure | Uint8Array;
}

/** A write endpoint whose requests can change global data. */
export type GlobalWriteEndpoint<Request, Response> = WriteEndpoint<Request, Response> & {
  readonly global: GlobalRule<Request, Response>;
};

/** Whether the requests of an endpoint can change global data. */
export function hasGlobalRule<
  Of extends { readonly name: string; readonly global?: GlobalRule<unknown, unknown> },
>(endpoint: Of): endpoint is Of & Pick<GlobalEndpoint, 'global'> {
  return endpoint.global !== undefined;
}
