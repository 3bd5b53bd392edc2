import type { Advert } from './adverts.js';
import { avoids, listWays, type Way, type WayStart, type WayTable } from './ways.js';

/** The most datacenters whose last route through a relay is remembered. */
const RELAYED_COUNT_MAX = 1000;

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
  /** The datacenters whose last route led through a relay, the most recent one last. */
  readonly #relayed = new Set<string>();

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
      if (path !== undefined) this.#noteRoute(datacenter, path);
    }
    for (const [datacenter, lostAtMs] of this.#lostAtMs) {
      if (nowMs >= lostAtMs + memoryMs) this.#lostAtMs.delete(datacenter);
    }
    return changes;
  }

  #noteRoute(datacenter: string, path: Way['path']): void {
    this.#relayed.delete(datacenter);
    if (path.length > 1) this.#relayed.add(datacenter);
    const [oldest = ''] = this.#relayed;
    if (this.#relayed.size > RELAYED_COUNT_MAX) this.#relayed.delete(oldest);
  }

  /** Whether the present or last route to a datacenter leads through a relay. */
  wasRelayed(datacenter: string): boolean {
    return this.#relayed.has(datacenter);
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
