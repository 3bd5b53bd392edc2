import type { UserEvent } from './event.js';

/**
 * Keeps only the newest user events of each name in a burst: those with the latest Lamport time.
 *
 * Source: Serf's user event coalescer.
 */
export class UserEventCoalescer {
  readonly #newest = new Map<string, UserEvent[]>();

  add(event: UserEvent): void {
    const known = this.#newest.get(event.name);
    const knownTime = known?.[0]?.time ?? 0;
    if (known === undefined || event.time > knownTime) this.#newest.set(event.name, [event]);
    else if (event.time === knownTime) known.push(event);
  }

  /** Ends the burst. @returns the remaining events. */
  flush(): readonly UserEvent[] {
    const events = [...this.#newest.values()].flat();
    this.#newest.clear();
    return events;
  }
}
