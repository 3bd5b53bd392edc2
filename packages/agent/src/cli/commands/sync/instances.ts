import type * as api from '@konsul/client/api';
import { formatEndpoint } from '@konsul/runtime';
import type { KubernetesObject } from '../../../clouds/kubernetes-api.js';
import { meta as metaKind } from '../../../config/schema/definition-keys.js';
import { SERVER_SERVICE } from '../../../features/data/catalog/reserved-names.js';

/** The annotations have the names that Consul's sync reads. */
const ANNOTATION = 'consul.hashicorp.com/service-';
const META_ANNOTATION = `${ANNOTATION}meta-`;
const NUMBER_MAX = 65_535;

/** Marks the node and the instances that the sync may change. */
export const SOURCE_META = { 'external-source': 'kubernetes' } as const;

interface Port {
  readonly name?: string;
  readonly port?: number;
}

/** The fields of a Service that the sync reads. */
export interface Service extends KubernetesObject {
  readonly spec?: { readonly type?: string; readonly ports?: readonly Port[] };
}

interface SliceEndpoint {
  readonly addresses: readonly string[];
  /** An endpoint without the condition is ready. */
  readonly conditions?: { readonly ready?: boolean };
  readonly targetRef?: { readonly name?: string };
  readonly nodeName?: string;
  readonly zone?: string;
}

/** The fields of an EndpointSlice that the sync reads. */
export interface EndpointSlice extends KubernetesObject {
  readonly ports?: readonly Port[] | null;
  readonly endpoints?: readonly SliceEndpoint[] | null;
}

/** Decides which Services are registered, and under which names. */
export interface Selection {
  /** Whether a Service without the annotation `service-sync` is registered. */
  readonly isForAll: boolean;
  readonly excludedNamespaces: readonly string[];
  /** The name in the catalogue, with the placeholders `{name}` and `{namespace}`. */
  readonly namePattern: string;
}

/** The part of a catalogue entry that the sync sets. */
export type Registration = Pick<
  api.NodeService,
  'ID' | 'Service' | 'Tags' | 'Address' | 'Port' | 'Meta' | 'Weights'
>;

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

/** The key of a Service. */
export function serviceKey(namespace: string | undefined, name: string | undefined): string {
  return `${namespace ?? ''}/${name ?? ''}`;
}

/** The key of the Service that a registered instance came from. */
export function ownerOf({ Meta }: Registration): string {
  return serviceKey(Meta?.['external-k8s-ns'], Meta?.['external-k8s-service']);
}

/** Translates a Service and its slices into instances: one for each address and port. */
export function instancesOf(
  service: Service,
  slices: Iterable<EndpointSlice>,
  selection: Selection,
): Wanted {
  const instances = new Map<string, Instance>();
  const problems = new Set<string>();
  const shared = isSelected(service, selection, problems) && sharedOf(service, selection, problems);
  if (!shared) return { instances, problems };
  const { name, namespace } = service.metadata;
  for (const slice of slices) {
    for (const endpoint of slice.endpoints ?? []) {
      // All addresses of an endpoint lead to the same pod.
      const [Address] = endpoint.addresses;
      const Port = portOf(service, slice.ports ?? [], problems);
      if (Address === undefined || Port === undefined) continue;
      const ID = `${name}.${namespace}:${formatEndpoint({ host: Address, port: Port })}`;
      // An address is in two slices while it moves, or while a new pod takes it over.
      if (instances.get(ID)?.isReady === true) continue;
      const Meta = { ...shared.Meta, ...metaOf(slice, endpoint) };
      const isReady = endpoint.conditions?.ready !== false;
      instances.set(ID, { service: { ...shared, ID, Address, Port, Meta }, isReady });
    }
  }
  return { instances, problems };
}

function annotationOf({ metadata }: Service, name: string): string {
  return metadata.annotations?.[`${ANNOTATION}${name}`]?.trim() ?? '';
}

