import { Cancellation, type CancelSignal, type Endpoint } from '@konsul/runtime/internal';
import { ClusterError, isClusterError, reasonOf } from '../../errors.js';
import { sleep, unlessEnded } from '../../node/waiting.js';
import { type DialParts, dialMember, type Link } from './dial-member.js';

/** A client that has never had a link fails after this time, so that a script says why at once. */
const FIRST_LINK_MS = 2_000;
/** It waits longer for members that run, since they may be founding the store. */
const FOUNDING_MS = 5_000;
const PAUSE_MS_MIN = 50;
const PAUSE_MS_MAX = 1_000;

export function clientClosed(): ClusterError {
  return new ClusterError('CLOSED', 'the client has been closed');
}

/** Keeps one link to one member while calls need it. Behind one address, each dial may reach another. */
export class MemberLink {
  /** The reason of the last failure, until a call succeeds. */
  problem: string | undefined;
  readonly #parts: DialParts;
  readonly #onLink: (link: Link) => void;
  readonly #closed = new Cancellation();
  #link: Link | undefined;
  #dialling: Promise<Link | undefined> | undefined;
  #avoided: Endpoint | undefined;
  #waiterCount = 0;

  constructor(parts: DialParts, onLink: (link: Link) => void) {
    this.#parts = parts;
    this.#onLink = onLink;
  }

  get current(): Link | undefined {
    return this.#link;
  }

  get closed(): CancelSignal {
    return this.#closed;
  }

  /**
   * @returns undefined once `end` has fired.
   * @throws ClusterError CLOSED, INVALID_CONFIG, and the cause if no member has ever answered
   */
  async get(end: Cancellation): Promise<Link | undefined> {
    this.#waiterCount += 1;
    try {
      while (this.#link === undefined && !end.aborted) {
        if (this.#closed.aborted) throw clientClosed();
        this.#dialling ??= this.#dial().finally(() => {
          this.#dialling = undefined;
        });
        await unlessEnded(this.#dialling, end);
      }
      return end.aborted ? undefined : this.#link;
    } catch (error) {
      if (end.aborted) return undefined;
      throw error;
    } finally {
      this.#waiterCount -= 1;
    }
  }

  /** Ends a link with its open calls, unless another call has done that already. */
  drop(link: Link): void {
    if (this.#link !== link) return;
    this.#link = undefined;
    this.#avoided = link.peer;
    void link.pool.close();
  }

  async close(): Promise<void> {
    const link = this.#link;
    this.#closed.abort();
    this.#link = undefined;
    await Promise.allSettled([link?.pool.close(), this.#dialling]);
  }

  async #dial(): Promise<Link | undefined> {
    const { clock, rng } = this.#parts.host;
    const startMs = clock.nowMs();
    for (let pauseMs = PAUSE_MS_MIN; ; pauseMs = Math.min(2 * pauseMs, PAUSE_MS_MAX)) {
      try {
        const link = await dialMember(this.#parts, this.#avoided, this.#closed);
        if (this.#closed.aborted) return void link.pool.close();
        this.#link = link;
        this.#onLink(link);
        return link;
      } catch (error) {
        this.problem = reasonOf(error);
        this.#giveUp(error, clock.nowMs() - startMs);
      }
      // The clients of a member that has gone must not all come back at one moment.
      await sleep(clock, pauseMs * (0.5 + rng.uint32() / 2 ** 32), this.#closed);
      if (this.#waiterCount === 0 || this.#closed.aborted) return undefined;
    }
  }

  /** Throws unless another round of dials is worth it. */
  #giveUp(error: unknown, waitedMs: number): void {
    if (this.#closed.aborted) return;
    if (!isClusterError(error) || error.code === 'INVALID_CONFIG') throw error;
    if (this.#avoided !== undefined) return;
    if (error.code === 'TIMEOUT') {
      if (waitedMs >= FOUNDING_MS) throw new ClusterError('UNREACHABLE', error.detail);
    } else if (waitedMs >= FIRST_LINK_MS || error.code === 'WRONG_SECRET') throw error;
  }
}
