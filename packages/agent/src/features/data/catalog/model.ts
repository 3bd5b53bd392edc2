import type { CheckStatus } from '../../../config/definitions.js';
import type { PlainPart } from '../../../config/plain-fields.js';
import type { ServiceFields } from '../../../config/service-fields.js';
import type { Indexed } from '../../../store/indexed.js';

export type { CheckStatus };

/** Texts by name, for example tagged addresses or metadata. */
export type TextMap = Readonly<Record<string, string>>;

/** The plain fields of a node. To add one, add a line here; see `PlainField` for its effects. */
export const nodeFields = {
  id: ['text', 'A UUID that stays the same when the name changes; empty: none.', { number: 2 }],
} as const;

/** The fields of a node in a registration. */
export interface NodeDefinition extends PlainPart<typeof nodeFields> {
  /** The node's name, unique in its datacenter regardless of letter case. */
  readonly node: string;
  readonly address: string;
  readonly datacenter: string;
  /** Further addresses by purpose: `lan`, `wan`, `lan_ipv4` and so on. */
  readonly taggedAddresses: TextMap;
  readonly meta: TextMap;
}

/** A node in the catalogue. */
export interface CatalogNode extends NodeDefinition, Indexed {}

/** An address of a service, for one purpose. */
export interface ServiceAddress {
  readonly address: string;
  readonly port: number;
}

/** The region and zone of a service. Stored and shown, but not used. */
export interface Locality {
  readonly region: string;
  readonly zone: string;
}

/** One of several ports of a service. */
export interface NamedPort {
  readonly name: string;
  readonly port: number;
  /**
   * Whether clients that do not ask for a port by name get this one. Exactly one of a service's
   * ports is the default.
   */
  readonly isDefault: boolean;
}

/** A datacenter that takes over when a service has no healthy instance in its own. */
export interface FailoverTarget {
  readonly datacenter: string;
  /** The maximum number of instances from the failover datacenter in one answer; 0: no limit. */
  readonly instanceCount: number;
}

/**
 * The settings of a proxy in the service mesh. The catalogue stores and shows them, and the
 * built-in proxy follows those that it supports.
 */
export interface ServiceProxy {
  /** The service that the proxy serves. */
  readonly destinationServiceName: string;
  /** The service instance that the proxy belongs to; empty: it belongs to none. */
  readonly destinationServiceId: string;
  /** All other settings, as JSON in the form of the API; empty: none. */
  readonly settings: string;
}

/** The fields of a service instance in a registration. */
export interface ServiceDefinition extends ServiceFields {
  /** The id of the service, unique on its node. Defaults to the service's name. */
  readonly id: string;
  /** The name of the service. */
  readonly service: string;
  /** Empty for an ordinary service, else the kind of proxy or gateway. */
  readonly kind: string;
  readonly tags: readonly string[];
  /** The address of the service; empty: the node's address. */
  readonly address: string;
  readonly taggedAddresses: Readonly<Record<string, ServiceAddress>>;
  readonly meta: TextMap;
  readonly port: number;
  /** The share of DNS answers that the instance gets, by its health. */
  readonly weights: { readonly passing: number; readonly warning: number };
  readonly locality?: Locality;
  /**
   * The named ports; absent rather than empty if there are none. If they are present, `port` holds
   * the default port.
   */
  readonly ports?: readonly NamedPort[];
  readonly proxy?: ServiceProxy;
  /** Whether the service speaks the mesh's protocol itself, without a proxy. */
  readonly isConnectNative?: true;
  /**
   * The datacenters to fail over to, in order: the first with a healthy instance is used. If
   * present, the list is not empty.
   */
  readonly failover?: readonly FailoverTarget[];
}

/** One instance of a service in the catalogue. */
export interface NodeService extends ServiceDefinition, Indexed {
  /** The name of the instance's node. */
  readonly node: string;
}

/** The plain fields that say how a check tests. To add one, add a line here. */
export const probeFields = {
  http: ['text', 'The URL.', { number: 1 }],
  method: ['text', 'Of the HTTP request.', { number: 2 }],
  body: ['text', 'Of the HTTP request.', { number: 3 }],
  tcp: ['text', '`host:port`.', { number: 5 }],
  udp: ['text', '`host:port`.', { number: 6 }],
  grpc: ['text', '`host:port/service`.', { number: 7 }],
  tlsServerName: ['text', 'The name that the certificate must be for.', { number: 8 }],
  tlsSkipVerify: ['flag', 'Accept any certificate.', { number: 9 }],
  intervalMs: ['duration', 'Time between two runs.', { number: 10 }],
  timeoutMs: ['duration', 'Timeout of one run.', { number: 11 }],
  deregisterCriticalServiceAfterMs: [
    'duration',
    'The service is removed when the check has been critical for this time; 0: never.',
    { number: 12 },
  ],
} as const;

/**
 * The definition of a check, for example its URL and its interval. The catalogue stores it for
 * external monitors.
 */
export interface CheckProbe extends PlainPart<typeof probeFields> {
  readonly header: Readonly<Record<string, readonly string[]>>;
  /**
   * All other settings, as JSON in the form of the API; absent rather than empty if there are none.
   */
  readonly settings?: string;
}

/** The plain fields of a check in the catalogue. To add one, add a line here. */
export const catalogCheckFields = {
  notes: ['text', 'Human-readable notes.', { number: 5 }],
  output: ['text', 'The result of the last run.', { number: 6 }],
  serviceId: [
    'text',
    'The service instance that the check tests; empty: the node as a whole.',
    { number: 7 },
  ],
  type: ['text', 'Such as `ttl` or `http`.', { number: 8 }],
  interval: ['text', 'A duration from the agent. The catalog only shows it.', { number: 9 }],
  timeout: ['text', 'A duration from the agent. The catalog only shows it.', { number: 10 }],
  exposedPort: ['count', 'The port by which a proxy exposes the check; 0: none.', { number: 11 }],
} as const;

/** The fields of a check in a registration. */
export interface CheckDefinition extends PlainPart<typeof catalogCheckFields> {
  /**
   * The name of the check's node. May be empty in a registration, which names the node elsewhere.
   */
  readonly node: string;
  /** The id of the check, unique on its node. */
  readonly checkId: string;
  readonly name: string;
  readonly status: CheckStatus;
  readonly probe: CheckProbe;
}

/** A check in the catalogue. */
export interface HealthCheck extends CheckDefinition, Indexed {
  /** A copy of the name and tags of the check's service, updated when the service changes. */
  readonly serviceName: string;
  readonly serviceTags: readonly string[];
}

/**
 * Registers a node with a service and checks on it. If one part is invalid, nothing is registered.
 */
export interface Registration {
  readonly node: NodeDefinition;
  /** Leave an existing node unchanged. A missing node is still created. */
  readonly skipNodeUpdate: boolean;
  readonly service?: ServiceDefinition;
  readonly checks: readonly CheckDefinition[];
}

/** Removes a service or a check; without either, the whole node. */
export interface Deregistration {
  readonly node: string;
  /** The service to remove; empty: none. */
  readonly serviceId: string;
  /** The check to remove; empty: none. Ignored if `serviceId` is given. */
  readonly checkId: string;
  /** The node's datacenter; empty: the datacenter that applies the command. */
  readonly datacenter: string;
}
