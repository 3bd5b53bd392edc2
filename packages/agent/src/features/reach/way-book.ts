import type { Advert } from './adverts.js';
import { avoids, listWays, type Way, type WayStart, type WayTable } from './ways.js';

/** A datacenter whose route has changed. Without a path, it has become unreachable. */
export interface WayChange {
  readonly datacenter: string;
  readonly path: Way['path'] | undefined;
}

/** The routes to all datacenters, and the datacenters that have recently become unreachable. */
export class WayBook {
  readonly #own: string;
  #ways: WayTable = new Map();
  readonly #lostAtMs = new Map<string, number>();

  constructor(own: string) {
    this.#own = own;
  }

  /**
   * Recomputes the routes, and returns the datacenters whose best route has changed. Datacenters
   * that have been without a route for longer than `memoryMs` are forgotten.
   */
  renew(starts: readonly WayStart[], nowMs: number, memoryMs: number): readonly WayChange[] {
    const before = this.#ways;
    this.#ways = listWays(this.#own, starts);
    const changes: WayChange[] = [];
    for (const datacenter of new Set([...before.keys(), ...this.#ways.keys()])) {
      const path = this.#ways.get(datacenter)?.[0]?.path;
      if (path === undefined) this.#lostAtMs.set(datacenter, nowMs);
      else this.#lostAtMs.delete(datacenter);
      if (path?.join('>') === before.get(datacenter)?.[0]?.path.join('>')) continue;
      changes.push({ datacenter, path });
    }
    for (const [datacenter, lostAtMs] of this.#lostAtMs) {
      if (nowMs >= lostAtMs + memoryMs) this.#lostAtMs.delete(datacenter);
    }
    return changes;
  }

  get datacenters(): readonly string[] {
    return [...this.#ways.keys()];
  }

  /**
   * The routes to a datacenter, best first, without those that go through a datacenter in `passed`.
   */
  waysTo(datacenter: string, passed: readonly string[]): readonly Way[] {
    return (this.#ways.get(datacenter) ?? []).filter((way) => avoids(way, passed));
  }

  /**
   * When a datacenter lost its last route; undefined: it has one, was never reached, or was lost so
   * long ago that `renew` has forgotten it.
   */
  lostAtMs(datacenter: string): number | undefined {
    return this.#lostAtMs.get(datacenter);
  }

  /**
   * The route adverts for a neighbour: the routes that its calls would take from here, sorted by
   * target datacenter.
   */
  advertsFor(neighbour: string, mayReach: (datacenter: string) => boolean): readonly Advert[] {
    const adverts: Advert[] = [];
    for (const datacenter of [...this.#ways.keys()].sort()) {
      if (datacenter === neighbour || !mayReach(datacenter)) continue;
      const way = this.waysTo(datacenter, [neighbour])[0];
      if (way !== undefined) adverts.push({ path: way.path, costMs: way.costMs });
    }
    return adverts;
  }
}
