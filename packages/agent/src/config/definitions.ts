import type { CheckFields } from './check-fields.js';
import type { ServiceFields } from './service-fields.js';

/** A service of this machine, from a file. */
export interface ConfiguredService extends Partial<ServiceFields> {
  /** Unique on this machine. Default: the name. */
  readonly id?: string;
  readonly name: string;
  readonly tags?: readonly string[];
  readonly address?: string;
  readonly port?: number;
  readonly taggedAddresses?: Readonly<Record<string, ConfiguredServiceAddress>>;
  readonly meta?: Readonly<Record<string, string>>;
  readonly weights?: { readonly passing?: number; readonly warning?: number };
  /** ACL token for this registration. */
  readonly token?: string;
  readonly checks?: readonly CheckRegistration[];
  /** The kind of proxy or gateway. */
  readonly kind?: string;
  readonly locality?: { readonly region?: string; readonly zone?: string };
  /** Several named ports instead of `port`. */
  readonly ports?: readonly ConfiguredPort[];
  readonly proxy?: ProxyDocument;
  readonly connect?: ConfiguredConnect;
  readonly failover?: readonly ConfiguredFailover[];
  readonly datacenter?: string;
}

/** A failover datacenter of a service, as a configuration file gives it. */
export interface ConfiguredFailover {
  readonly datacenter?: string;
  readonly instanceCount?: number;
}

/** A named port of a service, from a file. */
export interface ConfiguredPort {
  readonly name?: string;
  readonly port?: number;
  readonly isDefault?: boolean;
}

/** The settings of a service in the mesh, from a file. */
export interface ConfiguredConnect {
  readonly isNative?: boolean;
  /** The proxy to register together with the service. */
  readonly sidecar?: Partial<Omit<ConfiguredService, 'connect'>>;
}

/** The settings of a proxy, under the names of the API. */
export type ProxyDocument = Readonly<Record<string, unknown>>;

/** An address of a service under a name such as `wan`. */
export interface ConfiguredServiceAddress {
  readonly address: string;
  readonly port?: number;
}

/** The status of a health check. */
export type CheckStatus = 'passing' | 'warning' | 'critical';

/**
 * A health check from a configuration file. If it has several probes, only the one that comes first
 * in `PROBES` is used.
 */
export interface CheckRegistration extends Partial<CheckFields> {
  readonly id?: string;
  /** Default critical. */
  readonly status?: CheckStatus;
  readonly token?: string;
  readonly http?: string;
  readonly header?: Readonly<Record<string, readonly string[]>>;
  /** Default true. */
  readonly h2pingUseTls?: boolean;
  readonly args?: readonly string[];
  readonly outputBytesMax?: number;
}

/** The probes that a check can have, in order of precedence. Source: Consul's agent. */
const PROBES = ['http', 'tcp', 'udp', 'grpc', 'args', 'h2ping'] as const;

/** Returns a check with a single probe. If it has several, the first one in the order of `PROBES` stays. */
export function withOneProbe(check: CheckRegistration): CheckRegistration {
  const [first, ...others] = PROBES.filter((kind) => check[kind] !== undefined);
  if (first === undefined || others.length === 0) return check;
  const ignored = new Set<string>(others);
  return Object.fromEntries(Object.entries(check).filter(([key]) => !ignored.has(key)));
}

/**
 * The error in a check, in the words of Consul's API; undefined when there is none.
 *
 * Source: Consul HTTP API, agent check registration.
 */
export function checkDefinitionProblem(check: CheckRegistration): string | undefined {
  const isProbe = PROBES.some((kind) => check[kind] !== undefined);
  const isAlias = check.aliasNode !== undefined || check.aliasService !== undefined;
  const kinds = (isProbe ? 1 : 0) + (check.ttlMs === undefined ? 0 : 1) + (isAlias ? 1 : 0);
  if (kinds === 0)
    return 'type must be specified: ttl, http, tcp, udp, grpc, h2ping, args or alias';
  if (kinds > 1) return 'only one of a TTL, an alias and something to look at may be given';
  if (check.ttlMs !== undefined && check.ttlMs <= 0) return 'TTL must be > 0 for TTL checks';
  if (isProbe && (check.intervalMs ?? 0) <= 0) {
    return 'Interval must be > 0 for Script, HTTP, H2PING, TCP, UDP or GRPC checks';
  }
  return undefined;
}
