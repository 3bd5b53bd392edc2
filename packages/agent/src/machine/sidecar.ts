import { isIPv4, isIPv6 } from 'node:net';
import { listenPlaceOf, placeText } from '@konsul/mesh/core/internal';
import type { CheckRegistration } from '../config/definitions.js';
import type { PortSettings } from '../config/network-settings.js';
import type { ServiceRegistration } from '../features/data/catalog/local-services.js';
import { CONNECT_PROXY } from '../features/data/catalog/mesh.js';
import type { ServiceDefinition, ServiceProxy } from '../features/data/catalog/model.js';
import { proxySettings } from '../features/data/catalog/service-view.js';

const SUFFIX = '-sidecar-proxy';
const LISTENING_INTERVAL_MS = 10_000;
/** The name of the default check that tests the port of a sidecar proxy. */
export const SIDECAR_LISTENING = 'Connect Sidecar Listening';

/** The range of the ports for sidecar proxies that name none. */
export type SidecarPorts = Pick<PortSettings, 'sidecarMinPort' | 'sidecarMaxPort'>;

/** The settings of the agent from which those of a sidecar proxy are derived. */
export interface SidecarDefaults {
  readonly nodeAddress: string;
  /** The first range with a free port gives the port of a proxy that names none. */
  readonly ranges: readonly SidecarPorts[];
}

type Services = ReadonlyMap<string, ServiceDefinition>;

/**
 * Returns a service's registration, plus the registration of its sidecar proxy if it requests one.
 * Missing settings of the proxy are derived from the service.
 *
 * Source: Consul's defaults for sidecar services.
 */
export function withSidecar(
  registration: ServiceRegistration,
  services: Services,
  { nodeAddress, ranges }: SidecarDefaults,
): readonly ServiceRegistration[] {
  const { sidecar: given, ...own } = registration;
  if (given === undefined) return [own];
  const portFor = (id: string): number =>
    ranges.reduce((port, range) => port || freePort(id, services, range), 0);
  // A service with an IPv4 address of its own listens on IPv4, also on a node that has IPv6.
  const loopback = isIPv6(nodeAddress) && !isIPv4(own.service.address) ? '::1' : '127.0.0.1';
  const service = definitionOf(own.service, given.service, { portFor, loopback });
  return [
    own,
    {
      service,
      checks: given.checks.length > 0 ? given.checks : defaultChecks(service),
      token: given.token === '' ? own.token : given.token,
      replaceExistingChecks: own.replaceExistingChecks,
    },
  ];
}

/** Why the sidecar proxy of a service has no port; undefined: it has one, or does not exist. */
export function sidecarPortProblem(
  sidecar: ServiceDefinition | undefined,
  ports: SidecarPorts,
): string | undefined {
  return sidecar?.port === 0 ? noFreePort(ports) : undefined;
}

/** The warning for a sidecar proxy that got its port from another range; undefined: it did not. */
export function sidecarPortNotice(port: number, ports: SidecarPorts): string | undefined {
  return port === 0 || isInRange(port, ports) ? undefined : `${noFreePort(ports)}; it gets ${port}`;
}

function noFreePort(ports: SidecarPorts): string {
  const range = `ports.sidecar_min_port (${ports.sidecarMinPort}) to ports.sidecar_max_port (${ports.sidecarMaxPort})`;
  return `the sidecar names no port, and none is free from ${range}`;
}

/** The id of the sidecar proxy of a service. */
export function sidecarIdOf(serviceId: string): string {
  return `${serviceId}${SUFFIX}`;
}

/** The sidecar proxies that must be removed together with a service. */
export function sidecarIdsOf(id: string, services: Services): readonly string[] {
  const found = services.get(sidecarIdOf(id));
  const isOwn = found?.kind === CONNECT_PROXY && found.proxy?.destinationServiceId === id;
  return isOwn ? [found.id] : [];
}

function definitionOf(
  parent: ServiceDefinition,
  given: ServiceDefinition,
  { portFor, loopback }: { readonly portFor: (id: string) => number; readonly loopback: string },
): ServiceDefinition {
  const parentId = parent.id || parent.service;
  const id = sidecarIdOf(parentId);
  return {
    ...given,
    id,
    service: given.service || `${parent.service}${SUFFIX}`,
    kind: given.kind || CONNECT_PROXY,
    tags: given.tags.length > 0 ? given.tags : parent.tags,
    meta: Object.keys(given.meta).length > 0 ? given.meta : parent.meta,
    address: given.address || parent.address,
    port: given.port || portFor(id),
    // Callers choose among the proxies, so these must have the weights of their instances.
    weights:
      given.weights.passing === 1 && given.weights.warning === 1 ? parent.weights : given.weights,
    proxy: proxyOf({ ...parent, id: parentId }, given.proxy, loopback),
  };
}

/**
 * The port that the proxy already has, or else the lowest free one. Returns 0 if there is none; the
 * registration is then refused.
 */
function freePort(id: string, services: Services, ports: SidecarPorts): number {
  const former = services.get(id)?.port ?? 0;
  if (isInRange(former, ports)) return former;
  const taken = new Set(Array.from(services.values(), ({ port }) => port));
  for (let port = ports.sidecarMinPort; isInRange(port, ports); port += 1) {
    if (!taken.has(port)) return port;
  }
  return 0;
}

function isInRange(
  port: number,
  { sidecarMinPort: min, sidecarMaxPort: max }: SidecarPorts,
): boolean {
  return min > 0 && port >= min && port <= max;
}

function proxyOf(
  parent: ServiceDefinition,
  given: ServiceProxy | undefined,
  loopback: string,
): ServiceProxy {
  const settings = proxySettings(given);
  const place =
    parent.socketPath === ''
      ? { LocalServiceAddress: loopback, LocalServicePort: parent.port }
      : { LocalServiceSocketPath: parent.socketPath };
  const isPlaced = 'LocalServiceSocketPath' in settings;
  return {
    destinationServiceName: given?.destinationServiceName || parent.service,
    destinationServiceId: given?.destinationServiceId || parent.id,
    settings: JSON.stringify({ ...(isPlaced ? {} : place), ...settings }),
  };
}

/**
 * The two default checks of a sidecar proxy: one connects to where the proxy listens, the other
 * copies the health of its service.
 */
function defaultChecks({
  id,
  address,
  port,
  proxy,
}: ServiceDefinition): readonly CheckRegistration[] {
  const place = listenPlaceOf({
    ID: id,
    Address: address,
    Port: port,
    Proxy: { Config: proxySettings(proxy).Config ?? {} },
  });
  const listen = typeof place === 'object' ? place : { host: address, port };
  const host = ['', '0.0.0.0', '::'].includes(listen.host) ? '127.0.0.1' : listen.host;
  const parentId = proxy?.destinationServiceId ?? '';
  return [
    {
      name: SIDECAR_LISTENING,
      tcp: placeText({ host, port: listen.port }),
      intervalMs: LISTENING_INTERVAL_MS,
    },
    { name: `Connect Sidecar Aliasing ${parentId}`, aliasService: parentId },
  ];
}
