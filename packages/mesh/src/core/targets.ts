/** A set of instances to try: a service in a datacenter, optionally narrowed to a subset. */
export interface Target {
  readonly service: string;
  readonly datacenter: string;
  readonly subset: string;
  /** Condition of the subset in the filter language of the API; empty: every healthy instance. */
  readonly filter: string;
}

interface Subset {
  readonly Filter?: string;
}

interface Redirect {
  readonly Service?: string;
  readonly ServiceSubset?: string;
  readonly Datacenter?: string;
}

interface Failover {
  readonly Service?: string;
  readonly ServiceSubset?: string;
  readonly Datacenters?: readonly string[];
  readonly Targets?: readonly Redirect[];
}

/** The parts of a config entry `service-resolver` that decide where connections go. */
export interface ResolverEntry {
  readonly ConnectTimeout?: string;
  readonly DefaultSubset?: string;
  readonly Subsets?: Readonly<Record<string, Subset>>;
  readonly Redirect?: Redirect;
  readonly Failover?: Readonly<Record<string, Failover>>;
}

/**
 * Maximum number of consecutive redirects that are followed. The limit also breaks redirect loops.
 */
const REDIRECT_COUNT_MAX = 8;

/**
 * Resolves a service to its targets: follows redirects, then lists the service itself, then its
 * failover targets. Source: Consul's `service-resolver`.
 *
 * @param entryOf - gives the entry of a service; undefined if there is none.
 * @returns the targets in the order in which they are tried.
 */
export function resolveTargets(
  wanted: Omit<Target, 'filter'>,
  entryOf: (service: string) => ResolverEntry | undefined,
): readonly Target[] {
  const resolve = ({ service, datacenter, subset }: Omit<Target, 'filter'>): Target => {
    const entry = entryOf(service) ?? {};
    const chosen = subset || entry.DefaultSubset || '';
    return { service, datacenter, subset: chosen, filter: entry.Subsets?.[chosen]?.Filter ?? '' };
  };
  let own = wanted;
  for (let count = 0; count < REDIRECT_COUNT_MAX; count += 1) {
    const next = entryOf(own.service)?.Redirect;
    if (next === undefined) break;
    own = placeOf(next, own);
  }
  const first = resolve(own);
  const { Failover: failovers = {} } = entryOf(own.service) ?? {};
  const failover = failovers[first.subset] ?? failovers['*'];
  const others = failover === undefined ? [] : failoverPlaces(failover, own).map(resolve);
  return [first, ...others];
}

function placeOf(next: Redirect, from: Omit<Target, 'filter'>): Omit<Target, 'filter'> {
  const service = next.Service || from.service;
  return {
    service,
    datacenter: next.Datacenter || from.datacenter,
    // Keep the subset only if the service stays the same: subsets are defined for each service.
    subset: next.ServiceSubset || (service === from.service ? from.subset : ''),
  };
}

function failoverPlaces(
  { Service, ServiceSubset, Datacenters = [], Targets = [] }: Failover,
  own: Omit<Target, 'filter'>,
): readonly Omit<Target, 'filter'>[] {
  const base = placeOf(
    { ...(Service && { Service }), ...(ServiceSubset && { ServiceSubset }) },
    own,
  );
  if (Targets.length > 0) return Targets.map((target) => placeOf(target, own));
  return Datacenters.length === 0
    ? [base]
    : Datacenters.map((datacenter) => ({ ...base, datacenter }));
}
