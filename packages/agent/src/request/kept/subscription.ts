import type { Clock, Rng } from '@konsul/runtime';
import type { ReadOptions } from '../gateway.js';
import type { Freshness, Validity } from './answer-basis.js';
import type { Changes, ChangesRequest } from './changes-endpoint.js';
import { randomName } from './random-name.js';

/** How long the shared watch waits for a change in one call. */
const WATCH_WAIT_MS = 30_000;
/** How long requests wait for a confirmation before they send reads of their own. */
const PATIENCE_MS = 500;
/** The server is told about forgotten answers at the latest when there are this many. */
const FORGOTTEN_COUNT_MAX = 256;

/** A moment at this agent, just before a call was sent. */
export interface Moment {
  readonly atMs: number;
  /** How many writes through this agent had ended by then. */
  readonly writeCount: number;
}

/** A server's statement that answers were current after some moment, and the age of its state. */
export interface Confirmation extends Moment, Freshness {}

export interface SubscriptionOptions {
  /** Whether the answers are those of stale reads. Otherwise the leader tracks them. */
  readonly isStale: boolean;
  /** Calls `answerChanges`. */
  readonly ask: (request: ChangesRequest, options: ReadOptions) => Promise<Changes & Freshness>;
  readonly now: () => Moment;
  readonly onEnded: () => void;
  readonly clock: Clock;
  readonly rng: Rng;
}

type Confirmed = (confirmation: Confirmation | undefined) => void;

/**
 * The answers that one server tracks for this agent. One call confirms all of them, and one waiting
 * call watches all of them. The subscription ends for good when the server does not know its session.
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
  #isEnded = false;
  /** The requests that wait for the next call that confirms. */
  #next: { readonly promise: Promise<Confirmation | undefined>; resolve: Confirmed } | undefined;
  #confirming: 'no' | 'yes' | 'overdue' = 'no';
  #followerCount = 0;
  #usedAtMs = 0;
  #watch: AbortController | undefined;

  constructor(options: SubscriptionOptions) {
    this.#options = options;
    this.name = randomName(options.rng);
    this.isStale = options.isStale;
  }

  /**
   * Adds an answer before its read is sent, because a report about it may overtake the answer.
   *
   * @returns its id.
   */
  add(validity: Validity): number {
    this.#lastId += 1;
    this.#answers.set(this.#lastId, validity);
    return this.#lastId;
  }

  /** Takes note of the session that an answer names. @returns whether it is this subscription's. */
  accept(session: string): boolean {
    this.#session ??= session;
    if (this.#session !== session) this.end();
    return !this.#isEnded;
  }

  forget(answerId: number): void {
    if (!this.#answers.delete(answerId) || this.#session === undefined) return;
    this.#forgotten.push(answerId);
    if (this.#answers.size === 0) this.#stopWatching();
    else if (this.#forgotten.length >= FORGOTTEN_COUNT_MAX) void this.confirm();
  }

  /**
   * Resolves when all changes that the server had applied at the time of this call are reported to
   * their answers. Undefined: the server did not confirm in time.
   *
   * All callers share the next call to the server. They must not share one that is already under
   * way, since it may have missed a write that they know of.
   */
  confirm(): Promise<Confirmation | undefined> {
    if (this.#isEnded || this.#confirming === 'overdue') return Promise.resolve(undefined);
    if (this.#next !== undefined) return this.#next.promise;
    let resolve: Confirmed = () => undefined;
    const promise = new Promise<Confirmation | undefined>((settle) => {
      resolve = settle;
    });
    this.#next = { promise, resolve };
    if (this.#confirming === 'no') this.#confirmSoon();
    return promise;
  }

  /** Keeps the shared watch open. @returns a function that ends it. */
  follow(): () => void {
    this.#followerCount += 1;
    this.noteUse(this.#options.clock.nowMs());
    return () => {
      this.#followerCount -= 1;
    };
  }

  /** Keeps the shared watch open for a while. */
  noteUse(nowMs: number): void {
    this.#usedAtMs = nowMs;
    if (this.#watch === undefined && this.#answers.size > 0) void this.#keepWatching();
  }

  /** Marks all answers as changed. */
  end(): void {
    if (this.#isEnded) return;
    this.#isEnded = true;
    this.#stopWatching();
    this.#options.onEnded();
    const answers = [...this.#answers.values()];
    this.#answers.clear();
    for (const validity of answers) validity.report('changed');
  }

  /** Waits for the end of this turn of the event loop, so that its requests share the call. */
  #confirmSoon(): void {
    this.#confirming = 'yes';
    setImmediate(() => void this.#confirmNext());
  }

  async #confirmNext(): Promise<void> {
    const { clock } = this.#options;
    const waiting = this.#takeNext();
    const cancel = clock.schedule(clock.nowMs() + PATIENCE_MS, () => {
      this.#confirming = 'overdue';
      waiting?.(undefined);
      this.#takeNext()?.(undefined);
    });
    const confirmation = await this.#ask({}).catch(() => undefined);
    cancel();
    this.confirmation = confirmation ?? this.confirmation;
    waiting?.(confirmation);
    if (this.#next === undefined) this.#confirming = 'no';
    else this.#confirmSoon();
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
    } catch {
      // Without the watch, waiting requests would miss changes. They read again, and so get the error.
      if (!signal.aborted) this.end();
    }
    if (this.#watch === watch) this.#watch = undefined;
  }

  #isWatchWanted(): boolean {
    const unusedMs = this.#options.clock.nowMs() - this.#usedAtMs;
    return this.#followerCount > 0 || unusedMs < WATCH_WAIT_MS;
  }

  #stopWatching(): void {
    this.#watch?.abort();
    this.#watch = undefined;
  }

  /** Asks the server for its reports, and passes them on. Undefined: the subscription has ended. */
  async #ask(options: ReadOptions): Promise<Confirmation | undefined> {
    const { ask, now, isStale } = this.#options;
    const moment = now();
    const forgotten = this.#forgotten;
    this.#forgotten = [];
    const names = { subscriber: this.name, session: this.#session ?? '' };
    const reply = await ask({ ...names, isStale, seenCount: this.#seenCount, forgotten }, options);
    if (!reply.isTracked) this.end();
    if (this.#isEnded) return undefined;
    this.#seenCount = Math.max(this.#seenCount, reply.reportCount);
    for (const answerId of reply.outdated) this.#answers.get(answerId)?.report('outdated');
    for (const answerId of reply.changed) {
      const validity = this.#answers.get(answerId);
      this.#answers.delete(answerId);
      validity?.report('changed');
    }
    const { lastContactMs, isLeaderKnown } = reply;
    return { ...moment, lastContactMs, isLeaderKnown };
  }
}
