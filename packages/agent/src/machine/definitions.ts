import type { AgentConfig } from '../config/agent-config.js';
import type {
  CheckRegistration,
  ConfiguredConnect,
  ConfiguredService,
  ProxyDocument,
} from '../config/definitions.js';
import { portFields } from '../config/network-settings.js';
import { plainPart } from '../config/plain-fields.js';
import { serviceFields } from '../config/service-fields.js';
import { defaultsOf } from '../config/setting-fields.js';
import { failoverOf } from '../features/data/catalog/failover-targets.js';
import { addressProblem } from '../features/data/catalog/local/registration-rules.js';
import type { ServiceRegistration } from '../features/data/catalog/local-services.js';
import {
  type NodeDefinition,
  nodeFields,
  type ServiceAddress,
  type ServiceDefinition,
  type ServiceProxy,
} from '../features/data/catalog/model.js';
import { portsOf } from '../features/data/catalog/named-ports.js';
import { proxyBody } from '../features/data/catalog/proxy-body.js';
import { SERVER_SERVICE } from '../features/data/catalog/reserved-names.js';
import { CONSUL_VERSION, VERSION } from '../version.js';
import { type SidecarPorts, withSidecar } from './sidecar.js';

/** The settings that define services and checks. */
export type ConfiguredDefinitions = Pick<
  AgentConfig,
  'services' | 'checks' | 'acl' | 'advertiseAddress'
> & {
  readonly ports: SidecarPorts;
};

/** The settings for this machine's services, checks and node that a reload can change. */
export type ReloadedDefinitions = ConfiguredDefinitions & Pick<AgentConfig, 'nodeMeta'>;

/**
 * Whether a service is `consul`, the service that servers register for themselves. A definition of
 * `consul` in a configuration file means that same service.
 */
function isServersOwn({ id, name }: Pick<ConfiguredService, 'id' | 'name'>): boolean {
  return [id, name].some((text) => text?.toLowerCase() === SERVER_SERVICE);
}

/** Returns why a service of the configuration is not registered, although the agent starts. */
export function reasonToLeaveOut(service: ConfiguredService): string | undefined {
  if (isServersOwn(service)) return 'servers register it themselves';
  if (addressProblem(serviceOf(service)) === undefined) return undefined;
  return 'its address, and each tagged one for lan or wan, must be a host name, or an IP address other than 0.0.0.0 and ::; without an address, it has that of the node';
}

/** The registrations made from the configuration's `service` blocks. */
export function configuredServices(config: ConfiguredDefinitions): ServiceRegistration[] {
  const fallbackToken = config.acl.tokens.configFileServiceRegistration ?? '';
  const services = config.services.filter((service) => reasonToLeaveOut(service) === undefined);
  const placed = new Map<string, ServiceDefinition>();
  return services.flatMap((service) => {
    const { connect } = service;
    const registration: ServiceRegistration = {
      service: serviceOf(service),
      checks: service.checks ?? [],
      token: service.token ?? fallbackToken,
      replaceExistingChecks: true,
      ...(connect?.sidecar === undefined ? {} : { sidecar: sidecarOf(connect.sidecar) }),
    };
    // A range that is too small must not stop the agent's start. `checkDefinitions` warns of it.
    const both = withSidecar(registration, placed, {
      nodeAddress: config.advertiseAddress,
      ranges: [config.ports, defaultsOf(portFields)],
    });
    for (const one of both) placed.set(one.service.id, one.service);
    return both;
  });
}

/** The checks made from the configuration's `check` blocks, each with its token. */
export function configuredChecks(
  config: ConfiguredDefinitions,
): { readonly check: CheckRegistration; readonly token: string }[] {
  const fallbackToken = config.acl.tokens.configFileServiceRegistration ?? '';
  return config.checks.map((check) => ({
    check: { name: check.id ?? '', ...check },
    // Give a node check no fallback token. With an empty token, the agent uses its own, which has
    // rights on the node.
    token: check.token ?? ((check.serviceId ?? '') === '' ? '' : fallbackToken),
  }));
}

/**
 * The sidecar proxy that a service's configuration requests. Missing settings are filled in later.
 */
function sidecarOf(
  configured: NonNullable<ConfiguredConnect['sidecar']>,
): NonNullable<ServiceRegistration['sidecar']> {
  const { checks = [], token = '' } = configured;
  return { service: serviceOf({ name: '', ...configured }), checks, token };
}

/**
 * Reads a proxy's settings. An upstream without a type gets the type `service`, as in Consul's
 * configuration files. Consul's API does not apply this default.
 */
function proxyOf(document: ProxyDocument): ServiceProxy | undefined {
  const { Upstreams: given } = document;
  const upstreams = (Array.isArray(given) ? given : []).map((upstream: object) => ({
    DestinationType: 'service',
    ...upstream,
  }));
  return proxyBody.read({ ...document, Upstreams: upstreams }, 'Proxy');
}

function serviceOf(configured: ConfiguredService): ServiceDefinition {
  const { name, id, weights, locality } = configured;
  const proxy = proxyOf(configured.proxy ?? {});
  const taggedAddresses: Record<string, ServiceAddress> = {};
  for (const [tag, { address, port }] of Object.entries(configured.taggedAddresses ?? {})) {
    taggedAddresses[tag] = { address, port: port ?? 0 };
  }
  return {
    id: id ?? name,
    service: name,
    kind: configured.kind ?? '',
    tags: configured.tags ?? [],
    address: configured.address ?? '',
    taggedAddresses,
    meta: configured.meta ?? {},
    ...portsOf(
      configured.port ?? 0,
      (configured.ports ?? []).map(({ name: label = '', port = 0, isDefault = false }) => ({
        name: label,
        port,
        isDefault,
      })),
    ),
    weights: { passing: weights?.passing ?? 1, warning: weights?.warning ?? 1 },
    ...plainPart(serviceFields, configured),
    ...(locality === undefined
      ? {}
      : { locality: { region: locality.region ?? '', zone: locality.zone ?? '' } }),
    ...(proxy === undefined ? {} : { proxy }),
    ...failoverOf(
      (configured.failover ?? []).map(({ datacenter = '', instanceCount = 0 }) => ({
        datacenter,
        instanceCount,
      })),
    ),
    ...(configured.connect?.isNative === true ? { isConnectNative: true } : {}),
  };
}

/** This machine's entry in the catalogue. */
export function localNode(
  config: Pick<
    AgentConfig,
    'nodeName' | 'datacenter' | 'advertiseAddress' | 'taggedAddresses' | 'nodeMeta' | 'segment'
  >,
  nodeId: string,
): NodeDefinition {
  return {
    ...plainPart(nodeFields, { id: nodeId }),
    node: config.nodeName,
    address: config.advertiseAddress,
    datacenter: config.datacenter,
    taggedAddresses: config.taggedAddresses,
    meta: {
      ...config.nodeMeta,
      'consul-network-segment': config.segment,
      'consul-version': CONSUL_VERSION,
      'konsul-version': VERSION,
    },
  };
}
