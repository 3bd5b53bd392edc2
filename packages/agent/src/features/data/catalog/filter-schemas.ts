import { serviceFields } from '../../../config/service-fields.js';
import {
  boolean,
  type FilterField,
  indexes,
  number,
  plainSchema,
  text,
  textMap,
  texts,
} from '../../../kit/filter/filter-schema.js';
import { catalogCheckFields, nodeFields } from './model.js';

const weights: FilterField = { type: 'record', fields: { Passing: number, Warning: number } };
const addresses: FilterField = {
  type: 'map',
  value: { type: 'record', fields: { Address: text, Port: number } },
};

const mode: FilterField = { type: 'record', fields: { Mode: text } };

/** The configuration of a proxy in the mesh. The JSON leaves out its empty fields. */
const proxy: FilterField = {
  type: 'record',
  fields: {
    Mode: text,
    DestinationServiceID: text,
    DestinationServiceName: text,
    LocalServiceAddress: text,
    LocalServicePort: number,
    LocalServiceSocketPath: text,
    MeshGateway: mode,
    TransparentProxy: {
      type: 'record',
      fields: { OutboundListenerPort: number, DialedDirectly: boolean },
    },
    Expose: {
      type: 'record',
      fields: {
        Checks: boolean,
        Paths: {
          type: 'list',
          item: {
            type: 'record',
            fields: {
              ListenerPort: number,
              Path: text,
              LocalPathPort: number,
              Protocol: text,
              ParsedFromCheck: boolean,
            },
          },
        },
      },
    },
    AccessLogs: {
      type: 'record',
      fields: {
        Enabled: boolean,
        DisableListenerLogs: boolean,
        Type: text,
        Path: text,
        JSONFormat: text,
        TextFormat: text,
      },
    },
    EnvoyExtensions: {
      type: 'list',
      item: {
        type: 'record',
        fields: { Name: text, Required: boolean, ConsulVersion: text, EnvoyVersion: text },
      },
    },
    Upstreams: {
      type: 'list',
      item: {
        type: 'record',
        fields: {
          Datacenter: text,
          DestinationName: text,
          DestinationNamespace: text,
          DestinationPartition: text,
          DestinationPeer: text,
          DestinationType: text,
          LocalBindAddress: text,
          LocalBindPort: number,
          LocalBindSocketPath: text,
          LocalBindSocketMode: text,
          MeshGateway: mode,
        },
      },
    },
  },
};
const connect: FilterField = { type: 'record', fields: { Native: boolean } };

const ofNode = {
  ...plainSchema(nodeFields),
  Node: text,
  Address: text,
  TaggedAddresses: textMap,
  Meta: textMap,
  Partition: text,
  PeerName: text,
};

/** The schema of a node in the form of `/catalog/nodes`. */
export const nodeSchema: FilterField = { type: 'record', fields: { ...ofNode, ...indexes } };

/** The schema of a service instance in the form of `/catalog/service`. */
export const serviceNodeSchema: FilterField = {
  type: 'record',
  fields: {
    ...plainSchema(nodeFields),
    Node: text,
    Address: text,
    TaggedAddresses: textMap,
    NodeMeta: textMap,
    ServiceKind: text,
    ServiceID: text,
    ServiceName: text,
    ServiceTags: texts,
    ServiceAddress: text,
    ServiceTaggedAddresses: addresses,
    ServiceWeights: weights,
    ServiceMeta: textMap,
    ServicePort: number,
    ...plainSchema(serviceFields, 'Service'),
    ServiceProxy: proxy,
    ServiceConnect: connect,
    PeerName: text,
    ...indexes,
  },
};

/** The schema of a service instance in the form of `/agent/services` and `/catalog/node`. */
export const serviceSchema: FilterField = {
  type: 'record',
  fields: {
    Kind: text,
    ID: text,
    Service: text,
    Tags: texts,
    Meta: textMap,
    Port: number,
    Address: text,
    TaggedAddresses: addresses,
    Weights: weights,
    ...plainSchema(serviceFields),
    Proxy: proxy,
    Connect: connect,
    Datacenter: text,
    PeerName: text,
    ...indexes,
  },
};

/** The schema of a check, which has the same form in every endpoint. */
export const checkSchema: FilterField = {
  type: 'record',
  fields: {
    Node: text,
    CheckID: text,
    Name: text,
    Status: text,
    ...plainSchema(catalogCheckFields),
    ServiceName: text,
    ServiceTags: texts,
    PeerName: text,
    ...indexes,
  },
};

/** The schema of a service instance in the form of `/health/service`. */
export const serviceHealthSchema: FilterField = {
  type: 'record',
  fields: {
    Node: nodeSchema,
    Service: serviceSchema,
    Checks: { type: 'list', item: checkSchema },
  },
};

/** The schema of a node in the form of `/internal/ui/nodes`. */
export const nodeInfoSchema: FilterField = {
  type: 'record',
  fields: {
    ...ofNode,
    Services: { type: 'list', item: serviceSchema },
    Checks: { type: 'list', item: checkSchema },
  },
};
