import { invariant } from '@konsul/runtime/core/internal';
import {
  type Advert,
  DATACENTER_NAME,
  HOP_COUNT_MAX,
  isSamePath,
  targetOf,
  withRevision,
} from './advert.js';

/**
 * One route to a datacenter. `path` begins with a neighbouring datacenter, ends with the target, and
 * never contains the local datacenter. `costMs` is the estimated round trip from here.
 */
export interface DatacenterRoute extends Advert {
  /** The name of the first hop's server in its gossip pool. */
  readonly serverName: string;
}

/** The data about a neighbour's server from which routes are computed. */
export interface FirstHop {
  readonly datacenter: string;
  readonly serverName: string;
  readonly rttMs: number;
  /** The round trip without jitter, see `LinkCost`. Default: `rttMs`. */
  readonly stableMs?: number | undefined;
  readonly revision?: number | undefined;
  readonly adverts: readonly Advert[];
}

interface RankedRoute {
  readonly route: DatacenterRoute;
  /** The cost by which the route is ranked and advertised. */
  readonly stableMs: number;
}

interface TableChanges {
  /** The datacenters whose best route has another path. */
  readonly changes: readonly RouteChange[];
  /** The datacenters whose adverts may have changed. */
  readonly touched: readonly string[];
  /** The datacenters whose routes carry other revisions. */
  readonly revised: readonly string[];
}

/** All routes to each datacenter, the best first. */
type RoutesByTarget = ReadonlyMap<string, readonly RankedRoute[]>;

/** The most datacenters whose last route through a relay is remembered. */
const RELAYED_COUNT_MAX = 1000;

/** A datacenter whose route has changed. Without a path, it has become unreachable. */
export interface RouteChange {
  readonly datacenter: string;
  readonly path: DatacenterRoute['path'] | undefined;
}

/** The routes to all datacenters, and the datacenters that have recently become unreachable. */
export class RouteTable {
  readonly #own: string;
  #routes: RoutesByTarget = new Map();
  readonly #lostAtMs = new Map<string, number>();
  /** The datacenters whose last route led through a relay, the most recent one last. */
  readonly #relayed = new Set<string>();

  constructor(own: string) {
    this.#own = own;
  }

