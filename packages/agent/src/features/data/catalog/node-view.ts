import type * as api from '@konsul/client/api';
import { plainView } from '../../../kit/plain-views.js';
import { type CatalogNode, nodeFields } from './model.js';
import { type AddressView, nodeAddress } from './reachable-address.js';

/** A node in the form of the API. */
export function nodeView(node: CatalogNode, addresses: AddressView): api.Node {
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
