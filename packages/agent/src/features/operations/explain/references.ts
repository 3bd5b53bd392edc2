import type * as api from '@konsul/client/api';
import { type Destination, isForeign, type ResolverEntry } from '@konsul/mesh/core/internal';
import type { AclPermissions } from '../../../request/access-rule.js';
import { type State, treeOf } from '../../../store/state.js';
import type { ServiceDefinition } from '../../data/catalog/model.js';
import type { ServiceHealth } from '../../data/catalog/service-health.js';
import type { ResolveRequest } from '../../data/queries/messages.js';
import { resolveQuery } from '../../data/queries/resolve.js';
import { isNameless } from '../../data/queries/table.js';
import type { Area } from '../../links/areas/table.js';
import { canonicalContent } from '../../mesh/config-entries/read-entry.js';
import { configTable, entryKey } from '../../mesh/config-entries/table.js';

/** As the datacenter of a reference: the name may exist in any. */
export const ANYWHERE = '*';

/** A name that a registration, a config entry, a prepared query or an area refers to. */
export interface Reference {
  /** The thing that holds the name, as the subject of a sentence. */
  readonly by: string;
  /** A `peer` is the datacenter of an area, for which that area is no proof. */
  readonly kind: 'service' | 'query' | 'datacenter' | 'peer';
  readonly name: string;
  /** The datacenter of a service or a query. Default: this one. */
  readonly datacenter?: string | undefined;
  readonly subset?: string | undefined;
  /** Whether no call goes to the name, so that it may be missing on purpose. */
  readonly isOptional?: boolean;
}

type Named = readonly (Destination & { readonly Name?: string })[] | null;

/** The fields of config entries that hold names. */
interface Entries {
  'service-resolver': ResolverEntry;
  'service-router': { Routes?: readonly { Destination?: Destination | null }[] | null };
  'service-splitter': { Splits?: readonly Destination[] | null };
  'service-intentions': { Sources?: Named };
  'service-defaults': { UpstreamConfig?: { Overrides?: Named } | null };
}

export function entryOf<Entry>(state: State, kind: string, name: string): Entry | undefined {
  const entry = treeOf(state, configTable).get(entryKey(kind, name));
  return entry && (canonicalContent(kind, entry.content) as Entry);
}

function read<Kind extends keyof Entries>(state: State, kind: Kind, name: string): Entries[Kind] {
  return entryOf<Entries[Kind]>(state, kind, name) ?? {};
}

export function upstreamsOf({ proxy }: ServiceDefinition): readonly api.Upstream[] {
  return JSON.parse(proxy?.settings || '{}').Upstreams ?? [];
}

/** The upstreams of proxies. One proxy stands for all that have the same settings. */
export function upstreamReferences(proxies: readonly ServiceHealth[]): readonly Reference[] {
  const distinct = new Map(proxies.map((one) => [one.service.proxy?.settings, one]));
  return [...distinct.values()].flatMap(({ node, service }) =>
    upstreamsOf(service).map(
      ({ DestinationType, DestinationName = '', Datacenter }): Reference => ({
        by: `an upstream of ${service.id} on ${node.node}`,
        kind: DestinationType === 'prepared_query' ? 'query' : 'service',
        name: DestinationName,
        datacenter: Datacenter,
      }),
    ),
  );
}

/** The other places to which the resolver, the router and the splitter of a service send calls. */
export function routeReferences(state: State, service: string): readonly Reference[] {
  const { Redirect, Failover } = read(state, 'service-resolver', service);
  const failovers = Object.values(Failover ?? {}).flatMap((one): readonly Destination[] => {
    if (one.Targets?.length) return one.Targets;
    return one.Datacenters?.length
      ? one.Datacenters.map((Datacenter) => ({ ...one, Datacenter }))
      : [one];
  });
  const destinations: Record<string, readonly Destination[]> = {
    'service-resolver': [...(Redirect ? [Redirect] : []), ...failovers],
    'service-router': (read(state, 'service-router', service).Routes ?? []).flatMap(
      (route) => route.Destination ?? [],
    ),
    'service-splitter': read(state, 'service-splitter', service).Splits ?? [],
  };
  return Object.entries(destinations).flatMap(([kind, all]) =>
    all
      .filter((to) => !isForeign(to))
      .map((to): Reference => {
        const by = `the ${kind} of ${service}`;
        const name = to.Service || service;
        return { by, kind: 'service', name, datacenter: to.Datacenter, subset: to.ServiceSubset };
      }),
  );
}

/** The services for which the intentions and the defaults of a service have rules. */
export function ruleReferences(
  state: State,
  service: string,
  may: AclPermissions,
): readonly Reference[] {
  const named = {
    'service-intentions': may({ resource: 'intention', name: service, access: 'read' })
      ? read(state, 'service-intentions', service).Sources
      : [],
    'service-defaults': read(state, 'service-defaults', service).UpstreamConfig?.Overrides,
  };
  return Object.entries(named).flatMap(([kind, all]) =>
    (all ?? [])
      .filter((one) => one.Name !== '*' && !isForeign(one))
      .map(({ Name: name = '' }): Reference => {
        const by = `the ${kind} entry of ${service}`;
        return { by, kind: 'service', name, datacenter: ANYWHERE, isOptional: true };
      }),
  );
}

/** The service and the datacenters of a prepared query; undefined if no readable one has the name. */
export function queryReferences(
  state: State,
  request: ResolveRequest,
  may: AclPermissions,
): readonly Reference[] | undefined {
  const { query } = resolveQuery(state, request);
  if (query === undefined) return undefined;
  if (!isNameless(query) && !may({ resource: 'query', name: query.name, access: 'read' }))
    return undefined;
  const by = `the prepared query ${request.idOrName}`;
  const { service, failover } = query.service;
  return [
    { by, kind: 'service', name: service, datacenter: ANYWHERE },
    ...datacenterReferences(by, [...failover.datacenters, ...failover.targets]),
  ];
}

export function relayReferences({ peerDatacenter, relayTo = [] }: Area): readonly Reference[] {
  return datacenterReferences(`the relay list of the area with ${peerDatacenter}`, relayTo);
}

export function datacenterReferences(by: string, names: readonly string[]): readonly Reference[] {
  return names.filter((name) => name !== '*').map((name) => ({ by, kind: 'datacenter', name }));
}
