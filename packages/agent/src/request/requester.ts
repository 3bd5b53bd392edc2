import type { CallProgress } from '@konsul/rpc';
import type { CancelSignal } from '@konsul/runtime';
import type { Audience, CacheValidator, Freshness } from './cache/cache-validator.js';
import type { ReadEndpoint, ServerEndpoint, WriteEndpoint } from './endpoint.js';

export type { Freshness };

/** How strongly a read is guaranteed to see the newest state. */
export type Consistency =
  /** Any server answers whose state is as new as the leader's, which relies on its lease. */
  | 'default'
  /** The leader first confirms with a quorum that it still leads. */
  | 'consistent'
  /** Any server answers from its own state. */
  | 'stale';

/** The options that every request has, whichever interface it arrived through. */
export interface RequestOptions {
  /** The datacenter that is to answer; absent: this one. */
  readonly datacenter?: string;
  /** The caller's token; empty: anonymous. */
  readonly token?: string;
  /** Set by a server that makes this request for a tenant, whose rules and share then apply. */
  readonly tenant?: string | undefined;
  /**
   * The datacenter for which the caller has given the token. A tenant gets the token only if this is
   * its name, so options that are copied for another datacenter take no token there.
   */
  readonly namedDatacenter?: string;
  /**
   * Set it if the caller asks all datacenters. The request is then refused with `LEFT_OUT` or `TENANT`
   * where its token must not go (ADR 55).
   */
  readonly isOverview?: boolean;
  /** Aborting it ends the wait. A write that is under way may still happen. */
  readonly signal?: CancelSignal;
  /** Called while a large request or answer travels between agents, on any hop. */
  readonly onProgress?: ((progress: CallProgress) => void) | undefined;
  /** Called if global data was written, but the datacenter that was asked does not hold it yet. */
  readonly onPending?: () => void;
  /** Whether a write of global data waits for a majority of the datacenters. Other writes are refused. */
  readonly isDurable?: boolean;
  /** Called if a majority of the datacenters holds the write. */
  readonly onDurable?: () => void;
  /** Called if a global write was turned into a rollout, with the rollout's id. */
  readonly onRollout?: (id: string) => void;
  /**
   * Called if the answer lacks items that the caller may not see. It is called for callers
   * without a token only if a region is the cause.
   */
  readonly onTrimmed?: (isByRegion: boolean) => void;
  /** Called with the other datacenters that the answer came through; the last one answered. */
  readonly onRoute?: (route: readonly string[]) => void;
}

export interface ServeOptions extends RequestOptions, CacheOptions {
  /**
   * The consistency mode. It matters only for endpoints that a follower may answer, either while
   * there is no leader or if the caller accepts a stale answer.
   */
  readonly consistency?: Consistency;
  /**
   * Called with the freshness of the answer, for endpoints that a server other than the leader may
   * answer.
   */
  readonly onFreshness?: (freshness: Freshness) => void;
}

/** The options of a read whose caller caches the answer. */
export interface CacheOptions {
  /**
   * Called if the answer may be cached. It receives a `CacheValidator`, which tells whether the
   * answer is still valid. The caller must release the validator, even if the read then fails. Not
   * called for blocking queries or consistent reads. Use it only for
   * endpoints that watch all the state which their access rule reads.
   */
  readonly onValidator?: (validator: CacheValidator) => void;
  /**
   * Set it if the cache can share an answer between tokens. It is called if this server has read the
   * answer from its own state, and has hidden nothing. The validator then watches no permissions.
   */
  readonly onAudience?: ((audience: Audience) => void) | undefined;
  /** The request was already counted against this agent's rate limit. */
  readonly isAdmitted?: boolean;
  /**
   * The time at which the caller asked in vain for a confirmation of its cached answer. Another
   * datacenter has sent the new answer with its reply.
   */
  readonly confirmedSinceMs?: number | undefined;
}

export interface ReadOptions extends RequestOptions, CacheOptions {
  readonly consistency?: Consistency;
  /** Set by a server that reads for another agent, whose writes the answer must show. */
  readonly node?: string | undefined;
  /** Wait until the index of the result is greater than this; 0 or absent: answer at once. */
  readonly minIndex?: number;
  /**
   * The longest wait for `minIndex`, at most 10 minutes. If absent or 0, it is 5 minutes. Jitter is
   * added.
   */
  readonly waitMs?: number;
  /**
   * With `stale`: ask the leader if the answering server has not heard from it for longer than
   * this.
   */
  readonly maxStaleMs?: number;
  /**
   * Whether to receive a long list in parts, which blocks the event loop less and needs little
   * memory.
   */
  readonly inParts?: boolean;
  /**
   * Called when the read has lost its server, and goes on to look for another. A blocking query
   * learns of no change meanwhile.
   */
  readonly onInterrupted?: () => void;
}

/** A result, and how fresh it is. */
export interface ReadAnswer<T> extends Freshness {
  readonly value: T;
  /** The parts of a long list that follow `value`. Only present if `inParts` asked for them. */
  readonly rest?: AsyncIterable<T>;
  /**
   * The weight of the whole list, if it consists of shared parts. These are in memory, so `rest` can
   * be read many times. An unchanged part is usually the same array as in the answer before.
   */
  readonly sharedWeight?: number;
  /** Never 0. */
  readonly index: number;
  /** The consistency mode with which the read was actually answered. */
  readonly consistency: 'leader' | 'consistent' | 'stale';
  /** Whether `onTrimmed` was called. */
  readonly isTrimmed?: boolean;
  readonly isByRegion?: boolean;
}

/**
 * The single entry point for all requests, whichever interface they arrived through. A request is
 * sent to the right datacenter, and there to the leader or to any server. That server checks the
 * caller's rights, runs the endpoint, and waits for a change if the caller asked for that. Client
 * agents limit the requests that they send.
 *
 * Rejections are {@link RequestError}s.
 */
export interface Requester {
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
