import {
  type Destination,
  isForeign,
  type SplitterEntry,
  splitsOf,
} from '@konsul/mesh/core/internal';
import type { AclPermissions } from '../../../request/access-rule.js';
import { foldCase } from '../../../store/byte-string.js';
import type { filteredOut } from '../../../store/filtered.js';
import type { State } from '../../../store/state.js';
import type { Cause } from './causes.js';
import { isInMesh } from './loopback-instances.js';
import { entryOf } from './references.js';
import { mayServe, targetsOf } from './resolution.js';

/** The most destinations that are followed for one service. */
const FOLLOWED_COUNT_MAX = 32;

interface Route {
  readonly Match?: { readonly HTTP?: HttpMatch | null } | null;
  readonly Destination?: Destination | null;
}

interface HttpMatch {
  readonly PathExact?: string;
  readonly PathPrefix?: string;
  readonly PathRegex?: string;
  readonly Methods?: readonly unknown[] | null;
  readonly Header?: readonly unknown[] | null;
  readonly QueryParam?: readonly unknown[] | null;
}

/** The places to which a service's router and splitter send calls, and where none is served. */
export interface DeadRoutes {
  readonly causes: readonly Cause[];
  readonly unchecked: readonly string[];
  /** Whether every call goes to such a place. */
  readonly isAll: boolean;
}

/** Follows the `service-router` and the `service-splitter` of a service, as proxies do. */
export function* deadRoutes(
  state: State,
  service: string,
  may: AclPermissions,
): Generator<typeof filteredOut, DeadRoutes> {
  const splitterOf = (name: string) => entryOf<SplitterEntry>(state, 'service-splitter', name);
  const router = entryOf<{ Routes?: readonly Route[] | null }>(state, 'service-router', service);
  const all = destinationsOf(router?.Routes ?? []).flatMap((to) => {
    const whole = { service: to?.Service || service, subset: to?.ServiceSubset ?? '' };
    const splits =
      to && isForeign(to) ? [{ ...whole, share: 1, isForeign: true }] : splitsOf(whole, splitterOf);
    return splits.map((split) => ({ ...split, isRouted: to !== undefined }));
  });
  const evidence: string[] = [];
  let unfollowedCount = Math.max(0, all.length - FOLLOWED_COUNT_MAX);
  for (const split of all.slice(0, FOLLOWED_COUNT_MAX)) {
    const { service: name, subset, share, isRouted } = split;
    // The other causes are about the service's own instances and its resolver.
    if (!split.isForeign && subset === '' && foldCase(name) === foldCase(service)) continue;
    if (!may({ resource: 'service', name, access: 'read' })) {
      unfollowedCount += 1;
      continue;
    }
    const needsProxy = isInMesh(state, service);
    if (!split.isForeign && (yield* mayServe(state, targetsOf(state, name, subset), needsProxy)))
      continue;
    const sent = isRouted
      ? 'its service-router sends calls'
      : `its service-splitter sends ${Number((100 * share).toFixed(2))} % of the calls`;
    const why = split.isForeign
      ? 'it names a peer, namespace or partition that Konsul does not have'
      : `no ${needsProxy ? 'proxy' : 'instance'} works there`;
    evidence.push(`${sent} to ${subset === '' ? name : `the subset ${subset} of ${name}`}: ${why}`);
  }
  const rest = `${unfollowedCount} of the destinations of its router and splitter; ${FOLLOWED_COUNT_MAX} are followed, if the token may read them`;
  return {
    causes: evidence.length === 0 ? [] : [{ cause: 'route-empty', subject: service, evidence }],
    unchecked: unfollowedCount === 0 ? [] : [rest],
    isAll: evidence.length === all.length,
  };
}

/** The destinations that get calls; undefined stands for the calls that match no route. */
function destinationsOf(routes: readonly Route[]): readonly (Destination | undefined)[] {
  const all = routes.map((route) => route.Destination ?? {});
  const last = routes.findIndex(({ Match }) => matchesAll(Match?.HTTP ?? {}));
  return last < 0 ? [...all, undefined] : all.slice(0, last + 1);
}

function matchesAll(match: HttpMatch): boolean {
  const { PathExact, PathPrefix, PathRegex, Methods, Header, QueryParam } = match;
  const isAnyPath = !PathExact && (PathPrefix ? PathPrefix === '/' : !PathRegex);
  return isAnyPath && [Methods, Header, QueryParam].every((list) => !list?.length);
}
