import { type Cancel, Cancellation, type Clock, type Rng } from '@konsul/runtime/internal';
import type { Answer } from '../answer.js';
import type { Validity } from '../cache/cache-validator.js';
import {
  type Changes,
  type ChangesRequest,
  randomName,
  WANTED_COUNT_MAX,
} from '../cache/changes-endpoint.js';
import type { Call } from '../call.js';
import type { AnswerEnvelope, AnswerMetadata } from '../envelope.js';
import type { ReadOptions } from '../requester.js';
import { UNUSED_MS_MAX } from './follow-policy.js';
import { RoundTrips, type SourceConfirmation } from './freshness-rules.js';

/** A confirmation that takes a quarter of a second longer than usual still renews a lease in time. */
const RENEWAL_MS = 750;
const WATCH_WAIT_MS = 30_000;
/** Default reads wait this long and two round trips for a confirmation, and are then forwarded. */
const PATIENCE_MS = 500;
/** The most open confirmations. They overlap, since waiting for one would add a round trip. */
const OPEN_COUNT_MAX = { stale: 4, default: 256 } as const;

/** An answer of another datacenter, whose changes its source reports to this server. */
export interface FollowedAnswer {
  readonly id: number;
  /** Equal for all reads that may get this answer. */
  readonly key: string;
  /** Like `key`, whichever parts of a list the caller holds. */
  readonly question: string;
  readonly source: Source;
  /** The read, without any reference to its first caller. */
  readonly call: Call;
  /** The token with which the read left this datacenter. */
  readonly tokenAbroad: string;
  readonly fetchedAtMs: number;
  /** One for each cache above that holds this answer. */
  readonly holders: Set<Validity>;
  /** Undefined while it is fetched, and after it was dropped. */
  content: FollowedContent | undefined;
  bytes: number;
  usedAtMs: number;
  hitCount: number;
}

export interface FollowedContent {
  readonly answer: Answer;
  /** The read is the first confirmation of its answer. */
  readonly read: SourceConfirmation;
  /** The end of the token's life. */
  readonly expiresAtMs: number;
}

/** The reason why an answer is not followed any more. `lost`: its source does not track it. */
export type DropReason = 'changed' | 'unused' | 'lost';

export interface SourceOptions {
  readonly isStale: boolean;
  /** Calls `answerChanges` in the other datacenter. */
  readonly ask: (request: ChangesRequest, options: ReadOptions) => Promise<Answer>;
  /** The round trip of the best route, which limits the first measurement. */
  readonly roundTripMs: () => number;
  readonly onDropped: (followed: FollowedAnswer, reason: DropReason) => void;
  /** Gets the new answer that came with the report of a change. */
  readonly onReplaced: (followed: FollowedAnswer, answer: AnswerEnvelope, sentAtMs: number) => void;
  readonly onEnded: () => void;
  readonly clock: Clock;
  readonly rng: Rng;
}

/** The default reads that share one confirmation. */
interface Batch {
  readonly wanted: Map<number, FollowedAnswer>;
  readonly isConfirmed: Promise<boolean>;
}

/**
 * A session at one server of another datacenter, over one route, with the answers that it tracks.
 * Stale answers are confirmed ahead of their reads, and default ones for each read. Any failure ends
 * the session.
 */
export class Source {
  readonly name: string;
  readonly isStale: boolean;
  /** The confirmation that was sent last, among those that were answered. */
  confirmation: SourceConfirmation | undefined;
  readonly roundTrips: RoundTrips = new RoundTrips();
  readonly #options: SourceOptions;
  readonly #answers = new Map<number, FollowedAnswer>();
  readonly #ended = new Cancellation();
  #session: string | undefined;
  #route: string | undefined;
  #lastId = 0;
  #seenCount = 0;
  #forgotten: number[] = [];
  #batch: Batch | undefined;
  #openCount = 0;
  #overdueCount = 0;
  #addedAtMs = 0;
  #watch: Cancellation | undefined;
  #cancelTick: Cancel;

  constructor(options: SourceOptions) {
    this.#options = options;
    this.name = randomName(options.rng);
    this.isStale = options.isStale;
    this.#cancelTick = this.#tickLater();
  }

  nextId(): number {
    this.#lastId += 1;
    return this.#lastId;
  }

  /** Call it before the read is sent, because the report of a change may overtake the answer. */
  add(followed: FollowedAnswer): void {
    this.#answers.set(followed.id, followed);
    this.#addedAtMs = followed.fetchedAtMs;
  }

