import type { UserEvent } from './user-event.js';

/** Number of events that an agent remembers. Source: Consul. */
const EVENT_COUNT_MAX = 256;

/** The last user events that were meant for this agent. */
export class RecentEvents {
  readonly #events: UserEvent[] = [];
  readonly #listeners = new Set<() => void>();

  /**
   * Adds an event, unless its id is known: an event can arrive through several gossip pools, or be
   * sent twice.
   */
  add(event: UserEvent): void {
    if (this.#events.some(({ id }) => id === event.id)) return;
    this.#events.push(event);
    if (this.#events.length > EVENT_COUNT_MAX) this.#events.shift();
    for (const listener of [...this.#listeners]) listener();
  }

  /** Lists events, oldest first. @param name empty: all. */
  list(name = ''): readonly UserEvent[] {
    return this.#events.filter((event) => name === '' || event.name === name);
  }

  /** Calls `listener` after each new event. @returns a function that stops the calls. */
  onAdded(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }
}
