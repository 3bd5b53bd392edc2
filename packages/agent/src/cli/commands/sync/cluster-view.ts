import type { KubernetesObject } from '../../../clouds/kubernetes-api.js';
import type { CollectionListener } from './follow-collection.js';
import {
  addressKindOf,
  instancesOf,
  isSelected,
  type Selection,
  type Wanted,
} from './instances.js';
import type { Kept } from './kept.js';
import { NodeView } from './node-view.js';
import { type EndpointSlice, type Service, type Source, serviceKey } from './objects.js';
import { isOfNodes } from './targets.js';

const OWNER_LABEL = 'kubernetes.io/service-name';
const NOTHING: Wanted = { instances: new Map(), problems: new Set() };

/** The objects of one collection, by the Service that they belong to. */
class Collection<Item extends KubernetesObject> implements CollectionListener<Item> {
  isListed = false;
  readonly byOwner = new Map<string, Map<string, Item>>();
  /** The owner of each object. The label that names it can change. */
  readonly #owners = new Map<string, string>();
  readonly #ownerOf: (item: Item) => string | undefined;
  readonly #onChange: (owner?: string) => void;

  constructor(ownerOf: (item: Item) => string | undefined, onChange: (owner?: string) => void) {
    this.#ownerOf = ownerOf;
    this.#onChange = onChange;
  }

  replace(items: readonly Item[]): void {
    for (const owner of this.byOwner.keys()) this.#onChange(owner);
    this.byOwner.clear();
    this.#owners.clear();
    for (const item of items) this.put(item);
    this.isListed = true;
    this.#onChange();
  }

  put(item: Item): void {
    this.remove(item);
    const { namespace, name } = item.metadata;
    const [key, owner] = [serviceKey(namespace, name), serviceKey(namespace, this.#ownerOf(item))];
    this.#owners.set(key, owner);
    this.byOwner.set(owner, (this.byOwner.get(owner) ?? new Map()).set(key, item));
    this.#onChange(owner);
  }

  remove({ metadata }: Item): void {
    const key = serviceKey(metadata.namespace, metadata.name);
    const owner = this.#owners.get(key);
    if (owner === undefined) return;
    this.#owners.delete(key);
    const items = this.byOwner.get(owner);
    items?.delete(key);
    if (items?.size === 0) this.byOwner.delete(owner);
    this.#onChange(owner);
  }
}

/** The Services and EndpointSlices of a cluster, as far as lists and watches have shown them. */
export class ClusterView {
  /** The listeners by the path of their collection. */
  readonly listeners: ReadonlyMap<string, CollectionListener<KubernetesObject>>;
  readonly nodes: NodeView;
  readonly selection: Selection;
  readonly #services: readonly Collection<Service>[];
  readonly #slices: readonly Collection<EndpointSlice>[];

  /**
   * @param namespaces - empty for the whole cluster.
   * @param onChange - gets the key of a changed Service, or none at the end of a list.
   */
  constructor(
    namespaces: readonly string[],
    selection: Selection,
    onChange: (owner?: string) => void,
  ) {
    const scopes = namespaces.length === 0 ? [''] : namespaces.map((one) => `/namespaces/${one}`);
    const listeners = new Map<string, CollectionListener<KubernetesObject>>();
    const add = (path: string, ownerOf: (item: KubernetesObject) => string | undefined) => {
      const collection = new Collection(ownerOf, onChange);
      listeners.set(path, collection);
      return collection;
    };
    this.#services = scopes.map((scope) =>
      add(`/api/v1${scope}/services`, ({ metadata }) => metadata.name),
    );
    this.#slices = scopes.map((scope) =>
      add(
        `/apis/discovery.k8s.io/v1${scope}/endpointslices`,
        ({ metadata }) => metadata.labels?.[OWNER_LABEL],
      ),
    );
    this.listeners = listeners;
    this.nodes = new NodeView(onChange);
    this.selection = selection;
  }

  /** Whether every collection has been listed. Before that, a missing object proves nothing. */
  get isComplete(): boolean {
    return [...this.#services, ...this.#slices].every(({ isListed }) => isListed);
  }

  /** Undefined while the Service waits for the list of Nodes. */
  wanted(owner: string, kept: Kept | undefined): Wanted | undefined {
    const source = this.#sourceOf(owner);
    if (source === undefined) return NOTHING;
    const { selection } = this;
    const needsNodes =
      isOfNodes(addressKindOf(source.service, selection, kept)) &&
      isSelected(source.service, selection, kept !== undefined);
    const nodes = needsNodes ? this.nodes.usedBy(owner) : new Map();
    return nodes && instancesOf(source, selection, { kept, nodes });
  }

  sourcesByNamespace(): ReadonlyMap<string, readonly Source[]> {
    const found = new Map<string, Source[]>();
    for (const owner of this.#services.flatMap(({ byOwner }) => [...byOwner.keys()])) {
      const source = this.#sourceOf(owner);
      if (source === undefined) continue;
      const { namespace = '' } = source.service.metadata;
      const sources = found.get(namespace) ?? [];
      sources.push(source);
      found.set(namespace, sources);
    }
    return found;
  }

  #sourceOf(owner: string): Source | undefined {
    const itemsIn = <Item extends KubernetesObject>(all: readonly Collection<Item>[]): Item[] =>
      all.flatMap(({ byOwner }) => [...(byOwner.get(owner)?.values() ?? [])]);
    const [service] = itemsIn(this.#services);
    if (service === undefined) return undefined;
    // Sort the slices, so that the order of events does not decide between two equal addresses.
    const slices = itemsIn(this.#slices).sort((a, b) =>
      a.metadata.name < b.metadata.name ? -1 : 1,
    );
    return { service, slices };
  }
}
