import type * as api from '@konsul/client/api';
import { formatEndpoint } from '@konsul/runtime/internal';
import { serviceDnsWarning } from '../../../config/dns-name.js';
import { meta as metaKind } from '../../../config/schema/definition-keys.js';
import { SERVER_SERVICE } from '../../../features/data/catalog/reserved-names.js';
import { isKeptKey, type Kept, metaOfKept, PLACEHOLDER_SERVICE } from './kept.js';
import {
  ANNOTATION,
  annotationOf,
  type Nodes,
  NUMBER_MAX,
  numberIn,
  type Service,
  type Source,
  serviceKey,
} from './objects.js';
import {
  type AddressKind,
  defaultPortOf,
  isOfNodes,
  namedPortsOf,
  type Target,
  targetsOf,
} from './targets.js';

const META_ANNOTATION = `${ANNOTATION}meta-`;

/** Marks the node and the instances that come from Kubernetes. Consul's sync sets it, too. */
export const SOURCE_META = { 'external-source': 'kubernetes' } as const;
export const TAG = 'k8s';

/** Decides which Services are registered, and under which names and addresses. */
export interface Selection {
  /** Whether a Service without the annotation `service-sync` is registered. */
  readonly isForAll: boolean;
  readonly excludedNamespaces: readonly string[];
  /** The name in the catalogue, with the placeholders `{name}` and `{namespace}`. */
  readonly namePattern: string;
  /** Undefined: the addresses of the pods, or those that were taken over. */
  readonly nodePorts?: AddressKind | undefined;
  readonly loadBalancers?: AddressKind | undefined;
}

/** The part of a catalogue entry that the sync sets. */
export type Registration = Pick<
  api.NodeService,
  'ID' | 'Service' | 'Tags' | 'Address' | 'Port' | 'Ports' | 'Meta' | 'Weights'
>;

type Shared = Omit<Registration, 'ID' | 'Address' | 'Port' | 'Ports'>;

/** An endpoint as it belongs in the catalogue. */
export interface Instance {
  readonly service: Registration;
  readonly isReady: boolean;
}

/** The instances of one Service by id, and the reasons why annotations have no effect. */
export interface Wanted {
  readonly instances: ReadonlyMap<string, Instance>;
  readonly problems: ReadonlySet<string>;
}

/**
 * The key of the Service for which this sync registered an instance; undefined if another program
 * did. The metadata alone proves nothing, since an annotation lets Consul's sync write any.
 */
export function ownerOf({ ID, Meta }: Registration): string | undefined {
  const [namespace, name] = [Meta?.['external-k8s-ns'], Meta?.['external-k8s-service']];
  const isOwn = isFromKubernetes(Meta) && name && ID.startsWith(`${name}.${namespace}:`);
  return isOwn ? serviceKey(namespace, name) : undefined;
}

export function isFromKubernetes(meta: Registration['Meta']): boolean {
  return meta?.['external-source'] === SOURCE_META['external-source'];
}

/** Translates a Service and its slices into instances: one for each address and port. */
export function instancesOf(
  source: Source,
  selection: Selection,
  { kept, nodes = new Map() }: { kept?: Kept | undefined; nodes?: Nodes | undefined } = {},
): Wanted {
  const { service } = source;
  const instances = new Map<string, Instance>();
  const problems = new Set<string>();
  const shared =
    isSelected(service, selection, kept !== undefined, problems) &&
    sharedOf(service, { selection, kept }, problems);
  if (!shared) return { instances, problems };
  const prefix = `${service.metadata.name}.${service.metadata.namespace}:`;
  const kind = addressKindOf(service, selection, kept);
  for (const target of targetsOf(source, { kind, nodes }, problems)) {
    const { address: Address, ports: offered, isReady } = target;
    const main = defaultPortOf(service, { offered, isLiteral: kept !== undefined }, problems);
    if (main?.port === undefined) continue;
    const ID = `${prefix}${formatEndpoint({ host: Address, port: main.port })}`;
    // Pods share the address of their Node, and an address is in two slices while it moves.
    if (instances.get(ID)?.isReady === true) continue;
    const Ports = namedPortsOf(offered, main);
    const own = { ID, Address, Port: main.port, Meta: { ...shared.Meta, ...metaOf(target) } };
    instances.set(ID, {
      service: { ...shared, ...own, ...(Ports.length > 0 && { Ports }) },
      isReady,
    });
  }
  if (kept !== undefined && instances.size === 0) {
    const own = { ID: `${prefix}idle`, Service: PLACEHOLDER_SERVICE, Address: '', Port: 0 };
    instances.set(own.ID, { service: { ...shared, ...own, Tags: [TAG] }, isReady: true });
  }
  return { instances, problems };
}

