import type { RelayedRoute } from '../core/election/failure-tolerance.js';
import { voterNames } from '../core/election/voter-state.js';
import type { RoleState } from '../core/index.js';
import type { ElectionHost } from '../store.js';

/** Keeps heartbeats small. */
const ROUTES_PER_VOTER_MAX = 4;

/** This datacenter's routes to the voters with which it has no direct link. */
export function relayedRoutes(
  { voter }: RoleState,
  host: ElectionHost | undefined,
): readonly RelayedRoute[] {
  return voterNames(voter).flatMap((datacenter) => {
    const routes = host?.routesTo?.(datacenter) ?? [];
    if (routes.some((route) => route.length === 1)) return [];
    const distinct = new Map(routes.map((route) => [route.join(), route]));
    return [...distinct.values()].slice(0, ROUTES_PER_VOTER_MAX);
  });
}
