import { Cancellation, type CancelSignal, type Clock } from '@konsul/runtime/internal';
import { STATES } from '../../core/server-state.js';
import type { Replica } from '../../node/group/replica.js';
import { abortOn, sleep } from '../../node/waiting.js';
import type { WaitOptions } from '../../wait-options.js';
import { type Operation, writtenKeys } from '../core/commands.js';
import type { LocalStore } from './local-store.js';

/** Renewals go on for this long after the last read that needs them. */
const LINGER_MS = 60_000;
/** A shorter bound starts no renewals, which would cost more than the round trips that they save. */
const RENEWED_BOUND_MS_MIN = 100;
const RENEWALS_PER_BOUND = 3;
const PAUSE_MS_MAX = 10_000;
const UNSEEN_COUNT_MAX = 10_000;

export interface ReplicaAgeParts {
  readonly local: LocalStore;
  readonly replica: Replica;
  readonly clock: Clock;
  readonly closing: CancelSignal;
}

/** The moment at which a refresh was asked for. Its answer may have been on its way for any time. */
interface Request {
  readonly number: number;
  readonly nowMs: number;
  /** The monotonic clock stands still while a machine sleeps. */
  readonly wallMs: number;
}

/** Knows how stale this member's replica can be, and keeps that low while the program reads with `maxAgeMs`. */
export class ReplicaAge {
  readonly #parts: ReplicaAgeParts;
  /** The keys of own writes that the replica may lack, each with the number of the last request before. */
  readonly #unseen = new Map<string, number>();
  #requestCount = 0;
  /** Requests up to this number tell nothing new. */
  #outdatedNumber = 0;
  /** The replica holds every write that was answered before this. */
  #confirmed: Request | undefined;
  /** By the shortest bound in use. */
  #renewal = { pauseMs: PAUSE_MS_MAX, endMs: Number.NEGATIVE_INFINITY };
  /** Ends the pause between two renewals. Undefined while none run. */
  #wake: Cancellation | undefined;

  constructor(parts: ReplicaAgeParts) {
    this.#parts = parts;
    parts.local.onChange((keys) => {
      // A repair or a restore may bring an older state.
      if (keys === undefined) this.#forget();
    });
  }

  /** Whether the replica holds this process's writes of a key, and all that were answered `maxAgeMs` ago. */
  isWithin(maxAgeMs: number, key: string): boolean {
    const { clock, replica, closing } = this.#parts;
    const { state } = replica.server.status;
    if (!STATES[state].takesPart || state === 'differs' || state === 'unrepaired') return false;
    if (this.#confirmed === undefined || this.#unseen.has(key) || closing.aborted) return false;
    const { nowMs, wallMs } = this.#confirmed;
    return Math.max(clock.nowMs() - nowMs, clock.wallMs() - wallMs) < maxAgeMs;
  }

  /** Refreshes the replica in the background, so that further reads with this bound need not wait. */
  keepWithin(maxAgeMs: number): void {
    const nowMs = this.#parts.clock.nowMs();
    const pauseMs = Math.min(maxAgeMs / RENEWALS_PER_BOUND, PAUSE_MS_MAX);
    const last = this.#renewal;
    if (maxAgeMs < RENEWED_BOUND_MS_MIN || (pauseMs > last.pauseMs && nowMs < last.endMs)) return;
    this.#renewal = { pauseMs, endMs: nowMs + LINGER_MS };
    if (this.#wake === undefined) void this.#renew();
    else if (pauseMs < last.pauseMs) this.#wake.abort();
  }

  /** As `LocalStore.refresh`. The age then counts from this call. */
  async refresh(options?: WaitOptions): Promise<void> {
    const { clock, local } = this.#parts;
    const request = { number: ++this.#requestCount, nowMs: clock.nowMs(), wallMs: clock.wallMs() };
    await local.refresh(options);
    if (request.number <= this.#outdatedNumber) return;
    this.#confirmed = request;
    this.#outdatedNumber = request.number;
    for (const [key, number] of this.#unseen) {
      if (number >= request.number) break;
      this.#unseen.delete(key);
    }
  }

  /** Takes an operation that may have run, although the replica does not show it. Its keys need a refresh. */
  noteUnseen(operation: Operation): void {
    if (this.#requestCount === 0) return;
    for (const key of writtenKeys(operation)) {
      // The map stays in the order of the numbers.
      this.#unseen.delete(key);
      this.#unseen.set(key, this.#requestCount);
    }
    if (this.#unseen.size > UNSEEN_COUNT_MAX) this.#forget();
  }

  #forget(): void {
    this.#confirmed = undefined;
    this.#outdatedNumber = this.#requestCount;
    this.#unseen.clear();
  }

  async #renew(): Promise<void> {
    const { clock, closing } = this.#parts;
    while (!closing.aborted && clock.nowMs() < this.#renewal.endMs) {
      this.#wake = new Cancellation();
      const stopListening = abortOn(this.#wake, [closing]);
      // A read that finds the replica too old asks by itself, and gets the error.
      await Promise.allSettled([this.refresh(), sleep(clock, this.#renewal.pauseMs, this.#wake)]);
      stopListening();
    }
    this.#wake = undefined;
  }
}