  /**
   * Recomputes the routes. Datacenters that have been without a route for longer than `memoryMs`
   * are forgotten.
   */
  renew(hops: readonly FirstHop[], nowMs: number, memoryMs: number): TableChanges {
    const before = this.#routes;
    this.#routes = listRoutes(this.#own, hops);
    const changes: RouteChange[] = [];
    const touched: string[] = [];
    const revised: string[] = [];
    for (const datacenter of new Set([...before.keys(), ...this.#routes.keys()])) {
      const old = before.get(datacenter) ?? [];
      const routes = this.#routes.get(datacenter) ?? [];
      if (areSameRoutes(old, routes)) continue;
      assertRoutes(this.#own, datacenter, routes);
      touched.push(datacenter);
      if (revisionsOf(old) !== revisionsOf(routes)) revised.push(datacenter);
      const path = routes[0]?.route.path;
      if (path === undefined) this.#lostAtMs.set(datacenter, nowMs);
      else this.#lostAtMs.delete(datacenter);
      if (isSamePath(old[0]?.route, routes[0]?.route)) continue;
      changes.push({ datacenter, path });
      if (path !== undefined) this.#noteRoute(datacenter, path);
    }
    for (const [datacenter, lostAtMs] of this.#lostAtMs) {
      if (nowMs >= lostAtMs + memoryMs) this.#lostAtMs.delete(datacenter);
    }
    return { changes, touched, revised };
  }

  #noteRoute(datacenter: string, path: DatacenterRoute['path']): void {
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
    return [...this.#routes.keys()];
  }

  /**
   * The routes to a datacenter, best first, without those that go through a datacenter in `passed`.
   */
  routesTo(datacenter: string, passed: readonly string[]): readonly DatacenterRoute[] {
    return (this.#routes.get(datacenter) ?? [])
      .map(({ route }) => route)
      .filter((route) => avoids(route, passed));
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
  advertsFor(
    neighbour: string,
    mayReach: (datacenter: string) => boolean,
    targets: readonly string[] = this.datacenters,
  ): readonly Advert[] {
    const adverts: Advert[] = [];
    for (const datacenter of [...targets].sort()) {
      if (datacenter === neighbour || !mayReach(datacenter)) continue;
      const routes = this.#routes.get(datacenter) ?? [];
      const best = routes.find(({ route }) => avoids(route, [neighbour]));
      if (best === undefined || !fitsAdvert(best.route)) continue;
      // Any server of the first hop can supply the revision.
      const revision = routes.find(
        ({ route }) => route.revision !== undefined && isSamePath(route, best.route),
      )?.route.revision;
      adverts.push(withRevision({ path: best.route.path, costMs: best.stableMs }, revision));
    }
    return adverts;
  }
}

/**
 * Lists the routes whose first hop is one of these servers. A direct link always ranks before a
 * relayed route, even a cheaper one, because calls also try direct links first.
 */
function listRoutes(own: string, hops: readonly FirstHop[]): RoutesByTarget {
  const table = new Map<string, RankedRoute[]>();
  for (const hop of hops) {
    const { datacenter, serverName, rttMs, stableMs = rttMs, adverts } = hop;
    const itself = withRevision<Advert>({ path: [], costMs: 0 }, hop.revision);
    for (const { path, costMs, revision } of [itself, ...adverts]) {
      if (path.includes(own) || path.includes(datacenter)) continue;
      const route = { path: [datacenter, ...path], costMs: rttMs + costMs, serverName };
      const routes = table.get(targetOf(route)) ?? [];
      routes.push({ route: withRevision(route, revision), stableMs: stableMs + costMs });
      table.set(targetOf(route), routes);
    }
  }
  for (const routes of table.values()) routes.sort(compareRoutes);
  return table;
}

/** Checks the results of {@link listRoutes}, which hold whatever the adverts say. */
function assertRoutes(own: string, datacenter: string, routes: readonly RankedRoute[]): void {
  let isRelayed = false;
  for (const { route } of routes) {
    const { path } = route;
    invariant(targetOf(route) === datacenter, 'a route is listed under another datacenter');
    const hasLoop = path.includes(own, 1) || path.includes(path[0] as string, 1);
    invariant(!hasLoop, 'a route returns to this datacenter or to its first hop');
    invariant(!isRelayed || path.length > 1, 'a relayed route ranks before a direct link');
    isRelayed = path.length > 1;
  }
}

function compareRoutes(a: RankedRoute, b: RankedRoute): number {
  const isLink = ({ route }: RankedRoute): number => (route.path.length === 1 ? 0 : 1);
  return (
    isLink(a) - isLink(b) ||
    a.stableMs - b.stableMs ||
    (a.route.serverName < b.route.serverName ? -1 : 1)
  );
}

function areSameRoutes(a: readonly RankedRoute[], b: readonly RankedRoute[]): boolean {
  return (
    a.length === b.length &&
    a.every(({ route, stableMs }, at) => {
      const other = b[at];
      return (
        stableMs === other?.stableMs &&
        route.revision === other.route.revision &&
        isSamePath(route, other.route)
      );
    })
  );
}

function revisionsOf(routes: readonly RankedRoute[]): string {
  return routes.flatMap(({ route }) => route.revision ?? []).join();
}

/**
 * A neighbour refuses all adverts if one path is invalid. The decoder has checked each path before
 * its first hop was added.
 */
function fitsAdvert({ path }: DatacenterRoute): boolean {
  return path.length <= HOP_COUNT_MAX && DATACENTER_NAME.test(path[0] as string);
}

/** Whether a route passes through none of these datacenters. */
function avoids({ path }: Pick<DatacenterRoute, 'path'>, datacenters: readonly string[]): boolean {
  return !datacenters.some((datacenter) => path.includes(datacenter));
}
