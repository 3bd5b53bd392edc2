import type { AnswerMetadata } from '../envelope.js';
import { type CacheValidator, type Freshness, Validity } from './cache-validator.js';
import type { Confirmation, Moment, Subscription } from './subscription.js';

/**
 * How long after a server has confirmed a cached answer it may serve stale reads without another
 * confirmation.
 */
export const STALE_LEASE_MS = 1000;

export interface RemoteValidatorOptions {
  readonly subscription: Subscription;
  /** The `max_stale` of a stale read; 0: no limit. */
  readonly maxStaleMs: number;
  readonly now: () => Moment;
  readonly admit: () => void;
}

/**
 * Tells whether a cached answer from another agent is still valid. A server tracks the answer on
 * this agent's behalf.
 *
 * For a read with default consistency, a server confirms the answer on every use, so it is as
 * fresh as a new read. For a stale read, the answer is reused for a short time without
 * confirmation, since the subscription's long poll reports changes. After a write through this
 * agent, it must be confirmed again.
 */
export class RemoteValidator implements CacheValidator {
  readonly validity: Validity = new Validity();
  readonly id: number;
  readonly admit: () => void;
  readonly #options: RemoteValidatorOptions;
  /** The read itself is the first confirmation of its answer. */
  #read: Confirmation;
  #expiresAtMs = Infinity;

  /** Must be called just before the read is sent, because it records the time of sending. */
  constructor(options: RemoteValidatorOptions) {
    this.#options = options;
    this.admit = options.admit;
    this.id = options.subscription.add(this.validity);
    this.#read = { ...options.now(), lastContactMs: 0, isLeaderKnown: false };
  }

  /** Records the metadata of the read's answer. @returns whether a server tracks the answer. */
  accept({ session, validMs = Infinity, lastContactMs, isLeaderKnown }: AnswerMetadata): boolean {
    this.#read = { ...this.#read, lastContactMs, isLeaderKnown };
    // Measure the token's remaining life from when the read was sent, so that it expires here no
    // later than on the server.
    this.#expiresAtMs = this.#read.atMs + validMs;
    const { subscription, now } = this.#options;
    if (session === undefined || !subscription.accept(session)) return false;
    if (subscription.isStale) subscription.noteUse(now().atMs);
    return true;
  }

  check(): Freshness | 'unconfirmed' | undefined {
    const { subscription, now } = this.#options;
    const { atMs, writeCount } = now();
    if (!this.#holdsAt(atMs)) return undefined;
    if (!subscription.isStale) return 'unconfirmed';
    subscription.noteUse(atMs);
    const { confirmation = this.#read } = subscription;
    const last = confirmation.atMs >= this.#read.atMs ? confirmation : this.#read;
    const ageMs = atMs - last.atMs;
    const lastContactMs = last.lastContactMs + ageMs;
    const isTrusted = ageMs <= STALE_LEASE_MS && last.writeCount === writeCount;
    if (!isTrusted || !this.#allows(lastContactMs)) return 'unconfirmed';
    return { lastContactMs, isLeaderKnown: last.isLeaderKnown };
  }

  async confirm(): Promise<Freshness | undefined> {
    const { subscription, now } = this.#options;
    const confirmation = await subscription.confirm();
    if (confirmation === undefined || !this.#holdsAt(now().atMs)) return undefined;
    return this.#allows(confirmation.lastContactMs) ? confirmation : undefined;
  }

  follow(): () => void {
    return this.#options.subscription.follow(this.id);
  }

  release(): void {
    this.#options.subscription.forget(this.id);
    this.validity.report('changed');
  }

  #holdsAt(nowMs: number): boolean {
    return this.validity.status === 'current' && nowMs < this.#expiresAtMs;
  }

  #allows(lastContactMs: number): boolean {
    const { maxStaleMs } = this.#options;
    return maxStaleMs === 0 || lastContactMs <= maxStaleMs;
  }
}
