import type { Advert } from './adverts.js';
import { haveSamePaths } from './ways.js';

/** The minimum time between two messages that send changed adverts to one datacenter. */
const PAUSE_MS = 20;

interface Told {
  readonly adverts: readonly Advert[];
  readonly atMs: number;
}

/** Decides when to send changed route adverts, and to which neighbouring datacenters. */
export class News {
  readonly #told = new Map<string, Told>();
  #dueAtMs: number | undefined;

  /** When `take` must be called next; undefined: there are no changes to send. */
  get dueAtMs(): number | undefined {
    return this.#dueAtMs;
  }

  /** Adverts may have changed. */
  note(nowMs: number): void {
    this.#dueAtMs ??= nowMs;
  }

  /** Forgets which adverts a datacenter was sent, because it may have missed them. */
  forget(datacenter: string): void {
    this.#told.delete(datacenter);
  }

  /** The datacenters to notify now, each with its adverts. */
  take(
    datacenters: ReadonlySet<string>,
    advertsFor: (datacenter: string) => readonly Advert[],
    nowMs: number,
  ): ReadonlyMap<string, readonly Advert[]> {
    const news = new Map<string, readonly Advert[]>();
    this.#dueAtMs = undefined;
    for (const datacenter of this.#told.keys()) {
      if (!datacenters.has(datacenter)) this.#told.delete(datacenter);
    }
    for (const datacenter of datacenters) {
      const adverts = advertsFor(datacenter);
      const told = this.#told.get(datacenter);
      if (haveSamePaths(told?.adverts ?? [], adverts)) continue;
      const earliestMs = (told?.atMs ?? Number.NEGATIVE_INFINITY) + PAUSE_MS;
      if (nowMs < earliestMs) {
        this.#dueAtMs = Math.min(this.#dueAtMs ?? earliestMs, earliestMs);
        continue;
      }
      this.#told.set(datacenter, { adverts, atMs: nowMs });
      news.set(datacenter, adverts);
    }
    return news;
  }
}