function isSelected(service: Service, selection: Selection, problems: Set<string>): boolean {
  if (selection.excludedNamespaces.includes(service.metadata.namespace ?? '')) return false;
  const given = annotationOf(service, 'sync');
  if (/^(0|f|false)$/i.test(given)) return false;
  if (!/^(1|t|true)$/i.test(given)) {
    if (given !== '') problems.add(`${ANNOTATION}sync must be "true" or "false", got "${given}"`);
    return selection.isForAll;
  }
  if (service.spec?.type === 'ExternalName') problems.add('an ExternalName has no endpoints');
  return true;
}

/** The fields that all instances of a Service share; undefined if it cannot be registered. */
function sharedOf(
  service: Service,
  { namePattern }: Selection,
  problems: Set<string>,
): Omit<Registration, 'ID' | 'Address' | 'Port'> | undefined {
  const { name, namespace = '', annotations = {} } = service.metadata;
  const Service =
    annotationOf(service, 'name') ||
    namePattern.replaceAll('{name}', name).replaceAll('{namespace}', namespace);
  if (Service.toLowerCase() === SERVER_SERVICE) {
    problems.add(`it is not registered, because the name "${Service}" belongs to the servers`);
    return undefined;
  }
  const Meta: Record<string, string> = {};
  for (const [annotation, value] of Object.entries(annotations)) {
    if (!annotation.startsWith(META_ANNOTATION)) continue;
    const key = annotation.slice(META_ANNOTATION.length);
    const problem = metaKind.schema.safeParse({ [key]: value }).error?.issues[0]?.message;
    if (problem === undefined) Meta[key] = value;
    else problems.add(`${annotation} is left out: ${problem}`);
  }
  const weight = annotationOf(service, 'weight') || '1';
  if (numberIn(weight) === undefined) {
    problems.add(`${ANNOTATION}weight must be from 1 to ${NUMBER_MAX}, got "${weight}"`);
  }
  const tags = annotationOf(service, 'tags').split(/(?<!\\),/);
  return {
    Service,
    Tags: [...new Set(['k8s', ...tags.map((tag) => tag.replaceAll('\\,', ',').trim())])].filter(
      (tag) => tag !== '',
    ),
    Meta: { ...Meta, ...SOURCE_META, 'external-k8s-ns': namespace, 'external-k8s-service': name },
    Weights: { Passing: numberIn(weight) ?? 1, Warning: 1 },
  };
}

/**
 * The pods' port for the Service's first port, or for the one that the annotation names. Undefined
 * if the pods of this slice lack that port, and 0 for a Service without ports.
 */
function portOf(
  service: Service,
  ofPods: readonly Port[],
  problems: Set<string>,
): number | undefined {
  const ports = service.spec?.ports ?? [];
  const given = annotationOf(service, 'port');
  const number = numberIn(given);
  if (number !== undefined && ofPods.some(({ port }) => port === number)) return number;
  const named = ports.find(({ name, port }) => name === given || port === number);
  if (named === undefined && number !== undefined) return number;
  if (named === undefined && given !== '') {
    problems.add(`${ANNOTATION}port names no port of the Service, so its first port is used`);
  }
  const chosen = named ?? ports[0];
  if (chosen === undefined) return 0;
  return ofPods.find(({ name = '' }) => name === (chosen.name ?? ''))?.port;
}

function metaOf(slice: EndpointSlice, endpoint: SliceEndpoint): Readonly<Record<string, string>> {
  const pairs = [
    ['external-k8s-ref-name', endpoint.targetRef?.name],
    ['external-k8s-node-name', endpoint.nodeName],
    ['external-k8s-topology-zone', endpoint.zone],
    ...(slice.ports ?? []).map(({ name, port }) => [`port-${name}`, name && port && String(port)]),
  ];
  return Object.fromEntries(pairs.filter(([, value]) => value));
}

function numberIn(text: string): number | undefined {
  const number = /^\d{1,5}$/.test(text) ? Number(text) : 0;
  return number >= 1 && number <= NUMBER_MAX ? number : undefined;
}
