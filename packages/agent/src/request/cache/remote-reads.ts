import type { Clock, Rng } from '@konsul/runtime';
import type { Answer } from '../answer.js';
import { freshnessOf } from '../answering-server.js';
import { type Call, isRepeatable } from '../call.js';
import { AGE_MS_MAX } from '../far/freshness-rules.js';
import type { ServerRole } from '../server-role.js';
import { LeasedValidator } from './leased-validator.js';
import { RemoteValidator } from './remote-validator.js';
import { type Moment, Subscription, type SubscriptionOptions } from './subscription.js';

export interface RemoteReadsOptions {
  readonly ask: SubscriptionOptions['ask'];
  /** The server's role. Undefined on a client agent. */
  readonly role: ServerRole | undefined;
  readonly clock: Clock;
  readonly rng: Rng;
}

/**
 * Sends reads and asks the answering server to track them, so that this agent can cache the
 * answers. A follower is its own answering server for default reads, unless it passes them on.
 */
export class RemoteReads {
  readonly #options: RemoteReadsOptions;
  /** The subscriptions, by whether they are for stale reads. */
  readonly #subscriptions = new Map<boolean, Subscription>();
  #writeCount = 0;
  #farWriteAtMs = -Infinity;

  constructor(options: RemoteReadsOptions) {
    this.#options = options;
  }

  /**
   * Call this when a write through this agent has finished, so that later stale reads check with a
   * server first.
   */
  noteWrite(isElsewhere: boolean): void {
    this.#writeCount += 1;
    if (isElsewhere) this.#farWriteAtMs = this.#options.clock.nowMs();
  }

  /** Tells a server of a recent write to another datacenter, which may have passed another server. */
  withWriteAge(call: Call): Call {
    const writeAgeMs = Math.floor(this.#options.clock.nowMs() - this.#farWriteAtMs);
    return writeAgeMs < AGE_MS_MAX && isRepeatable(call.endpoint)
      ? call.with({ writeAgeMs })
      : call;
  }

  /**
   * Sends a read. If a server tracks the answer, the caller gets an `CacheValidator` with which it can
   * cache the answer.
   *
   * @param admit - counts one request against this agent's rate limit.
   * @param isLeased - whether the answer comes from another datacenter, or is computed by the server.
   */
  async read(
    call: Call,
    send: (call: Call) => Promise<Answer>,
    admit: () => void,
    isLeased: boolean,
  ): Promise<Answer> {
    const { consistency, maxStaleMs } = freshnessOf(call);
    const subscription = this.#subscriptionFor(consistency === 'stale');
    const options = { subscription, maxStaleMs, now: this.#now, admit };
    const validator = isLeased ? new LeasedValidator(options) : new RemoteValidator(options);
    const { name } = subscription;
    const answerId = validator.id;
    try {
      const answer = await send(
        call.with(isLeased ? { follower: name, answerId } : { subscriber: name, answerId }),
      );
      if (answer.metadata.session === undefined) subscription.discard(answerId);
      if (validator.accept(answer.metadata)) call.onValidator?.(validator);
      else validator.release();
      return answer;
    } catch (error) {
      validator.release();
      throw error;
    }
  }

  readonly #now = (): Moment => ({
    atMs: this.#options.clock.nowMs(),
    writeCount: this.#writeCount,
  });

  #subscriptionFor(isStale: boolean): Subscription {
    const known = this.#subscriptions.get(isStale);
    if (known !== undefined) return known;
    // On a server, end the subscription as soon as the leader changes. That is sooner than waiting
    // for the call to the old leader to fail.
    const stopListening = this.#options.role?.onLeaderChanged(() => subscription.end());
    const onEnded = (): void => {
      stopListening?.();
      this.#subscriptions.delete(isStale);
    };
    const stale = (): Subscription | undefined =>
      isStale ? undefined : this.#subscriptions.get(true);
    const subscription = new Subscription({
      ...this.#options,
      isStale,
      now: this.#now,
      onEnded,
      stale,
    });
    this.#subscriptions.set(isStale, subscription);
    return subscription;
  }
}
