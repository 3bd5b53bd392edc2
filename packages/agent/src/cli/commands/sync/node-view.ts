import { isDeepStrictEqual } from 'node:util';
import type { KubernetesObject } from '../../../clouds/kubernetes-api.js';
import type { CollectionListener } from './follow-collection.js';
import type { NodeAddresses, Nodes } from './objects.js';

export const NODES_PATH = '/api/v1/nodes';

interface Node extends KubernetesObject {
  readonly status?: {
    readonly addresses?: readonly { readonly type: string; readonly address: string }[];
  };
}

/**
 * The addresses of a cluster's Nodes. They are read only once a Service needs them, because that
 * takes a right for the whole cluster.
 */
export class NodeView implements CollectionListener<Node> {
  isNeeded = false;
  onNeeded: () => void = () => undefined;
  #nodes: Map<string, NodeAddresses> | undefined;
  /** The Services that have used the addresses since their last change. */
  readonly #users = new Set<string>();
  readonly #onChange: (owner: string) => void;

  constructor(onChange: (owner: string) => void) {
    this.#onChange = onChange;
  }

  get isListed(): boolean {
    return this.#nodes !== undefined;
  }

  /** Undefined until the Nodes are listed. Their next change counts as one of this Service. */
  usedBy(owner: string): Nodes | undefined {
    this.#users.add(owner);
    this.isNeeded = true;
    this.onNeeded();
    return this.#nodes;
  }

  replace(items: readonly Node[]): void {
    this.#nodes = new Map(items.map((node) => [node.metadata.name, addressesOf(node)]));
    this.#tellUsers();
  }

  put(node: Node): void {
    const addresses = addressesOf(node);
    if (isDeepStrictEqual(addresses, this.#nodes?.get(node.metadata.name))) return;
    this.#nodes?.set(node.metadata.name, addresses);
    this.#tellUsers();
  }

  remove({ metadata }: Node): void {
    if (this.#nodes?.delete(metadata.name)) this.#tellUsers();
  }

  #tellUsers(): void {
    for (const owner of this.#users) this.#onChange(owner);
    this.#users.clear();
  }
}

function addressesOf({ status }: Node): NodeAddresses {
  const first = (wanted: string): string | undefined =>
    status?.addresses?.find(({ type }) => type === wanted)?.address;
  return { external: first('ExternalIP'), internal: first('InternalIP') };
}
