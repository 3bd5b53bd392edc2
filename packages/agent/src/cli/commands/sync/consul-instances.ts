import { isIP } from 'node:net';
import { isFromKubernetes, nameOf, type Registration, type Selection, TAG } from './instances.js';
import type { Kept } from './kept.js';
import {
  annotationOf,
  balancerAddressesOf,
  endpointsOf,
  type Nodes,
  numberIn,
  type Source,
} from './objects.js';
import type { AddressKind } from './targets.js';

/**
 * The namespace of Kubernetes from which Consul's sync registered an instance; undefined if the
 * instance has another form. That sync makes an id from the name and 12 digits of a hash.
 */
export function consulNamespaceOf({ ID, Service, Meta }: Registration): string | undefined {
  const hasId = ID.startsWith(Service) && /^-[0-9a-f]{12}$/.test(ID.slice(Service.length));
  return hasId && isFromKubernetes(Meta) ? Meta?.['external-k8s-ns'] : undefined;
}

/**
 * Finds the Services behind the instances of one name, since Consul's sync records only their
 * namespace. An address or a node port proves the origin. An instance whose pod has gone meanwhile
 * belongs to the only Service that is proven or has exactly that name.
 *
 * @param sources - the Services of the namespace.
 */
export function originsOf(
  name: string,
  instances: readonly Registration[],
  sources: readonly Source[],
): ReadonlyMap<Source, readonly Registration[]> {
  const named = sources.filter((one) => namesOf(one).includes(name));
  // Consul's sync may put a prefix before all names but those of annotations.
  const prefixed = sources.filter(
    (one) => !annotationOf(one.service, 'name') && namesOf(one).some((end) => name.endsWith(end)),
  );
  const candidates = [...new Set([...named, ...prefixed])].map((source) => ({
    source,
    isOrigin: proofOf(source),
  }));
  const proven = instances.map((one) => candidates.find(({ isOrigin }) => isOrigin(one))?.source);
  const distinct = [...new Set(proven.flatMap((one) => one ?? []))];
  const [only, second] = distinct.length > 0 ? distinct : named;
  const origins = new Map<Source, Registration[]>();
  for (const [at, instance] of instances.entries()) {
    const source = proven[at] ?? (second === undefined ? only : undefined);
    if (source === undefined) continue;
    const others = origins.get(source) ?? [];
    others.push(instance);
    origins.set(source, others);
  }
  return origins;
}

function namesOf({ service }: Source): readonly string[] {
  const { name, namespace } = service.metadata;
  const given = annotationOf(service, 'name');
  return given === '' ? [`${name}-${namespace}`, name] : [given];
}

function proofOf(source: Source): (instance: Registration) => boolean {
  const { externalIPs = [], ports = [] } = source.service.spec ?? {};
  const addresses = new Set([
    ...podAddressesOf(source),
    ...balancerAddressesOf(source.service),
    ...externalIPs,
  ]);
  return ({ Address, Port }) =>
    addresses.has(Address) || ports.some(({ nodePort }) => nodePort === Port);
}

function podAddressesOf(source: Source): ReadonlySet<string> {
  return new Set(endpointsOf(source).flatMap(({ addresses }) => addresses));
}

/**
 * Infers the settings of Consul's sync from its instances of a Service. Undefined if their addresses
 * are of a kind that this sync cannot follow, such as those of an Ingress.
 */
export function keptOf(
  source: Source,
  instances: readonly Registration[],
  { selection, nodes }: { readonly selection: Selection; readonly nodes: Nodes },
): Kept | undefined {
  const addresses = kindOf(source, instances, nodes);
  const [first] = instances;
  if (addresses === undefined || first === undefined) return undefined;
  const [tag] = first.Tags ?? [];
  return {
    addresses,
    name: first.Service === nameOf(source.service, selection) ? undefined : first.Service,
    tag: tag === TAG ? undefined : tag,
  };
}

function kindOf(
  source: Source,
  instances: readonly Registration[],
  nodes: Nodes,
): AddressKind | undefined {
  const { type, externalIPs = [] } = source.service.spec ?? {};
  // Consul's sync prefers these addresses for every type of Service.
  if (externalIPs.length > 0) return 'external-ips';
  if (type === 'ExternalName') return undefined;
  const addresses = new Set(instances.map(({ Address }) => Address));
  if (type === 'NodePort') {
    const uses = (kind: 'external' | 'internal'): boolean =>
      [...nodes.values()].some((node) => addresses.has(node[kind] ?? ''));
    return uses('internal') && !uses('external') ? 'internal' : 'external';
  }
  if ([...podAddressesOf(source)].some((address) => addresses.has(address))) return 'pods';
  const namesPod = instances.some(({ Meta }) => Meta?.['external-k8s-ref-name']);
  if (type === 'LoadBalancer' && !namesPod) return 'balancer';
  // All pods have been replaced, or the instances never had their addresses.
  const ports = source.slices.flatMap((slice) => slice.ports ?? []).map(({ port }) => port);
  const given = numberIn(annotationOf(source.service, 'port'));
  const fitsPod = ({ Address, Port }: Registration): boolean =>
    isIP(Address) !== 0 && (ports.length === 0 || ports.includes(Port) || Port === given);
  return instances.every(fitsPod) ? 'pods' : undefined;
}
