import type { CheckRegistration } from '../config/definitions.js';
import type { ServiceRegistration } from '../features/agent/local-agent.js';
import { CONNECT_PROXY } from '../features/catalog/mesh.js';
import type { ServiceDefinition, ServiceProxy } from '../features/catalog/model.js';
import { proxySettings } from '../features/catalog/proxy-view.js';

const SUFFIX = '-sidecar-proxy';
/**
 * Range of the ports for sidecar proxies whose port is not configured. Source: Consul's defaults.
 */
const PORT_MIN = 21_000;
const PORT_MAX = 21_255;
const LISTENING_INTERVAL_MS = 10_000;
/** The name of the default check that tests the port of a sidecar proxy. */
export const SIDECAR_LISTENING = 'Connect Sidecar Listening';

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
): readonly ServiceRegistration[] {
  const { sidecar: told, ...own } = registration;
  if (told === undefined) return [own];
  const service = definitionOf(own.service, told.service, services);
  return [
    own,
    {
      service,
      checks: told.checks.length > 0 ? told.checks : defaultChecks(service),
      token: told.token === '' ? own.token : told.token,
      replaceExistingChecks: own.replaceExistingChecks,
    },
  ];
}

/** The sidecar proxies that must be removed together with a service. */
export function sidecarIdsOf(id: string, services: Services): readonly string[] {
  const found = services.get(`${id}${SUFFIX}`);
  const isOwn = found?.kind === CONNECT_PROXY && found.proxy?.destinationServiceId === id;
  return isOwn ? [found.id] : [];
}

function definitionOf(
  parent: ServiceDefinition,
  told: ServiceDefinition,
  services: Services,
): ServiceDefinition {
  const parentId = parent.id || parent.service;
  const id = `${parentId}${SUFFIX}`;
  return {
    ...told,
    id,
    service: told.service || `${parent.service}${SUFFIX}`,
    kind: told.kind || CONNECT_PROXY,
    tags: told.tags.length > 0 ? told.tags : parent.tags,
    meta: Object.keys(told.meta).length > 0 ? told.meta : parent.meta,
    address: told.address || parent.address,
    port: told.port || freePort(id, services),
    proxy: proxyOf({ ...parent, id: parentId }, told.proxy),
  };
}

/**
 * The port that the proxy already has, or else the lowest free one. Returns 0 if there is none; the
 * registration is then refused.
 */
function freePort(id: string, services: Services): number {
  const isInRange = (port: number): boolean => port >= PORT_MIN && port <= PORT_MAX;
  const former = services.get(id)?.port ?? 0;
  if (isInRange(former)) return former;
  const taken = new Set(Array.from(services.values(), ({ port }) => port));
  for (let port = PORT_MIN; isInRange(port); port += 1) if (!taken.has(port)) return port;
  return 0;
}

function proxyOf(parent: ServiceDefinition, told: ServiceProxy | undefined): ServiceProxy {
  const settings = proxySettings(told);
  const place =
    parent.socketPath === ''
      ? { LocalServiceAddress: '127.0.0.1', LocalServicePort: parent.port }
      : { LocalServiceSocketPath: parent.socketPath };
  const isPlaced = 'LocalServiceSocketPath' in settings;
  return {
    destinationServiceName: told?.destinationServiceName || parent.service,
    destinationServiceId: told?.destinationServiceId || parent.id,
    settings: JSON.stringify({ ...(isPlaced ? {} : place), ...settings }),
  };
}

/**
 * The two default checks of a sidecar proxy: one tests that its port accepts connections, the other
 * copies the health of its service.
 */
function defaultChecks({ address, port, proxy }: ServiceDefinition): readonly CheckRegistration[] {
  const local = proxySettings(proxy)['LocalServiceAddress'];
  const host = address || (typeof local === 'string' ? local : '127.0.0.1');
  const parentId = proxy?.destinationServiceId ?? '';
  return [
    {
      name: SIDECAR_LISTENING,
      tcp: `${host.includes(':') ? `[${host}]` : host}:${port}`,
      intervalMs: LISTENING_INTERVAL_MS,
    },
    { name: `Connect Sidecar Aliasing ${parentId}`, aliasService: parentId },
  ];
}
