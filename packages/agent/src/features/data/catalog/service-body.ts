import type * as api from '@konsul/client/api';
import type { CheckRegistration } from '../../../config/definitions.js';
import { serviceFields } from '../../../config/service-fields.js';
import { HttpError } from '../../../kit/http/http-error.js';
import {
  converted,
  flag,
  ignored,
  type JsonReader,
  list,
  mapOf,
  onlyDefault,
  openRecord,
  optional,
  optionalObject,
  port,
  type ReadersOf,
  record,
  text,
  unsupported,
  whole,
} from '../../../kit/http/json-decode.js';
import { plainOf, plainReaders } from '../../../kit/http/plain-body.js';
import { addressBody, serviceAddressesBody } from './address-body.js';
import { serviceCheckBody } from './check-body.js';
import { failoverOf } from './failover-targets.js';
import type { ServiceDefinition } from './model.js';
import { portsOf } from './named-ports.js';
import { proxyBody } from './proxy-body.js';

/** The weights of a service whose registration has none. */
const defaultWeights = { passing: 1, warning: 1 };

const commonFields = {
  ID: text,
  Kind: text,
  Tags: list(text),
  Address: addressBody('service'),
  TaggedAddresses: serviceAddressesBody,
  Meta: mapOf(text),
  Port: port,
  Weights: optional(
    record({ Passing: whole, Warning: whole } satisfies ReadersOf<api.ServiceWeights>),
  ),
  Ports: list(
    record({ Name: text, Port: port, Default: flag } satisfies ReadersOf<api.ServicePort>),
  ),
  Proxy: proxyBody,
  Locality: optionalObject(record({ Region: text, Zone: text } satisfies ReadersOf<api.Locality>)),
  Failover: list(
    record({ Datacenter: text, Targets: whole } satisfies ReadersOf<api.ServiceFailover>),
  ),
  Namespace: onlyDefault,
  Partition: onlyDefault,
} as const;

const catalogConnect = openRecord({
  Native: flag,
  SidecarService: unsupported,
  PeerMeta: ignored,
} satisfies ReadersOf<api.ServiceConnect>);

type ServiceBody = Omit<
  (typeof catalogService)['zero'],
  'Service' | 'Datacenter' | 'ContentHash' | 'PeerName' | 'CreateIndex' | 'ModifyIndex' | 'Connect'
> & { readonly Connect: { readonly Native: boolean } };

const agentFields = {
  ...commonFields,
  ...plainReaders(serviceFields),
  Name: text,
  Check: optionalObject(serviceCheckBody),
  Checks: list(serviceCheckBody),
  Token: text,
  AI: unsupported,
} as const;

/** A service on an agent, as a registration describes it. */
export interface DescribedService {
  readonly service: ServiceDefinition;
  readonly checks: readonly CheckRegistration[];
  readonly token: string;
}

const sidecar: JsonReader<DescribedService> = converted(
  record({ ...agentFields, Connect: catalogConnect } satisfies ReadersOf<api.ServiceDefinition>),
  described,
);

const agentService = record({
  ...agentFields,
  // `SidecarService` requests a sidecar proxy even if it is an empty object.
  Connect: openRecord({
    Native: flag,
    SidecarService: optional(sidecar),
    PeerMeta: ignored,
  } satisfies ReadersOf<api.AgentServiceConnect>),
} satisfies ReadersOf<api.AgentServiceRegistration>);

/** The body that registers a service on an agent, optionally with a sidecar proxy. */
export const serviceRegistrationBody: JsonReader<
  DescribedService & { readonly sidecar?: DescribedService }
> = converted(agentService, (body) => {
  const { SidecarService: proxy } = body.Connect;
  return { ...described(body), ...(proxy === undefined ? {} : { sidecar: proxy }) };
});

function described(
  body: ServiceBody & Pick<(typeof agentService)['zero'], 'Name' | 'Check' | 'Checks' | 'Token'>,
): DescribedService {
  return {
    service: definitionOf(body, body.Name),
    checks: [...(body.Check === undefined ? [] : [body.Check]), ...body.Checks],
    token: body.Token,
  };
}

const catalogService = record({
  ...commonFields,
  ...plainReaders(serviceFields),
  Connect: catalogConnect,
  Service: text,
  Datacenter: ignored,
  ContentHash: ignored,
  PeerName: onlyDefault,
  CreateIndex: ignored,
  ModifyIndex: ignored,
} satisfies ReadersOf<api.NodeService>);

/** A service within a registration of the catalogue; undefined: there is none. */
export const catalogServiceBody: JsonReader<ServiceDefinition | undefined> = optionalObject(
  converted(catalogService, (body) => {
    const { Passing = 0, Warning = 0 } = body.Weights ?? {};
    const lowest = Math.min(Passing, Warning);
    if (lowest >= 0) return definitionOf(body, body.Service);
    throw new HttpError(400, `Invalid Weights: must not be negative, got ${lowest}`);
  }),
);

function definitionOf(body: ServiceBody, name: string): ServiceDefinition {
  const { Weights: weights, Locality: locality } = body;
  return {
    id: body.ID,
    service: name,
    kind: body.Kind,
    tags: body.Tags,
    address: body.Address,
    taggedAddresses: body.TaggedAddresses,
    meta: body.Meta,
    ...portsOf(
      body.Port,
      body.Ports.map(({ Name: name, Port: port, Default: isDefault }) => ({
        name,
        port,
        isDefault,
      })),
    ),
    // Treat zero weights as not set: Consul's Go client sends zeros if the user set none.
    weights:
      weights === undefined || (weights.Passing === 0 && weights.Warning === 0)
        ? defaultWeights
        : { passing: weights.Passing, warning: weights.Warning },
    ...plainOf(serviceFields, body),
    ...(locality === undefined
      ? {}
      : { locality: { region: locality.Region, zone: locality.Zone } }),
    ...(body.Proxy === undefined ? {} : { proxy: body.Proxy }),
    ...failoverOf(
      body.Failover.map(({ Datacenter: datacenter, Targets: instanceCount }) => ({
        datacenter,
        instanceCount,
      })),
    ),
    ...(body.Connect.Native ? { isConnectNative: true } : {}),
  };
}
