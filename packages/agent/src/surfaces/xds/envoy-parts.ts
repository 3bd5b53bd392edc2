// Pieces of Envoy's configuration that both directions of a sidecar use.
import {
  type LimitsPlan,
  type LocalPlace,
  type Protocol,
  placeText,
} from '@konsul/mesh/core/internal';
import { FULL_NAMES, type Message, type NamedType } from './envoy-fields.js';
import { anyOf } from './xds-wire.js';

/** The IP addresses of a host, which may be an address itself. Envoy accepts no names. */
export type AddressesOf = (host: string) => readonly string[];

const [API_V3, TLS_1_3, URI_NAME] = [2, 4, 3];
const WEIGHT_SUM_MAX = 2 ** 32 - 1;
/** Envoy refuses the further bits of a mode, which mean nothing for a socket. */
const PERMISSION_BITS = 0o777;

/** Makes Envoy ask in the same stream, and wait for the answer without a time limit. */
export const SAME_STREAM: Message<'Source'> = {
  ads: {},
  initialFetchTimeout: 0,
  resourceApiVersion: API_V3,
};

/** Only the given limits apply. Envoy's defaults are 1,024 connections or requests, and 3 retries at once. */
export function breakersOf(limits?: LimitsPlan): Message<'Breakers'> {
  const { connectionCount = 1e9, pendingCount = 1e9, requestCount = 1e9 } = limits ?? {};
  return {
    thresholds: {
      maxConnections: connectionCount,
      maxPendingRequests: pendingCount,
      maxRequests: requestCount,
      maxRetries: 1024,
    },
  };
}

/** The names of secrets. `callers` has the roots, and admits only the callers of a TCP service. */
export const SECRETS = { leaf: 'leaf', roots: 'roots', callers: 'callers' } as const;

export function plugin<Type extends NamedType>(
  type: Type,
  message: Message<Type>,
): Message<'Plugin'> {
  return { name: `envoy.${FULL_NAMES[type]}`, typedConfig: anyOf(type, message) };
}

export function textMatch(
  type: 'exact' | 'prefix' | 'suffix' | 'contains' | 'regex',
  text: string,
): Message<'Text'> {
  return type === 'regex' ? { safeRegex: { regex: text } } : { [type]: text };
}

export function valueMatch(
  type: Parameters<typeof textMatch>[0] | 'present',
  text: string,
  ignoreCase = false,
): Message<'Query'> {
  if (type === 'present') return { presentMatch: true };
  return { stringMatch: { ...textMatch(type, text), ignoreCase } };
}

export function uriMatch(matcher: Message<'Text'>): Message<'San'> {
  return { sanType: URI_NAME, matcher };
}

/** Certificates come as secrets, so that their rotation changes no listener and no cluster. */
export function meshTls(trusted: keyof typeof SECRETS, peer?: Message<'Text'>): Message<'Tls'> {
  return {
    tlsParams: { tlsMaximumProtocolVersion: TLS_1_3 },
    tlsCertificateSdsSecretConfigs: { name: SECRETS.leaf, sdsConfig: SAME_STREAM },
    combinedValidationContext: {
      defaultValidationContext: { matchTypedSubjectAltNames: peer && uriMatch(peer) },
      validationContextSdsSecretConfig: { name: SECRETS[trusted], sdsConfig: SAME_STREAM },
    },
  };
}

/** Envoy's default of 1,024 would make the further calls of a gRPC channel wait. */
const ALL_STREAMS: Message<'Http2'> = { maxConcurrentStreams: 2 ** 31 - 1 };

export function protocolOptionsOf(protocol: Protocol): Message<'Cluster'> {
  if (protocol !== 'http2' && protocol !== 'grpc') return {};
  const value = anyOf('HttpOptions', { explicitHttpConfig: { http2ProtocolOptions: ALL_STREAMS } });
  return { typedExtensionProtocolOptions: { key: `envoy.${FULL_NAMES.HttpOptions}`, value } };
}

/** Reads requests, and passes them on with their paths as they were sent. */
export function httpManager(
  name: string,
  filters: readonly Message<'Filter'>[] = [],
): Message<'Http'> {
  return {
    statPrefix: statNameOf(name),
    rds: { configSource: SAME_STREAM, routeConfigName: name },
    httpFilters: [...filters, plugin('Router', {})],
    upgradeConfigs: { upgradeType: 'websocket' },
    generateRequestId: false,
    // By default, Envoy ends a request that is silent for five minutes.
    streamIdleTimeout: 0,
  };
}

/** Reads the requests to a service of the mesh, in any version of HTTP. */
export function serviceManager(
  name: string,
  protocol: Protocol,
  {
    filters = [],
    http1,
  }: { readonly filters?: readonly Message<'Filter'>[]; readonly http1: Message<'Http1'> },
): Message<'Http'> {
  const bridge = protocol === 'grpc' ? [plugin('GrpcBridge', {})] : [];
  return {
    ...httpManager(name, [...filters, ...bridge]),
    httpProtocolOptions: { ...http1, acceptHttp_10: true },
    http2ProtocolOptions: ALL_STREAMS,
  };
}

/** Envoy ends a label at the first dot, and would put the rest into the name of the metric. */
export function statNameOf(name: string): string {
  return name.replace(/[.:]/g, '_').replace(/\/$/, '');
}

export function virtualHostOf(routes: readonly Message<'Route'>[]): Message<'Routes'> {
  return { virtualHosts: { name: 'all', domains: '*', routes } };
}

export function listenerAt(
  place: LocalPlace,
  filterChains: Message<'Chain'>,
  addressesOf: AddressesOf,
): Message<'Listener'> {
  // Envoy refuses a name that has no address, and that refusal tells the user.
  const at = 'path' in place ? place : { ...place, host: addressesOf(place.host)[0] ?? place.host };
  // By default, two sidecars could share a port, and calls would leave under the wrong identity.
  return { address: addressOf(at), filterChains, enableReusePort: false };
}

export function endpointsOf(
  places: readonly (LocalPlace & { readonly weight?: number })[],
  addressesOf: AddressesOf,
): Message<'Endpoints'> {
  // gRPC refuses a list that has an address twice.
  const members = new Map<string, { readonly place: LocalPlace; readonly weight: number }>();
  for (const given of places) {
    const found =
      'path' in given ? [given] : addressesOf(given.host).map((host) => ({ ...given, host }));
    for (const place of found) {
      const key = placeText(place);
      members.set(key, { place, weight: (members.get(key)?.weight ?? 0) + (given.weight ?? 1) });
    }
  }
  const weightMax = Math.floor(WEIGHT_SUM_MAX / members.size);
  const lbEndpoints = [...members.values()].map(({ place, weight }) => ({
    endpoint: { address: addressOf(place) },
    loadBalancingWeight: Math.min(weight, weightMax),
  }));
  return {
    endpoints: members.size === 0 ? [] : { locality: {}, loadBalancingWeight: 1, lbEndpoints },
    // The next target gets calls only when this one has no usable instance left.
    policy: { overprovisioningFactor: 100_000 },
  };
}

function addressOf(place: LocalPlace): Message<'Address'> {
  if ('path' in place)
    return { pipe: { path: place.path, mode: place.mode && place.mode & PERMISSION_BITS } };
  return {
    socketAddress: { address: place.host, portValue: place.port, ipv4Compat: place.host === '::' },
  };
}
