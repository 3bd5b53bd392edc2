import {
  type Broadcast,
  BroadcastQueue,
  SMALL_CLUSTER_COUNT_MAX,
} from '@konsul/swim/core/internal';

/** The kinds of Serf messages that spread by gossip. Each kind has its own queue. */
export type BroadcastKind = 'intent' | 'query' | 'event';

/** The order in which the queues fill a gossip packet: join and leave intents first. */
const ORDER: readonly BroadcastKind[] = ['intent', 'query', 'event'];

/** Serf messages that wait until SWIM sends them with its gossip. */
export class Broadcasts {
  /** The queues in order of priority. */
  readonly queues: readonly BroadcastQueue[];
  readonly #byKind: Readonly<Record<BroadcastKind, BroadcastQueue>>;

  constructor(options: { readonly multiplier: number; readonly memberCount: () => number }) {
    // As in SWIM: in a small pool, each message is sent at least once to every member, so that a
    // lost packet delays nobody.
    const queueOptions = { ...options, completeCountMax: SMALL_CLUSTER_COUNT_MAX };
    this.#byKind = {
      intent: new BroadcastQueue(queueOptions),
      query: new BroadcastQueue(queueOptions),
      event: new BroadcastQueue(queueOptions),
    };
    this.queues = ORDER.map((kind) => this.#byKind[kind]);
  }

  countOf(kind: BroadcastKind): number {
    return this.#byKind[kind].count;
  }

  queue(kind: BroadcastKind, broadcast: Broadcast): void {
    this.#byKind[kind].queue(broadcast);
  }

  /** Drops the waiting message with this name, if there is one. */
  drop(kind: BroadcastKind, name: string): void {
    this.#byKind[kind].drop(name);
  }

  /**
   * Drops messages until at most `countMax` remain, beginning with those that have been sent most
   * often.
   */
  prune(kind: BroadcastKind, countMax: number): void {
    this.#byKind[kind].prune(countMax);
  }
}
