import type { BreakerTimings } from './breaker.js';
import type { RouterServer } from './router-server.js';
import { ServerList } from './server-list.js';

/** One gossip pool, with a server list for each datacenter that it reaches. */
export interface Area {
  readonly id: string;
  readonly datacenters: Map<string, ServerList>;
  /** All members of the pool, not only servers. The more members, the longer the time between checks. */
  memberCount: number;
}

/** A server list with its area and datacenter. */
export interface ListedDatacenter {
  readonly area: Area;
  readonly datacenter: string;
  readonly list: ServerList;
}

/** All areas, in the order in which they were added. Routes are tried in the same order. */
export class AreaTable {
  readonly #areas = new Map<string, Area>();
  readonly #timings: BreakerTimings;

  constructor(timings: BreakerTimings) {
    this.#timings = timings;
  }

  get areas(): readonly Area[] {
    return [...this.#areas.values()];
  }

  add(areaId: string): void {
    if (this.#areas.has(areaId)) return;
    this.#areas.set(areaId, { id: areaId, datacenters: new Map(), memberCount: 0 });
  }

  remove(areaId: string): void {
    this.#areas.delete(areaId);
  }

  area(areaId: string): Area | undefined {
    return this.#areas.get(areaId);
  }

  list(areaId: string, datacenter: string): ServerList | undefined {
    return this.#areas.get(areaId)?.datacenters.get(datacenter);
  }

  /**
   * Adds a server, or replaces the one of the same name. The first server of a datacenter creates its list.
   */
  putServer(areaId: string, server: RouterServer, firstCheckAtMs: number): void {
    const area = this.#areas.get(areaId);
    if (area === undefined) return;
    const known = area.datacenters.get(server.datacenter);
    const list = known ?? new ServerList(firstCheckAtMs, this.#timings);
    area.datacenters.set(server.datacenter, list);
    list.put(server);
  }

  /** Removes a server. If it was the last server of its datacenter, the list is removed, too. */
  removeServer(areaId: string, datacenter: string, name: string): void {
    const area = this.#areas.get(areaId);
    const list = area?.datacenters.get(datacenter);
    if (area === undefined || list === undefined) return;
    list.remove(name);
    if (list.servers.length === 0) area.datacenters.delete(datacenter);
  }

  /** The datacenter's server list in each area that reaches it, in the order of the areas. */
  listsOf(datacenter: string): ListedDatacenter[] {
    const lists: ListedDatacenter[] = [];
    for (const area of this.areas) {
      const list = area.datacenters.get(datacenter);
      if (list !== undefined) lists.push({ area, datacenter, list });
    }
    return lists;
  }

  all(): ListedDatacenter[] {
    return this.areas.flatMap((area) =>
      [...area.datacenters].map(([datacenter, list]) => ({ area, datacenter, list })),
    );
  }
}
