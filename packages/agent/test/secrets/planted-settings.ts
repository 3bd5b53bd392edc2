import type { Key, KeyList } from '../../src/config/schema/key-list.js';

/** Begins every planted secret. With it, a secret is also a valid token. */
export const MARK = '5ec4e75e';

/**
 * The settings that take any text, and hold no secret. Every other one is planted, so a new setting
 * counts as a secret until it is listed here.
 */
const PUBLIC: readonly RegExp[] = [
  /(^|[._])(file|dir|directory|ca_path|content_path|socket_path|socket_mode)$/,
  /(^|[._])(id|name|datacenter|domain|segment|tag|tags|meta|notes|kind|type|mode|method)$/,
  /(^|[._])(addr|address|addr_wan|ipv4|ipv6|cidrs|san|recursors?|response_headers)$/,
  /^(addresses|unix_sockets|http_config|segments|config_entries|audit)\./,
  /^(serf_lan|serf_wan|wan_gateway|start_join|start_join_wan|consul_link\.mirror)$/,
  /(^|\.)(tagged_addresses|tls_cipher_suites|tls_ecdh_curves)$/,
  /^telemetry\.(metrics_prefix|prefix_filter)$/,
  /^agentless\.(callers|check_targets|trusted_proxies)$/,
  // Operators can read an area, so a query with a secret is refused there.
  /^area\.(peer_datacenter|relay_to|retry_join)$/,
  /^watches\.(key|prefix|service|state|filter)$/,
  /^checks\.(expected_text|tcp|udp|grpc|h2ping|shell|alias_node|alias_service)$/,
  // The catalogue publishes a service, and the checks inside it have the keys of `checks`.
  /^services\.(locality|proxy|checks?|connect)\./,
  /^(service|check)\./,
];

/** A setting that may hold a secret, with a marked value that it takes. */
export interface SecretSetting {
  readonly path: string;
  /** The secret in `value`. No other setting has it. */
  readonly secret: string;
  readonly value: unknown;
}

/** Finds the settings that may hold a secret in the schema. */
export function secretSettings(keys: KeyList): readonly SecretSetting[] {
  return leavesOf(keys, '').flatMap(([path, { kind, to }], at) => {
    if (to === undefined || PUBLIC.some((pattern) => pattern.test(path))) return [];
    const secret = `${MARK}-0000-4000-8000-${String(at).padStart(12, '0')}`;
    const key = `${MARK}${String(at).padStart(24, '0')}`;
    const value = [secret, { Authorization: secret }, key].find(
      (one) => kind?.schema.safeParse(one).success,
    );
    return value === undefined ? [] : { path, value, secret: value === key ? key : secret };
  });
}

/** The keys that take a value and no block, each with its path. */
export function leavesOf(keys: KeyList, above: string): readonly (readonly [string, Key])[] {
  return keys.keys.flatMap((key) =>
    key.kind?.keys === undefined
      ? [[above + key.name, key] as const]
      : leavesOf(key.kind.keys, `${above}${key.name}.`),
  );
}

/** A document with one setting, such as `{ acl: { tokens: { dns: value } } }`. */
export function documentWith(path: string, value: unknown): object {
  return path.split('.').reduceRight((inner, name) => ({ [name]: inner }), value) as object;
}
