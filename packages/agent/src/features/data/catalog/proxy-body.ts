import type * as api from '@konsul/client/api';
import {
  anything,
  converted,
  flag,
  type JsonReader,
  list,
  mapOf,
  onlyDefault,
  port,
  type ReadersOf,
  record,
  text,
  whole,
} from '../../../kit/http/json-decode.js';
import type { ServiceProxy } from './model.js';
import { said } from './said.js';

const mode = converted(record({ Mode: text } satisfies ReadersOf<api.MeshGatewayConfig>), said);

const upstream = converted(
  record({
    DestinationType: text,
    DestinationNamespace: onlyDefault,
    DestinationPartition: onlyDefault,
    DestinationPeer: text,
    DestinationName: text,
    Datacenter: text,
    LocalBindAddress: text,
    LocalBindPort: port,
    LocalBindSocketPath: text,
    LocalBindSocketMode: text,
    Config: mapOf(anything),
    MeshGateway: mode,
    CentrallyConfigured: flag,
  } satisfies ReadersOf<api.Upstream>),
  // Always include these two fields, even if they are empty: Consul's clients compare the answer
  // with the fields that they sent.
  (body) => ({ DestinationType: '', ...said(body), MeshGateway: body.MeshGateway }),
);

const exposedPath = converted(
  record({
    ListenerPort: port,
    Path: text,
    LocalPathPort: port,
    Protocol: text,
    ParsedFromCheck: flag,
  } satisfies ReadersOf<api.ExposePath>),
  said,
);

const proxy = record({
  DestinationServiceName: text,
  DestinationServiceID: text,
  LocalServiceAddress: text,
  LocalServicePort: port,
  LocalServiceSocketPath: text,
  Mode: text,
  Config: mapOf(anything),
  Upstreams: list(upstream),
  MeshGateway: mode,
  Expose: converted(
    record({ Checks: flag, Paths: list(exposedPath) } satisfies ReadersOf<api.ExposeConfig>),
    said,
  ),
  TransparentProxy: converted(
    record({
      OutboundListenerPort: whole,
      DialedDirectly: flag,
    } satisfies ReadersOf<api.TransparentProxyConfig>),
    said,
  ),
  AccessLogs: mapOf(anything),
  EnvoyExtensions: list(mapOf(anything)),
} satisfies ReadersOf<api.ServiceProxy>);

/** The settings of a proxy; undefined if the request has none. */
export const proxyBody: JsonReader<ServiceProxy | undefined> = converted(
  proxy,
  ({ DestinationServiceName, DestinationServiceID, ...rest }) => {
    const settings = said(rest);
    const isSilent = Object.keys(settings).length === 0;
    if (isSilent && DestinationServiceName === '' && DestinationServiceID === '') return undefined;
    return {
      destinationServiceName: DestinationServiceName,
      destinationServiceId: DestinationServiceID,
      settings: isSilent ? '' : JSON.stringify(settings),
    };
  },
);
