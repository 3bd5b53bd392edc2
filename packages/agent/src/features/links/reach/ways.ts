import type { Advert } from './adverts.js';

/** One route to a datacenter. Its first hop is a server of a neighbouring datacenter. */
export interface Way extends Advert {
  /** The name of the first hop's server in its gossip pool. */
  readonly serverName: string;
}

/** The data about a neighbour's server from which routes are computed. */
export interface WayStart {
  readonly datacenter: string;
  readonly serverName: string;
  readonly rttMs: number;
  readonly adverts: readonly Advert[];
}

/** All routes to each datacenter, the best first. */
export type WayTable = ReadonlyMap<string, readonly Way[]>;

/**
 * Lists the routes whose first hop is one of these servers. A direct link always ranks before a
 * relayed route, even a cheaper one, because calls also try direct links first.
 */
export function listWays(own: string, starts: readonly WayStart[]): WayTable {
  const table = new Map<string, Way[]>();
  const add = (way: Way): void => {
    const target = way.path.at(-1) ?? '';
    const ways = table.get(target);
    if (ways === undefined) table.set(target, [way]);
    else ways.push(way);
  };
  for (const { datacenter, serverName, rttMs, adverts } of starts) {
    add({ path: [datacenter], costMs: rttMs, serverName });
    for (const { path, costMs } of adverts) {
      if (path.includes(own) || path.includes(datacenter)) continue;
      add({ path: [datacenter, ...path], costMs: rttMs + costMs, serverName });
    }
  }
  for (const ways of table.values()) ways.sort(compareWays);
  return table;
}

function compareWays(a: Way, b: Way): number {
  const isLink = (way: Way): number => (way.path.length === 1 ? 0 : 1);
  return isLink(a) - isLink(b) || a.costMs - b.costMs || (a.serverName < b.serverName ? -1 : 1);
}

/** Whether a route passes through none of these datacenters. */
export function avoids({ path }: Pick<Way, 'path'>, datacenters: readonly string[]): boolean {
  return !datacenters.some((datacenter) => path.includes(datacenter));
}

/** Whether two lists contain the same routes; their costs may differ. */
export function haveSamePaths(a: readonly Advert[], b: readonly Advert[]): boolean {
  return (
    a.length === b.length &&
    a.every(({ path }, index) => path.join('>') === b[index]?.path.join('>'))
  );
}
