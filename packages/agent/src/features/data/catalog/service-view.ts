import type * as api from '@konsul/client/api';
import { serviceFields } from '../../../config/service-fields.js';
import { orNull } from '../../../kit/http/or-null.js';
import { type PlainIn, plainView } from '../../../kit/plain-views.js';
import {
  type FailoverTarget,
  type Locality,
  type NamedPort,
  type NodeService,
  nodeFields,
  type ServiceDefinition,
  type ServiceProxy,
} from './model.js';
import { type AddressView, nodeAddress, serviceAddress } from './reachable-address.js';
import { said } from './said.js';
import type { ServiceInstance } from './services.js';

// The compiler does not check the names in a spread, so optional fields are compared with these.
type Part = Partial<api.AgentService>;
type FlatPart = Partial<api.CatalogService>;
type PlainPart = PlainIn<api.AgentService, typeof serviceFields>;
type FlatPlainPart = PlainIn<api.CatalogService, typeof serviceFields, 'Service'>;

/** A service instance in the form of `/catalog/node` and the health endpoints. */
export function nodeServiceView(service: NodeService, addresses: AddressView): api.NodeService {
  const { address, port } = serviceAddress(service, addresses);
  const { ports, locality, failover } = service;
  return {
    ...(service.kind === '' ? {} : ({ Kind: service.kind } satisfies Part)),
    ID: service.id,
    Service: service.service,
    Tags: service.tags,
    Address: address,
    ...(isEmpty(service.taggedAddresses)
      ? {}
      : ({ TaggedAddresses: addressViews(service.taggedAddresses) } satisfies Part)),
    Meta: service.meta,
    Port: port,
    ...(ports && ({ Ports: portsView(ports) } satisfies Part)),
    Weights: weightsView(service),
    ...(plainView(serviceFields, service) satisfies PlainPart),
    Proxy: catalogProxyView(service.proxy),
    Connect: connectView(service),
    PeerName: '',
    ...(locality && ({ Locality: localityView(locality) } satisfies Part)),
    ...(failover && ({ Failover: failoverView(failover) } satisfies Part)),
    CreateIndex: service.createIndex,
    ModifyIndex: service.modifyIndex,
  };
}

/** A service instance and its node as one flat object, in the form of `/catalog/service`. */
export function serviceNodeView(
  { node, service }: ServiceInstance,
  addresses: AddressView,
): api.CatalogService {
  const { address, port } = serviceAddress(service, addresses);
  const { ports, locality, failover } = service;
  return {
    ...plainView(nodeFields, node),
    Node: node.node,
    Address: nodeAddress(node, addresses),
    Datacenter: node.datacenter,
    TaggedAddresses: orNull(node.taggedAddresses),
    NodeMeta: node.meta,
    ServiceKind: service.kind,
    ServiceID: service.id,
    ServiceName: service.service,
    ServiceTags: service.tags,
    ServiceAddress: address,
    ...(isEmpty(service.taggedAddresses)
      ? {}
      : ({ ServiceTaggedAddresses: addressViews(service.taggedAddresses) } satisfies FlatPart)),
    ServiceWeights: weightsView(service),
    ServiceMeta: service.meta,
    ServicePort: port,
    ...(ports && ({ ServicePorts: portsView(ports) } satisfies FlatPart)),
    ...(plainView(serviceFields, service, 'Service') satisfies FlatPlainPart),
    ServiceProxy: catalogProxyView(service.proxy),
    ServiceConnect: connectView(service),
    ...(locality && ({ ServiceLocality: localityView(locality) } satisfies FlatPart)),
    ...(failover && ({ ServiceFailover: failoverView(failover) } satisfies FlatPart)),
    CreateIndex: service.createIndex,
    ModifyIndex: service.modifyIndex,
  };
}

/** A service in the form of the endpoints below `/agent`. */
export function agentServiceView(service: ServiceDefinition, datacenter: string): api.AgentService {
  const { ports, locality, failover } = service;
  return {
    ...(service.kind === '' ? {} : ({ Kind: service.kind } satisfies Part)),
    ID: service.id,
    Service: service.service,
    Tags: service.tags,
    Meta: service.meta,
    Port: service.port,
    ...(ports && ({ Ports: portsView(ports) } satisfies Part)),
    Address: service.address,
    ...(isEmpty(service.taggedAddresses)
      ? {}
      : ({ TaggedAddresses: addressViews(service.taggedAddresses) } satisfies Part)),
    Weights: weightsView(service),
    ...(plainView(serviceFields, service) satisfies PlainPart),
    ...(service.proxy === undefined ? {} : ({ Proxy: proxyView(service.proxy) } satisfies Part)),
    ...(service.isConnectNative === true ? ({ Connect: connectView(service) } satisfies Part) : {}),
    Datacenter: datacenter,
    ...(locality && ({ Locality: localityView(locality) } satisfies Part)),
    ...(failover && ({ Failover: failoverView(failover) } satisfies Part)),
  };
}

function connectView({ isConnectNative }: ServiceDefinition): api.ServiceConnect {
  return isConnectNative === true ? { Native: true } : {};
}

function portsView(ports: readonly NamedPort[]): readonly api.ServicePort[] {
  return ports.map(({ name, port, isDefault }) => ({ Name: name, Port: port, Default: isDefault }));
}

function localityView({ region, zone }: Locality): api.Locality {
  return { Region: region, Zone: zone };
}

function failoverView(targets: readonly FailoverTarget[]): readonly api.ServiceFailover[] {
  return targets.map(({ datacenter, instanceCount }) => ({
    Datacenter: datacenter,
    Targets: instanceCount,
  }));
}

function weightsView({ weights }: ServiceDefinition): api.ServiceWeights {
  return { Passing: weights.passing, Warning: weights.warning };
}

function addressViews(
  addresses: ServiceDefinition['taggedAddresses'],
): Readonly<Record<string, api.ServiceAddress>> {
  const entries = Object.entries(addresses);
  return Object.fromEntries(
    entries.map(([name, { address, port }]) => [name, { Address: address, Port: port }]),
  );
}

function isEmpty(map: object): boolean {
  return Object.keys(map).length === 0;
}

/** The empty fields that clients expect, also of a service that is not a proxy. */
const NO_PROXY: api.ServiceProxy = { Mode: '', MeshGateway: {}, Expose: {} };

/** The settings of a proxy in the form of the API. */
function proxyView(given: ServiceProxy | undefined): api.ServiceProxy {
  if (given === undefined) return NO_PROXY;
  return {
    ...said<api.ServiceProxy>({
      DestinationServiceName: given.destinationServiceName,
      DestinationServiceID: given.destinationServiceId,
    }),
    ...NO_PROXY,
    ...proxySettings(given),
  };
}

/** In the catalog, unlike at the agent, every upstream has a `Datacenter`. */
function catalogProxyView(given: ServiceProxy | undefined): api.ServiceProxy {
  const view = proxyView(given);
  if (!Array.isArray(view.Upstreams)) return view;
  return { ...view, Upstreams: view.Upstreams.map((one) => ({ Datacenter: '', ...one })) };
}

/** All settings of a proxy except for the service that it serves. */
export function proxySettings(given: ServiceProxy | undefined): api.ServiceProxy {
  const { settings = '' } = given ?? {};
  return settings === '' ? {} : (JSON.parse(settings) as api.ServiceProxy);
}
