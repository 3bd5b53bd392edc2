import { lookup } from 'node:dns/promises';

/**
 * A lookup holds a thread of Node's pool, and cannot be cancelled. Node runs two at once, and the
 * process cannot end before its queue is empty. So further ones wait here.
 */
const RUNNING_COUNT_MAX = 2;

/** Gives the addresses of a host name. */
export type Lookup = (name: string) => Promise<readonly string[]>;

const systemLookup: Lookup = async (name) =>
  (await lookup(name, { all: true }))
    .sort((one, other) => one.family - other.family)
    .map(({ address }) => address);

/** Looks up names in the order of their requests. Requests for one name share a lookup. */
export class NameLookups {
  readonly #lookup: Lookup;
  readonly #running = new Map<string, Promise<readonly string[]>>();
  readonly #waiting = new Map<string, Set<(lookup: Promise<readonly string[]>) => void>>();

  constructor(lookup: Lookup = systemLookup) {
    this.#lookup = lookup;
  }

  /** Whether the lookup of a name waits for those of other names. */
  isWaiting(name: string): boolean {
    return this.#waiting.has(name);
  }

  /** Rejects at once when the signal aborts. */
  addressesOf(name: string, signal: AbortSignal): Promise<readonly string[]> {
    return new Promise((resolve, reject) => {
      signal.throwIfAborted();
      const take = (found: Promise<readonly string[]>): void => void found.then(resolve, reject);
      signal.addEventListener('abort', () => {
        const takers = this.#waiting.get(name);
        if (takers?.delete(take) && takers.size === 0) this.#waiting.delete(name);
        reject(signal.reason);
      });
      const running = this.#running.get(name);
      if (running !== undefined) return take(running);
      this.#waiting.set(name, (this.#waiting.get(name) ?? new Set()).add(take));
      this.#startNext();
    });
  }

  #startNext(): void {
    for (const [name, takers] of this.#waiting) {
      if (this.#running.size >= RUNNING_COUNT_MAX) return;
      const found = this.#lookup(name).finally(() => {
        this.#running.delete(name);
        this.#startNext();
      });
      this.#waiting.delete(name);
      this.#running.set(name, found);
      for (const take of takers) take(found);
    }
  }
}
