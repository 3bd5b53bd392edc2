/** A set of instances to try: a service in a datacenter, optionally narrowed to a subset. */
export interface Target {
  readonly service: string;
  readonly datacenter: string;
  readonly subset: string;
  /** Condition of the subset in the filter language of the API; empty: every healthy instance. */
  readonly filter: string;
  /** Whether the subset leaves out instances with a warning. Default false. */
  readonly isOnlyPassing?: boolean;
}

interface Subset {
  readonly Filter?: string;
  readonly OnlyPassing?: boolean;
}

/** The fields by which a config entry points to other instances. */
export interface Destination {
  readonly Service?: string;
  readonly ServiceSubset?: string;
  readonly Datacenter?: string;
  readonly Peer?: string;
  readonly SamenessGroup?: string;
  readonly Namespace?: string;
  readonly Partition?: string;
}

interface Failover extends Destination {
  readonly Datacenters?: readonly string[];
  readonly Targets?: readonly Destination[];
}

/** The parts of a config entry `service-resolver` that decide where connections go. */
export interface ResolverEntry {
  readonly ConnectTimeout?: string;
  readonly RequestTimeout?: string;
  readonly LoadBalancer?: unknown;
  readonly DefaultSubset?: string;
  readonly Subsets?: Readonly<Record<string, Subset>>;
  readonly Redirect?: Destination;
  readonly Failover?: Readonly<Record<string, Failover>>;
}

/**
 * Whether a destination lies in a peer, a sameness group, or another namespace or partition. Konsul
 * has none of these, so it has no instances. The local service of that name is another service.
 */
export function isForeign({ Peer, SamenessGroup, Namespace, Partition }: Destination): boolean {
  return (
    Boolean(Peer || SamenessGroup) || [Namespace, Partition].some((one) => one && one !== 'default')
  );
}

/**
 * Resolves a service to its targets: follows redirects, then lists the service itself, then its
 * failover targets. Source: Consul's `service-resolver`.
 *
 * @param entryOf - gives the entry of a service; undefined if there is none.
 * @returns the targets in the order in which they are tried, without those that are foreign.
 */
export function resolveTargets(
  wanted: Omit<Target, 'filter'>,
  entryOf: (service: string) => ResolverEntry | undefined,
): readonly Target[] {
  const resolve = ({ service, datacenter, subset }: Omit<Target, 'filter'>): Target => {
    const entry = entryOf(service) ?? {};
    const chosen = subset || entry.DefaultSubset || '';
    return { service, datacenter, subset: chosen, ...selectionOf(entry.Subsets?.[chosen]) };
  };
  let own = wanted;
  // Follow the redirect of each service once: it may lead to the service itself, or in a circle.
  for (const followed = new Set<string>(); !followed.has(own.service.toLowerCase());) {
    followed.add(own.service.toLowerCase());
    const next = entryOf(own.service)?.Redirect;
    if (!next) break;
    if (isForeign(next)) return [];
    own = placeOf(next, own);
  }
  const first = resolve(own);
  const failovers = entryOf(own.service)?.Failover ?? {};
  const failover = failovers[first.subset] ?? failovers['*'];
  const others = !failover || isForeign(failover) ? [] : failoverPlaces(failover, own).map(resolve);
  return [first, ...others];
}

/** The conditions by which a subset selects instances. */
export type Selection = Pick<Target, 'filter' | 'isOnlyPassing'>;

export function selectionOf(subset: Subset | undefined): Selection {
  return {
    filter: subset?.Filter ?? '',
    ...(subset?.OnlyPassing === true && { isOnlyPassing: true }),
  };
}

function placeOf(next: Destination, from: Omit<Target, 'filter'>): Omit<Target, 'filter'> {
  const service = next.Service || from.service;
  return {
    service,
    datacenter: next.Datacenter || from.datacenter,
    // Keep the subset only if the service stays the same: subsets are defined for each service.
    subset: next.ServiceSubset || (service === from.service ? from.subset : ''),
  };
}

function failoverPlaces(
  { Service, ServiceSubset, Datacenters, Targets }: Failover,
  own: Omit<Target, 'filter'>,
): readonly Omit<Target, 'filter'>[] {
  const base = placeOf(
    { ...(Service && { Service }), ...(ServiceSubset && { ServiceSubset }) },
    own,
  );
  if (Targets?.length) {
    return Targets.filter((target) => !isForeign(target)).map((target) => placeOf(target, own));
  }
  return Datacenters?.length ? Datacenters.map((datacenter) => ({ ...base, datacenter })) : [base];
}
