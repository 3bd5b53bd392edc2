import type { ReadEndpoint, ServerEndpoint, WriteEndpoint } from './endpoint.js';
import type { AnswerBasis, Freshness } from './kept/answer-basis.js';

export type { Freshness };

/** How sure a read must be to see the newest state. */
export type Consistency =
  /** The leader answers from its own state, and relies on its lease. */
  | 'default'
  /** The leader first confirms with a quorum that it still leads. */
  | 'consistent'
  /** Any server answers from its own state. */
  | 'stale';

/** Options of every request, whichever interface it came by. */
export interface RequestOptions {
  /** The datacenter that is to answer; absent: this one. */
  readonly datacenter?: string;
  /** The caller's token; empty: anonymous. */
  readonly token?: string;
  /** Aborting it ends the wait. A write that is under way may still happen. */
  readonly signal?: AbortSignal;
  /** Called if global data was written, but the datacenter that was asked does not hold it yet. */
  readonly onPending?: () => void;
  /** Called if a global write was turned into a rollout, with the rollout's id. */
  readonly onRollout?: (id: string) => void;
  /**
   * Called if the answer lacks items that the caller may not see. It is not called for callers
   * without a token.
   */
  readonly onTrimmed?: () => void;
  /** Called with the other datacenters that the answer came through; the last one answered. */
  readonly onRoute?: (route: readonly string[]) => void;
}

export interface ServeOptions extends RequestOptions {
  /**
   * For endpoints that other servers may answer if there is no leader, or if the caller accepts a
   * stale answer.
   */
  readonly consistency?: Consistency;
  /** Called with the age of such an answer. */
  readonly onFreshness?: (freshness: Freshness) => void;
}

/** Options of a read whose caller gives answers again. */
export interface KeepOptions {
  /**
   * Called with the basis of the answer if the answer may be given again. The caller must release
   * it, even if the read then fails. Blocking queries, consistent reads and reads in other
   * datacenters have none. The endpoint's access rule must read no more of the state than the
   * endpoint watches.
   */
  readonly onBasis?: (basis: AnswerBasis) => void;
  /** The request was already counted against this agent's rate limit. */
  readonly isAdmitted?: boolean;
}

export interface ReadOptions extends RequestOptions, KeepOptions {
  readonly consistency?: Consistency;
  /** Wait until the index of the result is greater than this; 0 or absent: answer at once. */
  readonly minIndex?: number;
  /** Longest wait for that; absent or 0: 5 minutes. The limit is 10 minutes. Jitter is added. */
  readonly waitMs?: number;
  /**
   * With `stale`: ask the leader if the answering server has not heard from it for longer than
   * this.
   */
  readonly maxStaleMs?: number;
  /** Take a long list part by part, which holds up the event loop less and takes little memory. */
  readonly inParts?: boolean;
}

/** A result, and how fresh it is. */
export interface ReadAnswer<T> extends Freshness {
  readonly value: T;
  /** The parts of a long list that follow `value`. Only present if `inParts` asked for them. */
  readonly rest?: AsyncIterable<T>;
  /** Never 0. */
  readonly index: number;
  /** The consistency that the answer really has. */
  readonly consistency: 'leader' | 'consistent' | 'stale';
  /** Whether `onTrimmed` was called. */
  readonly isTrimmed?: boolean;
}

/**
 * The one path of all requests, whichever interface they came by. A request is sent to the right
 * datacenter, and there to the leader or to any server. That server checks the caller's rights,
 * asks the endpoint, and waits for a change if the caller wants it. Client agents limit the
 * requests that they send.
 *
 * Rejections are {@link RequestError}s.
 */
export interface RequestGateway {
  read<Request, Response>(
    endpoint: ReadEndpoint<Request, Response, unknown>,
    request: Request,
    options?: ReadOptions,
  ): Promise<ReadAnswer<Response>>;
  write<Request, Response>(
    endpoint: WriteEndpoint<Request, Response>,
    request: Request,
    options?: RequestOptions,
  ): Promise<Response>;
  /** Asks a server about things outside the replicated state: leader, peers, pools, Raft. */
  serve<Request, Response>(
    endpoint: ServerEndpoint<Request, Response>,
    request: Request,
    options?: ServeOptions,
  ): Promise<Response>;
}
