import type * as api from '@konsul/client/api';
import { isEmptyValue } from '../../../config/plain-fields.js';
import { orNull } from '../../../kit/http/or-null.js';
import { filledView, type PlainIn, plainView } from '../../../kit/plain-views.js';
import type { Indexed } from '../../../store/indexed.js';
import {
  type CatalogNode,
  type CheckProbe,
  catalogCheckFields,
  type HealthCheck,
  nodeFields,
  probeFields,
} from './model.js';
import { type AddressView, nodeAddress } from './reachable-address.js';
import { said } from './said.js';
import type { ServiceHealth } from './service-health.js';
import { nodeServiceView } from './service-view.js';

/** A check in the form of the API. Its indexes are 0 if it does not come from the catalogue. */
export function checkView(check: HealthCheck | Omit<HealthCheck, keyof Indexed>): api.HealthCheck {
  return {
    Node: check.node,
    CheckID: check.checkId,
    Name: check.name,
    Status: check.status,
    ...(plainView(catalogCheckFields, check) satisfies PlainIn<
      api.HealthCheck,
      typeof catalogCheckFields
    >),
    ServiceName: check.serviceName,
    ServiceTags: check.serviceTags,
    Definition: definitionView(check.probe),
    CreateIndex: 'createIndex' in check ? check.createIndex : 0,
    ModifyIndex: 'modifyIndex' in check ? check.modifyIndex : 0,
  };
}

/** A service instance with its node and checks. */
export function serviceHealthView(
  { node, service, checks }: ServiceHealth,
  addresses: AddressView,
): api.ServiceEntry {
  return {
    Node: nodeView(node, addresses),
    Service: nodeServiceView(service, addresses),
    Checks: checks.map(checkView),
  };
}

/** The fields that define what a check does. Most checks in the catalogue have none. */
function definitionView(probe: CheckProbe): api.HealthCheckDefinition {
  const plain = filledView(probeFields, probe) satisfies PlainIn<
    api.CheckProbe,
    typeof probeFields
  >;
  if (probe.settings === undefined && isEmptyValue(probe.header)) return plain;
  return {
    ...plain,
    ...said<api.HealthCheckDefinition>({
      Header: probe.header,
      ...(probe.settings === undefined ? {} : (JSON.parse(probe.settings) as object)),
    }),
  };
}

/** A node in the form of the API. */
export function nodeView(node: CatalogNode, addresses: AddressView): api.Node {
  return {
    ...plainView(nodeFields, node),
    Node: node.node,
    Address: nodeAddress(node, addresses),
    Datacenter: node.datacenter,
    TaggedAddresses: orNull(node.taggedAddresses),
    Meta: node.meta,
    CreateIndex: node.createIndex,
    ModifyIndex: node.modifyIndex,
  };
}
