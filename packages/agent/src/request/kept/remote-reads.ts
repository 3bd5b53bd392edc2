import type { Clock, Rng } from '@konsul/runtime';
import type { Answer, Call } from '../call.js';
import type { ServerRole } from '../server-role.js';
import { RemoteBasis } from './remote-basis.js';
import { type Moment, Subscription, type SubscriptionOptions } from './subscription.js';

export interface RemoteReadsOptions {
  readonly ask: SubscriptionOptions['ask'];
  /** Only servers have a role. */
  readonly role: ServerRole | undefined;
  readonly clock: Clock;
  readonly rng: Rng;
}

/**
 * Has a server track the answers that this agent gets from it. The leader tracks those of default
 * reads, and any server those of stale reads.
 */
export class RemoteReads {
  readonly #options: RemoteReadsOptions;
  /** The subscriptions, by whether they are for stale reads. */
  readonly #subscriptions = new Map<boolean, Subscription>();
  #writeCount = 0;

  constructor(options: RemoteReadsOptions) {
    this.#options = options;
  }

  /** Call it when a write through this agent has ended, so that later stale reads ask a server. */
  readonly noteWrite = (): void => {
    this.#writeCount += 1;
  };

  /**
   * Sends a read, and passes the basis of its answer to the caller if a server tracks it.
   *
   * @param admit - counts one request against this agent's rate limit.
   */
  async read(
    call: Call,
    send: (call: Call) => Promise<Answer>,
    admit: () => void,
  ): Promise<Answer> {
    const { consistency, maxStaleMs } = call.options;
    const subscription = this.#subscriptionFor(consistency === 'stale');
    const basis = new RemoteBasis({ subscription, maxStaleMs, now: this.#now, admit });
    try {
      const answer = await send(call.with({ subscriber: subscription.name, answerId: basis.id }));
      if (basis.accept(answer.metadata)) call.onBasis?.(basis);
      else basis.release();
      return answer;
    } catch (error) {
      basis.release();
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
    // A server learns of another leader sooner than its call to the former one fails.
    const stopListening = this.#options.role?.onLeaderChanged(() => subscription.end());
    const onEnded = (): void => {
      stopListening?.();
      this.#subscriptions.delete(isStale);
    };
    const subscription = new Subscription({ ...this.#options, isStale, now: this.#now, onEnded });
    this.#subscriptions.set(isStale, subscription);
    return subscription;
  }
}
