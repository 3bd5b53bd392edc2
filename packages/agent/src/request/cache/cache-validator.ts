import type { Cancel, CancelSignal } from '@konsul/runtime';

/**
 * How a cached answer compares with the answer that a new read would give.
 *
 * - `current`: both are equal.
 * - `outdated`: the content is the same, but the index may have risen. Some answers, such as "no
 *   such key", carry the index of a whole table. A blocking query does not wake for such a change.
 * - `changed`: the content or the caller's rights may differ, or nobody tracks them any more.
 */
export type CacheStatus = 'current' | 'outdated' | 'changed';

/**
 * Tracks whether one cached answer is `current`, `outdated` or `changed`. The status only advances
 * in this order, and never goes back.
 */
export class Validity {
  /** Called whenever the status changes. */
  listener: (() => void) | undefined;
  #status: CacheStatus = 'current';

  get status(): CacheStatus {
    return this.#status;
  }

  report(status: Exclude<CacheStatus, 'current'>): void {
    if (this.#status === status || this.#status === 'changed') return;
    this.#status = status;
    this.listener?.();
  }
}

/** The age of the state that an answer was made from. */
export interface Freshness {
  /** The age of the answering server's state; 0 on the leader. */
  readonly lastContactMs: number;
  readonly isLeaderKnown: boolean;
  /** The time for which a further cache may reuse the answer, unless a change is reported. */
  readonly leaseMs?: number;
}

export type Lease = Required<Freshness>;

/**
 * Tells whether the cached answer to a read may be reused for a caller with the same token and the
 * same consistency mode. If the answer has an `Audience`, that judges the token instead.
 */
export interface CacheValidator {
  readonly validity: Validity;
  /**
   * Checks that the cached answer is still valid: its data, the token's rights and expiry,
   * leadership and freshness. Call it for each request.
   *
   * @returns the answer's current freshness if it is valid, or undefined if it must be read again.
   * `unconfirmed` means that only a server can tell, so call `confirm`.
   */
  check(): Freshness | 'unconfirmed' | undefined;
  /** Like `check`, after asking a server if that is necessary. Never rejects. */
  confirm(signal?: CancelSignal): Promise<Freshness | undefined>;
  /** Counts one request against this agent's rate limit. @throws RequestError RATE_LIMITED */
  admit(): void;
  /** Counts the requests that a client agent has answered from its copy. */
  countHits?(count: number): void;
  /**
   * Asks for changes to be reported immediately, because blocking requests are waiting for one.
   *
   * @returns a function that cancels this.
   */
  follow(): () => void;
  /** Stops watching the data that the answer depends on. The answer then counts as changed. */
  release(): void;
}

/**
 * The callers that get one and the same answer to a read, because nothing in it can be hidden from
 * them. The validator of such an answer watches no token, so ask this for each use (ADR 82).
 */
export interface Audience {
  /** Whether the token may make the read and see all of its answer, by the server's present state. */
  includes(token: string): boolean;
  /** Calls back once, when the token's permissions may have changed. Expiry is no change. */
  watch(token: string, listener: () => void): Cancel;
}
