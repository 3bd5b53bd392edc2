/**
 * How an earlier answer compares with one that would be made now.
 *
 * - `current`: both are equal.
 * - `outdated`: only the index may have risen. Some answers, such as "no such key", carry the index
 *   of a whole table. A blocking query does not wake for that.
 * - `changed`: the content or the caller's rights may differ, or nobody tracks them any more.
 */
export type Standing = 'current' | 'outdated' | 'changed';

/** The standing of one answer. It never goes back. */
export class Validity {
  /** Called whenever the standing has moved on. */
  listener: (() => void) | undefined;
  #standing: Standing = 'current';

  get standing(): Standing {
    return this.#standing;
  }

  report(standing: Exclude<Standing, 'current'>): void {
    if (this.#standing === standing || this.#standing === 'changed') return;
    this.#standing = standing;
    this.listener?.();
  }
}

/** The age of the state that an answer was made from. */
export interface Freshness {
  /** Time since the answering server heard from the leader; 0 on the leader. */
  readonly lastContactMs: number;
  readonly isLeaderKnown: boolean;
}

/**
 * Tells whether the answer to a read may be given again, to a caller with the same token and the
 * same consistency mode.
 */
export interface AnswerBasis {
  readonly validity: Validity;
  /**
   * Checks the data, the token's rights and expiry, leadership and freshness. Call it for each
   * request.
   *
   * @returns the present age of the answer; `unconfirmed`: only a server can tell, so call
   * `confirm`; undefined: read again.
   */
  check(): Freshness | 'unconfirmed' | undefined;
  /** Like `check`, after asking a server if that is necessary. Never rejects. */
  confirm(): Promise<Freshness | undefined>;
  /** Counts one request against this agent's rate limit. @throws RequestError RATE_LIMITED */
  admit(): void;
  /**
   * Has every change reported at once, because requests wait for one.
   *
   * @returns a function that ends it.
   */
  follow(): () => void;
  /** Ends the watches behind the answer, which then counts as changed. */
  release(): void;
}
