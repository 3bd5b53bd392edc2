// Translates the ports at which a sidecar is called: that of the mesh, and those of exposed paths.
import { createHash } from 'node:crypto';
import {
  type AccessPlan,
  callerGroupsOf,
  type ExposedPath,
  type InboundPlan,
  placeText,
  type SidecarPlan,
} from '@konsul/mesh/core/internal';
import { ACCESS_FILTER, LOCAL_APP, PUBLIC_ROUTES } from './access-resources.js';
import type { Message } from './envoy-fields.js';
import {
  type AddressesOf,
  breakersOf,
  endpointsOf,
  httpManager,
  listenerAt,
  meshTls,
  plugin,
  protocolOptionsOf,
  serviceManager,
  statNameOf,
  virtualHostOf,
} from './envoy-parts.js';
import { LISTENER_KEEPALIVE } from './keepalive.js';
import type { Resource } from './resource.js';
import { resourceOf } from './xds-wire.js';

export interface InboundPorts
  extends Pick<SidecarPlan, 'inbound' | 'healthPort' | 'exposed' | 'access'> {
  readonly hasKeepalive: boolean;
}

const SANITIZE_SET = 3;
/** Replaces a caller's own `x-forwarded-client-cert` by the details of its certificate. */
const CLIENT_CERT: Message<'Http'> = {
  forwardClientCertDetails: SANITIZE_SET,
  setCurrentClientCertDetails: { subject: true, cert: true, chain: true, dns: true, uri: true },
};

export function inboundResources(
  ports: InboundPorts,
  trustDomain: string,
  addressesOf: AddressesOf,
): readonly Resource[] {
  const { inbound, healthPort, exposed, access, hasKeepalive } = ports;
  const resources = exposedResources(exposed, addressesOf);
  const listen = inbound?.listen ?? healthPort;
  if (listen === undefined) return resources;
  const chain = inbound
    ? publicChain(inbound, access, trustDomain)
    : { filters: plugin('Close', {}) };
  return [
    ...resources,
    ...(inbound ? [localCluster(LOCAL_APP, inbound, addressesOf)] : []),
    resourceOf('Listener', `${PUBLIC_ROUTES}:${placeText(listen)}`, {
      ...listenerAt(listen, chain, addressesOf),
      ...(hasKeepalive && LISTENER_KEEPALIVE),
    }),
  ];
}

function publicChain(
  { protocol }: InboundPlan,
  access: AccessPlan,
  trustDomain: string,
): Message<'Chain'> {
  const secured = (commonTlsContext: Message<'Tls'>): Message<'Plugin'> =>
    plugin('TlsIn', {
      commonTlsContext,
      requireClientCertificate: true,
      // A resumed session would skip the check of the caller.
      disableStatelessSessionResumption: true,
      disableStatefulSessionResumption: true,
    });
  if (protocol === 'tcp') {
    const admitted = callerGroupsOf(access, trustDomain).filter(
      ({ decision }) => decision === true,
    );
    return {
      // A new name makes Envoy drain the open connections, which is the only way to end a denied one.
      name: createHash('sha256').update(JSON.stringify(admitted)).digest('base64url'),
      filters: plugin('Tcp', { statPrefix: PUBLIC_ROUTES, cluster: LOCAL_APP, idleTimeout: 0 }),
      transportSocket: secured(meshTls('callers')),
    };
  }
  const manager = serviceManager(PUBLIC_ROUTES, protocol, {
    filters: [ACCESS_FILTER],
    http1: { allowAbsoluteUrl: false },
  });
  const alpnProtocols = protocol === 'http' ? ['http/1.1'] : ['h2', 'http/1.1'];
  return {
    filters: plugin('Http', { ...manager, ...CLIENT_CERT }),
    // The prefix keeps out agents and gateways, whose certificates have the same roots.
    transportSocket: secured({
      ...meshTls('roots', { prefix: `spiffe://${trustDomain}/ns/default/dc/` }),
      alpnProtocols,
    }),
  };
}

function localCluster(
  name: string,
  to: Pick<InboundPlan, 'local' | 'protocol'> & Partial<InboundPlan>,
  addressesOf: AddressesOf,
): Resource {
  return resourceOf('Cluster', name, {
    connectTimeout: to.connectTimeoutMs,
    circuitBreakers: breakersOf(),
    ...protocolOptionsOf(to.protocol),
    altStatName: statNameOf(name),
    loadAssignment: { clusterName: name, ...endpointsOf([to.local], addressesOf) },
  });
}

function exposedResources(
  exposed: readonly ExposedPath[],
  addressesOf: AddressesOf,
): readonly Resource[] {
  const clusterOf = ({ local, protocol }: ExposedPath): string =>
    `${LOCAL_APP}:${placeText(local)}/${protocol}`;
  const ports = new Map(exposed.map(({ listen }) => [placeText(listen), listen]));
  const listeners = [...ports].map(([text, listen]) => {
    const routes = exposed
      .filter((one) => placeText(one.listen) === text)
      .map((one) => ({
        match: { path: one.path },
        route: { cluster: clusterOf(one), timeout: 0 },
      }));
    const name = `exposed_paths:${text}`;
    // After an upgrade, the caller's bytes would reach the service unchecked.
    const own = { rds: undefined, upgradeConfigs: undefined, routeConfig: virtualHostOf(routes) };
    const httpProtocolOptions = { acceptHttp_10: true, defaultHostForHttp_10: 'localhost' };
    const filters = plugin('Http', { ...httpManager(name), ...own, httpProtocolOptions });
    return resourceOf('Listener', name, listenerAt(listen, { filters }, addressesOf));
  });
  return [...exposed.map((one) => localCluster(clusterOf(one), one, addressesOf)), ...listeners];
}
