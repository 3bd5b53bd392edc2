import { plainView } from '../../../kit/plain-views.js';
import { type CatalogNode, nodeFields } from './model.js';
import { type AddressView, nodeAddress } from './reachable-address.js';

/** A node in the form of the API. */
export interface NodeView {
  readonly Node: string;
  readonly Address: string;
  readonly Datacenter: string;
  readonly TaggedAddresses: Readonly<Record<string, string>>;
  readonly Meta: Readonly<Record<string, string>>;
  readonly CreateIndex: number;
  readonly ModifyIndex: number;
}

/** Shows a node. */
export function nodeView(node: CatalogNode, addresses: AddressView): NodeView {
  return {
    ...plainView(nodeFields, node),
    Node: node.node,
    Address: nodeAddress(node, addresses),
    Datacenter: node.datacenter,
    TaggedAddresses: node.taggedAddresses,
    Meta: node.meta,
    CreateIndex: node.createIndex,
    ModifyIndex: node.modifyIndex,
  };
}
