import { type CheckFields, checkFields } from './check-fields.js';
import { fieldsOf } from './plain-fields.js';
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
  readonly header?: Readonly<Record<string, readonly string[]>>;
  /** The HTTP statuses that pass. Default: 200 to 299. */
  readonly expectedStatuses?: readonly number[];
  /** Default true. */
  readonly h2pingUseTls?: boolean;
  readonly args?: readonly string[];
}

/** The probes that a check can have, in order of precedence. Source: Consul's agent. */
const PROBES = ['http', 'tcp', 'udp', 'grpc', 'args', 'h2ping'] as const;

/** The longest duration of Go, about 292 years, in whole seconds. */
const DURATION_MS_MAX = 9_223_372_036_000;

/** Whether a check names a way to find its status. */
export function hasKind(check: CheckRegistration): boolean {
  const kinds = [...PROBES, 'ttlMs', 'aliasNode', 'aliasService'] as const;
  return kinds.some((kind) => check[kind] !== undefined);
}

/**
 * Returns a check as the agent runs it, whether a file, the API or the data directory gave it. As in
 * Consul, a number of 0 or less counts as not set, and only the first probe in `PROBES` stays. A
 * number above its field's bound counts as that bound.
 */
export function effectiveCheck(given: CheckRegistration): CheckRegistration {
  const values = new Map<string, unknown>(Object.entries(given));
  for (const { name, type, max } of fieldsOf(checkFields)) {
    const value = values.get(name);
    if (typeof value !== 'number') continue;
    if (value <= 0) values.delete(name);
    else values.set(name, Math.min(value, max ?? (type === 'duration' ? DURATION_MS_MAX : value)));
  }
  for (const [name, value] of values) {
    if (Array.isArray(value) && value.length === 0) values.delete(name);
  }
  const probes = PROBES.filter((kind) => values.get(kind) !== undefined);
  for (const kind of probes.slice(1)) values.delete(kind);
  const check: CheckRegistration = Object.fromEntries(values);
  // A check without a kind is refused, and the error should name the value that was given.
  return hasKind(check) ? check : given;
}

/** Describes each number of a check that {@link effectiveCheck} does not take as it is. */
export function boundNotices(given: CheckRegistration): readonly string[] {
  return fieldsOf(checkFields).flatMap(({ name, key, max = Number.POSITIVE_INFINITY }) => {
    const value: unknown = Reflect.get(given, name);
    if (typeof value !== 'number') return [];
    if (value < 0) return `${key} is negative, and counts as not set`;
    return value > max ? `${key} is ${value}, and counts as ${max}` : [];
  });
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
  if (kinds > 1)
    return 'only one of a TTL, an alias and a probe (such as http, tcp or args) may be given';
  if (check.ttlMs !== undefined && check.ttlMs <= 0) return 'TTL must be > 0 for TTL checks';
  if (isProbe && (check.intervalMs ?? 0) <= 0) {
    return 'Interval must be > 0 for Script, HTTP, H2PING, TCP, UDP or GRPC checks';
  }
  return expectationProblem(check);
}

/** The text is part of a failing check's output, which every server stores. */
const EXPECTED_TEXT_LENGTH_MAX = 1024;

function expectationProblem(check: CheckRegistration): string | undefined {
  const { expectedStatuses: statuses = [], expectedText: text = '' } = check;
  if (check.http === undefined && (statuses.length > 0 || text !== '')) {
    return 'expected statuses and an expected string are only for HTTP checks';
  }
  const odd = statuses.find((status) => status < 200 || status > 599);
  if (odd !== undefined) return `an expected status must be from 200 to 599, got ${odd}`;
  if (text.length > EXPECTED_TEXT_LENGTH_MAX) {
    return `the expected string must have at most ${EXPECTED_TEXT_LENGTH_MAX} characters, got ${text.length}`;
  }
  const isHead = check.method?.toUpperCase() === 'HEAD';
  return isHead && text !== ''
    ? 'an expected string cannot be used with HEAD, whose response has no body'
    : undefined;
}