/** A setting wins over the choice of Consul's sync, which counts while it fits the Service's type. */
export function addressKindOf({ spec }: Service, selection: Selection, kept?: Kept): AddressKind {
  const { type, externalIPs = [] } = spec ?? {};
  const former = kept?.addresses ?? 'pods';
  if (former === 'external-ips' && externalIPs.length > 0) return former;
  if (type === 'ExternalName') return 'external-name';
  if (type === 'NodePort') return selection.nodePorts ?? (isOfNodes(former) ? former : 'pods');
  if (type !== 'LoadBalancer') return 'pods';
  return selection.loadBalancers ?? (former === 'balancer' ? former : 'pods');
}

export function nameOf(service: Service, { namePattern }: Selection, kept?: Kept): string {
  const { name, namespace = '' } = service.metadata;
  return (
    annotationOf(service, 'name') ||
    kept?.name ||
    namePattern.replaceAll('{name}', name).replaceAll('{namespace}', namespace)
  );
}

/** @param isTakenOver - counts as the annotation `true`, unless the Service has one. */
export function isSelected(
  service: Service,
  selection: Selection,
  isTakenOver: boolean,
  problems?: Set<string>,
): boolean {
  if (selection.excludedNamespaces.includes(service.metadata.namespace ?? '')) return false;
  const given = annotationOf(service, 'sync');
  if (/^(0|f|false)$/i.test(given)) return false;
  if (/^(1|t|true)$/i.test(given)) return true;
  if (given !== '') problems?.add(`${ANNOTATION}sync must be "true" or "false", got "${given}"`);
  return selection.isForAll || isTakenOver;
}

/** The fields that all instances of a Service share; undefined if it cannot be registered. */
function sharedOf(
  service: Service,
  { selection, kept }: { readonly selection: Selection; readonly kept: Kept | undefined },
  problems: Set<string>,
): Shared | undefined {
  const { name, namespace = '' } = service.metadata;
  const Service = nameOf(service, selection, kept);
  if (Service.toLowerCase() === SERVER_SERVICE) {
    problems.add(`it is not registered, because the name "${Service}" belongs to the servers`);
    return undefined;
  }
  const weight = annotationOf(service, 'weight') || '1';
  if (numberIn(weight) === undefined) {
    problems.add(`${ANNOTATION}weight must be from 1 to ${NUMBER_MAX}, got "${weight}"`);
  }
  const given = annotationOf(service, 'tags')
    .split(/(?<!\\),/)
    .map((tag) => tag.replaceAll('\\,', ',').trim());
  const Tags = [...new Set([kept?.tag ?? TAG, ...given])].filter((tag) => tag !== '');
  const warning = serviceDnsWarning(Service, Tags);
  if (warning !== undefined) problems.add(`it is registered as "${Service}", but ${warning}`);
  const origin = { 'external-k8s-ns': namespace, 'external-k8s-service': name };
  return {
    Service,
    Tags,
    Meta: { ...givenMetaOf(service, problems), ...SOURCE_META, ...origin, ...metaOfKept(kept) },
    Weights: { Passing: numberIn(weight) ?? 1, Warning: 1 },
  };
}

function givenMetaOf({ metadata }: Service, problems: Set<string>): Record<string, string> {
  const meta: Record<string, string> = {};
  for (const [annotation, value] of Object.entries(metadata.annotations ?? {})) {
    if (!annotation.startsWith(META_ANNOTATION)) continue;
    const key = annotation.slice(META_ANNOTATION.length);
    const problem = isKeptKey(key)
      ? 'the key belongs to the sync'
      : metaKind.schema.safeParse({ [key]: value }).error?.issues[0]?.message;
    if (problem === undefined) meta[key] = value;
    else problems.add(`${annotation} is left out: ${problem}`);
  }
  return meta;
}

function metaOf({ meta, ports }: Target): Readonly<Record<string, string>> {
  const pairs = [
    ...Object.entries(meta),
    ...ports.map(({ name, port }) => [`port-${name}`, name && port && String(port)]),
  ];
  return Object.fromEntries(pairs.filter(([, value]) => value));
}
