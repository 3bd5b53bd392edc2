import type { RelayedRoute } from '../core/election/failure-tolerance.js';
import type { ElectionHost } from '../store.js';

/** Keeps heartbeats small. */
const ROUTES_PER_VOTER_MAX = 4;

/** This datacenter's routes to those others with which it has no direct link. */
export function relayedRoutes(
  datacenters: readonly string[],
  host: ElectionHost | undefined,
): readonly RelayedRoute[] {
  return datacenters.flatMap((datacenter) => {
    const routes = host?.routesTo?.(datacenter) ?? [];
    if (routes.some((route) => route.length === 1)) return [];
    const distinct = new Map(routes.map((route) => [route.join(), route]));
    return [...distinct.values()].slice(0, ROUTES_PER_VOTER_MAX);
  });
}