  /** Takes the metadata of a tracked read. @returns whether its answer is still followed. */
  accept(followed: FollowedAnswer, { session, route }: AnswerMetadata): boolean {
    if (this.#session === undefined) {
      const { clock, roundTripMs } = this.#options;
      this.#session = session;
      this.#route = route?.join();
      this.roundTrips.begin(clock.nowMs() - followed.fetchedAtMs, roundTripMs());
    }
    if (this.#session !== session || this.#route !== route?.join()) this.end();
    return this.#answers.has(followed.id);
  }

  /** Has changes of stale answers reported at once. */
  watch(): void {
    if (this.isStale && this.#watch === undefined) void this.#keepWatching();
  }

  /** Stops following an answer, and tells the source with the next call. */
  forget(followed: FollowedAnswer, reason: DropReason): void {
    if (this.#drop(followed.id, reason)) this.#forgotten.push(followed.id);
    if (this.#answers.size === 0 && this.#session === undefined) this.end();
  }

  /**
   * Resolves to true once every change that was acknowledged before this call has been reported. The
   * callers of one turn share a call. None may join a call that has left.
   */
  confirm(followed: FollowedAnswer): Promise<boolean> {
    if (this.#batch === undefined || this.#batch.wanted.size >= WANTED_COUNT_MAX) {
      const isBusy = this.#overdueCount > 0 || this.#openCount >= OPEN_COUNT_MAX.default;
      if (isBusy) return Promise.resolve(false);
      const wanted = new Map<number, FollowedAnswer>();
      const isConfirmed = new Promise<boolean>((resolve) =>
        this.#options.clock.defer(() => void this.#confirmBatch(wanted, resolve)),
      );
      this.#batch = { wanted, isConfirmed };
    }
    this.#batch.wanted.set(followed.id, followed);
    return this.#batch.isConfirmed;
  }

  end(): void {
    if (this.#ended.aborted) return;
    this.#ended.abort();
    this.#watch?.abort();
    this.#cancelTick();
    this.#options.onEnded();
    for (const id of this.#answers.keys()) this.#drop(id, 'lost');
  }

  #drop(id: number, reason: DropReason): boolean {
    const followed = this.#answers.get(id);
    if (followed === undefined) return false;
    this.#answers.delete(id);
    this.#options.onDropped(followed, reason);
    return true;
  }

  #tickLater(): Cancel {
    const { clock } = this.#options;
    return clock.schedule(clock.nowMs() + RENEWAL_MS, () => this.#tick(clock.nowMs()));
  }

  #tick(nowMs: number): void {
    this.#cancelTick = this.#tickLater();
    for (const followed of this.#answers.values()) {
      if (nowMs - followed.usedAtMs >= UNUSED_MS_MAX) this.forget(followed, 'unused');
    }
    if (this.#session === undefined) return;
    const isEmpty = this.#answers.size === 0;
    if (isEmpty) this.#watch?.abort();
    const isDue = (this.isStale && !isEmpty) || this.#forgotten.length > 0;
    if (isDue && this.#openCount < OPEN_COUNT_MAX.stale) void this.#confirm(new Map());
    else if (isEmpty && nowMs - this.#addedAtMs >= UNUSED_MS_MAX) this.end();
  }

  async #confirmBatch(wanted: Batch['wanted'], resolve: (is: boolean) => void): Promise<void> {
    const { clock } = this.#options;
    if (this.#batch?.wanted === wanted) this.#batch = undefined;
    // The source drops the read of an answer whose change is acknowledged, so it could send no new one.
    if (![...wanted.keys()].some((id) => this.#answers.has(id))) return resolve(false);
    let isOverdue = false;
    const cancel = clock.schedule(clock.nowMs() + PATIENCE_MS + 2 * this.roundTrips.lastMs, () => {
      isOverdue = true;
      this.#overdueCount += 1;
      resolve(false);
    });
    resolve(await this.#confirm(wanted));
    cancel();
    if (isOverdue) this.#overdueCount -= 1;
  }

  async #confirm(wanted: Batch['wanted']): Promise<boolean> {
    this.#openCount += 1;
    await this.#ask(wanted, { signal: this.#ended }).catch(() => this.end());
    this.#openCount -= 1;
    return !this.#ended.aborted;
  }

  async #keepWatching(): Promise<void> {
    const signal = new Cancellation();
    this.#watch = signal;
    try {
      while (!signal.aborted && this.#answers.size > 0) {
        await this.#ask(new Map(), { minIndex: 1, waitMs: WATCH_WAIT_MS, signal });
      }
    } catch {
      if (!signal.aborted) this.end();
    }
    this.#watch = undefined;
  }

  async #ask(wanted: Batch['wanted'], options: ReadOptions): Promise<void> {
    const { ask, onReplaced, clock } = this.#options;
    const sentAtMs = clock.nowMs();
    const request = {
      subscriber: this.name,
      session: this.#session ?? '',
      isStale: this.isStale,
      seenCount: this.#seenCount,
      forgotten: this.#forgotten.splice(0),
      wanted: [...wanted.keys()],
    };
    const reply = await ask(request, options);
    const changes = (await reply.value()) as Changes;
    const { route = [], lastContactMs, isLeaderKnown } = reply.metadata;
    if (!changes.isTracked || route.join() !== this.#route) this.end();
    if (this.#ended.aborted) return;
    this.#seenCount = Math.max(this.#seenCount, changes.reportCount);
    for (const id of changes.changed) this.#drop(id, 'changed');
    for (const id of changes.outdated) if (this.#drop(id, 'changed')) this.#forgotten.push(id);
    for (const { answerId, answer } of changes.replacements ?? []) {
      const followed = wanted.get(answerId);
      if (followed !== undefined) onReplaced(followed, { ...answer, route }, sentAtMs);
    }
    if (options.minIndex === undefined) this.roundTrips.note(clock.nowMs() - sentAtMs);
    if (sentAtMs > (this.confirmation?.sentAtMs ?? -Infinity)) {
      this.confirmation = { sentAtMs, lastContactMs, isLeaderKnown };
    }
  }
}
