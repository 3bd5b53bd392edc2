import type { Clock, Rng } from '@konsul/runtime';
import type { ReadOptions } from '../requester.js';
import type { Freshness, Lease, Validity } from './cache-validator.js';
import {
  type Changes,
  type ChangesRequest,
  randomName,
  type SessionPosition,
} from './changes-endpoint.js';

/** The longest time for which one long poll waits for a change. */
const WATCH_WAIT_MS = 30_000;
/**
 * How long requests wait for the server to confirm a cached answer before they send their own
 * reads.
 */
const TIMEOUT_MS = 500;
/**
 * Once this many answers have been dropped from the cache, the server is told at once rather than
 * with the next call.
 */
const FORGOTTEN_BATCH_COUNT = 256;
/** The subscription ends if this many pile up, because no call gets through. */
const FORGOTTEN_COUNT_MAX = 4096;

/** A point in time on this agent, taken just before a call is sent. */
export interface Moment {
  readonly atMs: number;
  /** The number of writes through this agent that had finished by that time. */
  readonly writeCount: number;
}

/**
 * A server's confirmation that the cached answers were still current at or after a {@link Moment},
 * with the freshness of that server's state.
 */
export interface Confirmation extends Moment, Freshness {}

export interface SubscriptionOptions {
  /** Whether the answers come from stale reads, or else from default reads. */
  readonly isStale: boolean;
  /** Calls `answerChanges`. */
  readonly ask: (request: ChangesRequest, options: ReadOptions) => Promise<Changes & Freshness>;
  readonly now: () => Moment;
  readonly onEnded: () => void;
  /** The agent's subscription for stale reads. A confirmation of default reads confirms it, too. */
  readonly stale?: () => Subscription | undefined;
  readonly clock: Clock;
  readonly rng: Rng;
}

type Renew = (lease: Lease | undefined, asked: Moment) => void;
type Confirmed = (confirmation: Confirmation | undefined) => void;

/**
 * The set of cached answers that one server tracks for this agent. A single call confirms all of
 * them, and a single long poll watches all of them. The subscription outlasts failed calls, but ends
 * permanently if the server does not know its session.
 */
export class Subscription {
  readonly name: string;
  readonly isStale: boolean;
  /** The last confirmation; undefined: there was none. */
  confirmation: Confirmation | undefined;
  readonly #options: SubscriptionOptions;
  readonly #answers = new Map<number, Validity>();
  #session: string | undefined;
  #lastId = 0;
  #seenCount = 0;
  #forgotten: number[] = [];
  /** The answers whose leases the next confirmation renews. */
  #wanted = new Map<number, Renew>();
  readonly #hitCounts = new Map<number, number>();
  #isEnded = false;
  /** The promise shared by all requests that wait for the next confirmation call. */
  #next: { readonly promise: Promise<Confirmation | undefined>; resolve: Confirmed } | undefined;
  #confirming: 'no' | 'yes' | 'overdue' = 'no';
  /** One item for each group of requests that waits for an answer to change. */
  readonly #followers = new Set<{ readonly answerId: number }>();
  #usedAtMs = 0;
  #watch: AbortController | undefined;

  constructor(options: SubscriptionOptions) {
    this.#options = options;
    this.name = randomName(options.rng);
    this.isStale = options.isStale;
  }

  /**
   * Registers an answer before its read is sent, because a change report about it may arrive before
   * the answer itself.
   *
   * @returns the answer's id.
   */
  add(validity: Validity): number {
    this.#lastId += 1;
    this.#answers.set(this.#lastId, validity);
    return this.#lastId;
  }

