import type { AnswerMetadata } from '../envelope.js';
import { type CacheValidator, type Freshness, type Lease, Validity } from './cache-validator.js';
import type { RemoteValidatorOptions } from './remote-validator.js';
import type { Moment } from './subscription.js';

/**
 * Tells a client agent whether it may reuse a stale answer that its server has not read from its own
 * state alone. The server reports changes, and passes on the rest of its own lease, so the ages in
 * both caches together stay within one bound.
 */
export class LeasedValidator implements CacheValidator {
  readonly validity: Validity = new Validity();
  readonly id: number;
  readonly #options: RemoteValidatorOptions;
  /** The sending of the call that brought the lease. */
  #asked: Moment;
  #lease: Lease | undefined;

  /** Must be called just before the read is sent, because it records the time of sending. */
  constructor(options: RemoteValidatorOptions) {
    this.#options = options;
    this.id = options.subscription.add(this.validity);
    this.#asked = options.now();
  }

  /** Records the metadata of the read's answer. @returns whether a server tracks the answer. */
  accept({ session, leaseMs, lastContactMs, isLeaderKnown }: AnswerMetadata): boolean {
    const { subscription, now } = this.#options;
    if (session === undefined || leaseMs === undefined) return false;
    if (!subscription.accept(session)) return false;
    this.#lease = { leaseMs, lastContactMs, isLeaderKnown };
    subscription.noteUse(now().atMs);
    return true;
  }

  check(): Freshness | 'unconfirmed' | undefined {
    if (this.validity.status !== 'current') return undefined;
    const { atMs, writeCount } = this.#options.now();
    this.#options.subscription.noteUse(atMs);
    if (writeCount !== this.#asked.writeCount) return 'unconfirmed';
    return this.#freshnessAt(atMs) ?? 'unconfirmed';
  }

  async confirm(): Promise<Freshness | undefined> {
    const { subscription, now } = this.#options;
    subscription.wantLease(this.id, this.#renew);
    const confirmation = await subscription.confirm();
    if (confirmation === undefined || this.validity.status !== 'current') return undefined;
    return this.#freshnessAt(now().atMs);
  }

  admit(): void {
    const { admit, subscription } = this.#options;
    admit();
    subscription.countHit(this.id);
    // The next confirmation renews all answers in use, so that each does not need its own.
    subscription.wantLease(this.id, this.#renew);
  }

  follow(): () => void {
    return this.#options.subscription.follow(this.id);
  }

  release(): void {
    this.#options.subscription.forget(this.id);
    this.validity.report('changed');
  }

  readonly #renew = (lease: Lease | undefined, asked: Moment): void => {
    this.#lease = lease;
    this.#asked = asked;
  };

  #freshnessAt(nowMs: number): Freshness | undefined {
    const { maxStaleMs } = this.#options;
    const ageMs = nowMs - this.#asked.atMs;
    if (this.#lease === undefined || ageMs >= this.#lease.leaseMs) return undefined;
    const lastContactMs = this.#lease.lastContactMs + ageMs;
    if (maxStaleMs > 0 && lastContactMs > maxStaleMs) return undefined;
    return { lastContactMs, isLeaderKnown: this.#lease.isLeaderKnown };
  }
}
