import type * as api from '@konsul/client/api';
import {
  ANNOTATION,
  annotationOf,
  balancerAddressesOf,
  endpointsOf,
  type Nodes,
  numberIn,
  type Port,
  type Service,
  type SliceEndpoint,
  type Source,
} from './objects.js';

/** The addresses under which a Service is registered. `external` and `internal` are those of Nodes. */
export type AddressKind =
  'pods' | 'external' | 'internal' | 'balancer' | 'external-ips' | 'external-name';

/** An address at which callers reach a Service. */
export interface Target {
  readonly address: string;
  /** The ports at this address, under the names of the Service's ports. */
  readonly ports: readonly Port[];
  readonly meta: Readonly<Record<string, string | undefined>>;
  readonly isReady: boolean;
}

export function isOfNodes(kind: AddressKind): boolean {
  return kind === 'external' || kind === 'internal';
}

/** The addresses of a Service. One address can occur several times. */
export function targetsOf(
  source: Source,
  { kind, nodes }: { readonly kind: AddressKind; readonly nodes: Nodes },
  problems: Set<string>,
): readonly Target[] {
  if (kind === 'pods') return podTargetsOf(source);
  const { service, slices } = source;
  const { ports = [], selector, externalName = '', externalIPs = [] } = service.spec ?? {};
  if (kind === 'external-name') {
    return [{ address: externalName.replace(/\.$/, ''), ports, meta: {}, isReady: true }];
  }
  if (isOfNodes(kind)) {
    const nodePorts = ports.map(({ name, nodePort }) => ({ name, port: nodePort }));
    // Only Nodes with a pod count: with `externalTrafficPolicy: Local`, the others drop the traffic.
    return endpointsOf(source).flatMap((endpoint) => {
      const { external, internal } = nodes.get(endpoint.nodeName ?? '') ?? {};
      const address = kind === 'external' ? (external ?? internal) : internal;
      if (address !== undefined) {
        return { address, ports: nodePorts, meta: placeOf(endpoint), isReady: isReady(endpoint) };
      }
      problems.add(`no ${kind} address is known for the Node "${endpoint.nodeName ?? ''}"`);
      return [];
    });
  }
  const addresses = kind === 'balancer' ? balancerAddressesOf(service) : externalIPs;
  if (addresses.length === 0) problems.add('its load balancer has no address yet');
  // Kubernetes knows nothing of the backends of a Service without a selector and without slices.
  const isServed = (!selector && slices.length === 0) || endpointsOf(source).some(isReady);
  return addresses.map((address) => ({ address, ports, meta: {}, isReady: isServed }));
}

function podTargetsOf({ slices }: Source): readonly Target[] {
  return slices.flatMap(({ ports, endpoints }) =>
    (endpoints ?? []).flatMap((endpoint) => {
      // All addresses of an endpoint lead to the same pod.
      const [address] = endpoint.addresses;
      if (address === undefined) return [];
      const meta = { 'external-k8s-ref-name': endpoint.targetRef?.name, ...placeOf(endpoint) };
      return { address, ports: ports ?? [], meta, isReady: isReady(endpoint) };
    }),
  );
}

/** With `publishNotReadyAddresses`, Kubernetes calls a pod ready even while it shuts down. */
function isReady({ conditions }: SliceEndpoint): boolean {
  return conditions?.ready !== false && conditions?.terminating !== true;
}

function placeOf({ nodeName, zone }: SliceEndpoint): Target['meta'] {
  return { 'external-k8s-node-name': nodeName, 'external-k8s-topology-zone': zone };
}

/**
 * The target's port for the Service's first port, or for the one that the annotation names.
 * Undefined if the target lacks that port, and 0 for a Service without ports.
 *
 * @param isLiteral - whether a number in the annotation is the port itself, as for Consul's sync.
 */
export function defaultPortOf(
  service: Service,
  { offered, isLiteral }: { readonly offered: readonly Port[]; readonly isLiteral: boolean },
  problems: Set<string>,
): Port | undefined {
  const ports = service.spec?.ports ?? [];
  const given = annotationOf(service, 'port');
  const number = numberIn(given);
  const named = ports.find(({ name, port }) => name === given || port === number);
  if (number !== undefined) {
    const same = offered.find(({ port }) => port === number);
    if (same !== undefined || named === undefined || isLiteral) return same ?? { port: number };
  } else if (named === undefined && given !== '') {
    problems.add(`${ANNOTATION}port names no port of the Service, so its first port is used`);
  }
  const chosen = named ?? ports[0];
  if (chosen === undefined) return { port: 0 };
  return offered.find(({ name = '' }) => name === (chosen.name ?? ''));
}

/** The named ports of a target, with the default first; none if no port has a name. */
export function namedPortsOf(offered: readonly Port[], main: Port): readonly api.ServicePort[] {
  if (!main.port || !offered.some(({ name }) => name)) return [];
  const first = { Name: main.name || 'default', Port: main.port, Default: true };
  const others = offered.flatMap(({ name, port }) =>
    name && port && name !== first.Name ? { Name: name, Port: port, Default: false } : [],
  );
  return [first, ...others.sort((a, b) => (a.Name < b.Name ? -1 : 1))];
}