  /**
   * Records the session id that came with an answer. A different id than before ends the
   * subscription.
   * @returns whether the subscription is still active.
   */
  accept(session: string): boolean {
    this.#session ??= session;
    if (this.#session !== session) this.end();
    return !this.#isEnded;
  }

  wantLease(answerId: number, renew: Renew): void {
    this.#wanted.set(answerId, renew);
  }

  countHit(answerId: number): void {
    this.#hitCounts.set(answerId, (this.#hitCounts.get(answerId) ?? 0) + 1);
  }

  forget(answerId: number): void {
    this.#wanted.delete(answerId);
    if (!this.#answers.delete(answerId) || this.#session === undefined) return;
    this.#forgotten.push(answerId);
    if (this.#answers.size === 0) this.#stopWatching();
    if (this.#forgotten.length >= FORGOTTEN_COUNT_MAX) this.end();
    else if (this.#forgotten.length % FORGOTTEN_BATCH_COUNT === 0) void this.confirm();
  }

  /** Drops an answer that the server has not begun to track, and so need not be told of. */
  discard(answerId: number): void {
    if (this.#answers.delete(answerId) && this.#answers.size === 0) this.#stopWatching();
  }

  /**
   * Asks the server which answers have changed. Resolves once the answers reflect every change that
   * the server had applied when this method was called. Resolves to undefined if the server did not
   * confirm in time.
   *
   * All callers share the next call to the server. They must not join a call that is already in
   * flight, since it may have missed a write that they know of.
   */
  confirm(): Promise<Confirmation | undefined> {
    if (this.#isEnded || this.#confirming === 'overdue') return Promise.resolve(undefined);
    if (this.#next !== undefined) return this.#next.promise;
    const { promise, resolve } = Promise.withResolvers<Confirmation | undefined>();
    this.#next = { promise, resolve };
    if (this.#confirming === 'no') this.#confirmSoon();
    return promise;
  }

  /** Keeps the long poll for changes running. @returns a function that withdraws this request. */
  follow(answerId: number): () => void {
    const follower = { answerId };
    this.#followers.add(follower);
    this.noteUse(this.#options.clock.nowMs());
    return () => void this.#followers.delete(follower);
  }

  /** Records a use, which keeps the long poll for changes running for a while. */
  noteUse(nowMs: number): void {
    this.#usedAtMs = nowMs;
    if (this.#watch === undefined && this.#answers.size > 0) void this.#keepWatching();
  }

  /** Ends the subscription, and marks all its answers as changed. */
  end(): void {
    if (this.#isEnded) return;
    this.#isEnded = true;
    this.#stopWatching();
    this.#options.onEnded();
    const answers = [...this.#answers.values()];
    this.#answers.clear();
    for (const validity of answers) validity.report('changed');
  }

  /**
   * Sends the confirmation call at the end of this turn of the event loop, so that all requests of
   * the turn share it.
   */
  #confirmSoon(): void {
    this.#confirming = 'yes';
    this.#options.clock.defer(() => void this.#confirmNext());
  }

  async #confirmNext(): Promise<void> {
    const { clock } = this.#options;
    const waiting = this.#takeNext();
    const cancel = clock.schedule(clock.nowMs() + TIMEOUT_MS, () => {
      this.#confirming = 'overdue';
      waiting?.(undefined);
      this.#takeNext()?.(undefined);
    });
    const wanted = this.#wanted;
    this.#wanted = new Map();
    const confirmation = await this.#ask({}, wanted).catch(() => undefined);
    cancel();
    if (confirmation !== undefined) this.#note(confirmation);
    waiting?.(confirmation);
    if (this.#next === undefined) this.#confirming = 'no';
    else this.#confirmSoon();
  }

  /** The replies to the calls of both subscriptions can arrive in any order. */
  #note(confirmation: Confirmation): void {
    if (confirmation.atMs >= (this.confirmation?.atMs ?? -Infinity))
      this.confirmation = confirmation;
  }

  #takeNext(): Confirmed | undefined {
    const next = this.#next;
    this.#next = undefined;
    return next?.resolve;
  }

  async #keepWatching(): Promise<void> {
    const watch = new AbortController();
    const { signal } = watch;
    this.#watch = watch;
    try {
      while (!signal.aborted && this.#isWatchWanted()) {
        await this.#ask({ minIndex: 1, waitMs: WATCH_WAIT_MS, signal });
      }
      if (this.#watch === watch) this.#watch = undefined;
    } catch {
      if (!signal.aborted) this.#onWatchFailed();
    }
  }

  /**
   * Without the long poll, waiting requests would miss changes, so they must read again. All other
   * answers stay: none is used without a confirmation, and reading all again would feed an overload.
   */
  #onWatchFailed(): void {
    this.#watch = undefined;
    for (const { answerId } of [...this.#followers]) {
      const validity = this.#answers.get(answerId);
      this.forget(answerId);
      validity?.report('changed');
    }
  }

  #isWatchWanted(): boolean {
    const unusedMs = this.#options.clock.nowMs() - this.#usedAtMs;
    return this.#followers.size > 0 || unusedMs < WATCH_WAIT_MS;
  }

  #stopWatching(): void {
    this.#watch?.abort();
    this.#watch = undefined;
  }

  /**
   * Fetches the server's change reports and applies them to the answers. Returns undefined if the
   * subscription has ended.
   */
  async #ask(
    options: ReadOptions,
    wanted: ReadonlyMap<number, Renew> = new Map(),
  ): Promise<Confirmation | undefined> {
    const { ask, now, isStale } = this.#options;
    const moment = now();
    const forgotten = this.#forgotten;
    this.#forgotten = [];
    const stale = options.minIndex === undefined ? this.#options.stale?.() : undefined;
    const request = {
      subscriber: this.name,
      session: this.#session ?? '',
      isStale,
      seenCount: this.#seenCount,
      forgotten,
      wanted: [...wanted.keys()],
      hits: [...this.#hitCounts].map(([answerId, hitCount]) => ({ answerId, hitCount })),
      stalePosition: stale === undefined ? undefined : stale.#position(),
    };
    this.#hitCounts.clear();
    const reply = await ask(request, options).catch((error: unknown) => {
      this.#forgotten = [...forgotten, ...this.#forgotten];
      throw error;
    });
    if (!reply.isTracked) this.end();
    if (this.#isEnded) return undefined;
    this.#seenCount = Math.max(this.#seenCount, reply.reportCount);
    for (const answerId of reply.outdated) this.#answers.get(answerId)?.report('outdated');
    for (const answerId of reply.changed) {
      const validity = this.#answers.get(answerId);
      this.#answers.delete(answerId);
      validity?.report('changed');
    }
    const leases = new Map(reply.leases?.map((lease) => [lease.answerId, lease]));
    for (const [answerId, renew] of wanted) renew(leases.get(answerId), moment);
    const { lastContactMs, isLeaderKnown } = reply;
    const confirmation = { lastContactMs, isLeaderKnown, ...moment };
    if (stale !== undefined && reply.isStaleConfirmed === true) stale.#note(confirmation);
    return confirmation;
  }

  #position(): SessionPosition | undefined {
    const session = this.#session;
    if (session === undefined) return undefined;
    return { subscriber: this.name, session, seenCount: this.#seenCount };
  }
}
