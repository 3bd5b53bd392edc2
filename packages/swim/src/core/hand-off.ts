import type { Endpoint } from '@konsul/runtime/core';
import type { AliveMessage, DeadMessage, SuspectMessage, UserMessage } from './messages.js';

/** "News" means all packet messages except probes and their answers. */
export type NewsMessage = AliveMessage | SuspectMessage | DeadMessage | UserMessage;

/** A waiting message with its sender. */
export interface News {
  readonly message: NewsMessage;
  readonly from: Endpoint;
}

/**
 * Queues the news (alive, suspect, dead and user messages) received in one turn of the event loop.
 * It is handled after all probes of the turn were answered, and alive messages come before
 * accusations. So a flood of news delays no acks, and cannot displace a refutation.
 *
 * @remarks memberlist handles the newest message first. Here messages of one kind keep their order,
 * because the news of a turn is limited and all of it is handled before the turn ends.
 */
export class HandOff {
  readonly #countMax: number;
  #alive: News[] = [];
  #others: News[] = [];

  /** @param countMax - limit for each of the two priorities. */
  constructor(countMax: number) {
    this.#countMax = countMax;
  }

  get count(): number {
    return this.#alive.length + this.#others.length;
  }

  /** @returns false when the queue is full and the message was dropped. */
  push(news: News): boolean {
    const queue = news.message.type === 'alive' ? this.#alive : this.#others;
    if (queue.length >= this.#countMax) return false;
    queue.push(news);
    return true;
  }

  /** Takes all waiting messages, in the order in which they must be handled. */
  takeAll(): readonly News[] {
    if (this.count === 0) return [];
    const news = this.#others.length === 0 ? this.#alive : [...this.#alive, ...this.#others];
    this.#alive = [];
    this.#others = [];
    return news;
  }
}
