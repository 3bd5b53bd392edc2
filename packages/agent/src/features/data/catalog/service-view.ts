import { serviceFields } from '../../../config/service-fields.js';
import { plainView } from '../../../kit/plain-views.js';
import { type NodeService, nodeFields, type ServiceDefinition } from './model.js';
import { proxyView } from './proxy-view.js';
import { type AddressView, nodeAddress, serviceAddress } from './reachable-address.js';
import type { ServiceInstance } from './services.js';

/** A service instance in the form of `/catalog/node` and the health endpoints. */
export function nodeServiceView(
  service: NodeService,
  addresses: AddressView,
): Readonly<Record<string, unknown>> {
  const { address, port } = serviceAddress(service, addresses);
  return {
    ...(service.kind === '' ? {} : { Kind: service.kind }),
    ID: service.id,
    Service: service.service,
    Tags: service.tags,
    Address: address,
    ...(isEmpty(service.taggedAddresses)
      ? {}
      : { TaggedAddresses: addressViews(service.taggedAddresses) }),
    Meta: service.meta,
    Port: port,
    ...portsView('Ports', service),
    Weights: weightsView(service),
    ...plainView(serviceFields, service),
    Proxy: proxyView(service.proxy),
    Connect: connectView(service),
    ...localityView('Locality', service),
    ...failoverView('Failover', service),
    CreateIndex: service.createIndex,
    ModifyIndex: service.modifyIndex,
  };
}

/** A service instance and its node as one flat object, in the form of `/catalog/service`. */
export function serviceNodeView(
  { node, service }: ServiceInstance,
  addresses: AddressView,
): Readonly<Record<string, unknown>> {
  const { address, port } = serviceAddress(service, addresses);
  return {
    ...plainView(nodeFields, node),
    Node: node.node,
    Address: nodeAddress(node, addresses),
    Datacenter: node.datacenter,
    TaggedAddresses: node.taggedAddresses,
    NodeMeta: node.meta,
    ServiceKind: service.kind,
    ServiceID: service.id,
    ServiceName: service.service,
    ServiceTags: service.tags,
    ServiceAddress: address,
    ...(isEmpty(service.taggedAddresses)
      ? {}
      : { ServiceTaggedAddresses: addressViews(service.taggedAddresses) }),
    ServiceWeights: weightsView(service),
    ServiceMeta: service.meta,
    ServicePort: port,
    ...portsView('ServicePorts', service),
    ...plainView(serviceFields, service, 'Service'),
    ServiceProxy: proxyView(service.proxy),
    ServiceConnect: connectView(service),
    ...localityView('ServiceLocality', service),
    ...failoverView('ServiceFailover', service),
    CreateIndex: service.createIndex,
    ModifyIndex: service.modifyIndex,
  };
}

/** A service in the form of the endpoints below `/agent`. */
export function agentServiceView(
  service: ServiceDefinition,
  datacenter: string,
): Readonly<Record<string, unknown>> {
  return {
    ...(service.kind === '' ? {} : { Kind: service.kind }),
    ID: service.id,
    Service: service.service,
    Tags: service.tags,
    Meta: service.meta,
    Port: service.port,
    ...portsView('Ports', service),
    Address: service.address,
    ...(isEmpty(service.taggedAddresses)
      ? {}
      : { TaggedAddresses: addressViews(service.taggedAddresses) }),
    Weights: weightsView(service),
    ...plainView(serviceFields, service),
    ...(service.proxy === undefined ? {} : { Proxy: proxyView(service.proxy) }),
    ...(service.isConnectNative === true ? { Connect: connectView(service) } : {}),
    Datacenter: datacenter,
    ...localityView('Locality', service),
    ...failoverView('Failover', service),
  };
}

function connectView({ isConnectNative }: ServiceDefinition): Readonly<Record<string, true>> {
  return isConnectNative === true ? { Native: true } : {};
}

/** The named ports of a service; no field if it has none. */
function portsView(
  field: string,
  { ports }: ServiceDefinition,
): Readonly<Record<string, readonly object[]>> {
  if (ports === undefined) return {};
  return {
    [field]: ports.map(({ name, port, isDefault }) => ({
      Name: name,
      Port: port,
      Default: isDefault,
    })),
  };
}

/** The locality of a service; no field if it has none. */
function localityView(
  name: string,
  { locality }: ServiceDefinition,
): Readonly<Record<string, unknown>> {
  return locality === undefined ? {} : { [name]: { Region: locality.region, Zone: locality.zone } };
}

/** The datacenters that take over for a service; no field if there are none. */
function failoverView(
  name: string,
  { failover }: ServiceDefinition,
): Readonly<Record<string, readonly object[]>> {
  if (failover === undefined) return {};
  return {
    [name]: failover.map(({ datacenter, instanceCount }) => ({
      Datacenter: datacenter,
      Targets: instanceCount,
    })),
  };
}

function weightsView({ weights }: ServiceDefinition): Readonly<Record<string, number>> {
  return { Passing: weights.passing, Warning: weights.warning };
}

function addressViews(
  addresses: ServiceDefinition['taggedAddresses'],
): Readonly<Record<string, unknown>> {
  const entries = Object.entries(addresses);
  return Object.fromEntries(
    entries.map(([name, { address, port }]) => [name, { Address: address, Port: port }]),
  );
}

function isEmpty(map: object): boolean {
  return Object.keys(map).length === 0;
}
