import { Buffer } from 'node:buffer';
import { isIP } from 'node:net';
import { type Endpoint, parseEndpoint } from '@konsul/runtime/internal';
import { advertisableAddresses } from '@konsul/swim/internal';
import { describeAddresses, routedAddresses } from './address-functions.js';
import { fillAddressTemplate } from './address-template.js';
import { hostAndPort, type NameLookups } from './advertised-names.js';
import type { ClientListeners, SegmentConfig } from './agent-config.js';
import type { ConfigHost } from './config-host.js';
import type { Findings } from './findings.js';
import { isJoinQuery, parseJoinQuery } from './join-query.js';
import type { AgentSettings } from './settings.js';
import { shownInvalidUrl } from './shown-url.js';
import { xdsPortsOf } from './xds-settings.js';

/** All addresses where the agent listens and is reached. */
export interface ResolvedAddresses {
  readonly bindAddress: string;
  readonly advertiseAddress: string;
  readonly advertiseAddressWan: string;
  readonly advertisePortWan: number;
  readonly serfLanBindAddress: string;
  readonly serfWanBindAddress: string;
  readonly taggedAddresses: Readonly<Record<string, string>>;
  readonly recursors: readonly string[];
  readonly startJoin: readonly string[];
  readonly startJoinWan: readonly string[];
  readonly retryJoin: readonly string[];
  readonly retryJoinWan: readonly string[];
  readonly listeners: ClientListeners;
  readonly segments: readonly SegmentConfig[];
}

interface Context {
  readonly settings: AgentSettings;
  readonly host: ConfigHost;
  readonly names: NameLookups;
  readonly findings: Findings;
}

type AddressKey =
  | 'bindAddress'
  | 'advertiseAddress'
  | 'advertiseAddressWan'
  | 'serfLanBindAddress'
  | 'serfWanBindAddress'
  | 'advertiseAddressIpv4'
  | 'advertiseAddressIpv6'
  | 'advertiseAddressWanIpv4'
  | 'advertiseAddressWanIpv6'
  | 'clientAddress'
  | 'addresses'
  | 'recursors'
  | 'startJoin'
  | 'startJoinWan'
  | 'retryJoin'
  | 'retryJoinWan'
  | 'segments';

/** The setting that an error is attributed to, and its key in configuration files. */
type Blamed = readonly [AddressKey, string];

/** Resolves every address. Failures are added to the findings. */
export function resolveAddresses(context: Context): ResolvedAddresses {
  const { settings } = context;
  const bindAddress = ip(context, ['bindAddress', 'bind_addr'], settings.bindAddress);
  const advertiseAddress = advertised(context, bindAddress);
  const pick = (
    blamed: AddressKey,
    key: string,
    text: string | undefined,
    other: string,
  ): string => (text === undefined ? other : ip(context, [blamed, key], text));
  const { serfLanBindAddress, serfWanBindAddress } = settings;
  const { wan, advertisePortWan } = advertisedWan(context, advertiseAddress);
  const resolved = {
    bindAddress,
    advertiseAddress,
    advertiseAddressWan: wan,
    advertisePortWan,
    serfLanBindAddress: pick('serfLanBindAddress', 'serf_lan', serfLanBindAddress, bindAddress),
    serfWanBindAddress: pick('serfWanBindAddress', 'serf_wan', serfWanBindAddress, bindAddress),
    taggedAddresses: taggedAddresses(context, advertiseAddress, wan),
    recursors: recursors(context),
    ...joinAddresses(context),
    listeners: listeners(context),
    segments: settings.segments.map((segment, index) => ({
      ...segment,
      bindAddress: pick('segments', `segments[${index}].bind`, segment.bindAddress, bindAddress),
      advertiseAddress: pick(
        'segments',
        `segments[${index}].advertise`,
        segment.advertiseAddress,
        advertiseAddress,
      ),
    })),
  };
  refuseSharedPorts(context, resolved);
  return resolved;
}

/**
 * Fills in the address templates of a text, and splits the result at spaces. If a template fails,
 * records the error and returns an empty list.
 */
function filled(context: Context, [blamed, key]: Blamed, text: string): readonly string[] {
  const result = fillAddressTemplate(text, context.host);
  if ('text' in result) return result.text.split(/\s+/);
  context.findings.problem(blamed, key, `${result.problem}, got ${JSON.stringify(text)}`);
  return [];
}

function ip(context: Context, blamed: Blamed, text: string): string {
  const [address = '127.0.0.1', ...others] = filled(context, blamed, text);
  const bare = plain(address);
  if (isIP(bare) !== 0 && others.length === 0) return bare;
  context.findings.problem(...blamed, `must be an IP address, got ${JSON.stringify(text)}`);
  return '127.0.0.1';
}

/** Removes the brackets that IPv6 addresses have in URLs. */
function plain(address: string): string {
  return address.replace(/^\[(.*)\]$/, '$1');
}

/**
 * Takes the first of these settings that is set, and resolves it to an address that other machines
 * can reach. Returns undefined if none is set.
 */
function firstGiven(context: Context, keys: readonly Blamed[]): string | undefined {
  const blamed = keys.find(([setting]) => context.settings[setting] !== undefined);
  if (blamed === undefined) return undefined;
  return reachable(context, blamed, String(context.settings[blamed[0]]));
}

/**
 * Resolves an advertised IP address or host name to an IP address. An invalid text, a failed lookup
 * or a wildcard address such as `0.0.0.0` is recorded as an error.
 */
function reachable(context: Context, blamed: Blamed, text: string): string {
  const named = context.names.get(text);
  if (named === undefined) {
    const address = ip(context, blamed, text);
    refuseAny(context, blamed, address);
    return address;
  }
  if ('problem' in named) {
    context.findings.problem(...blamed, named.problem);
    return '127.0.0.1';
  }
  if (/^(127\.|::1$)/.test(named.address)) {
    const reason = `"${text}" is ${named.address}, which only this machine reaches`;
    context.findings.warning(...blamed, reason);
  }
  return named.address;
}

function advertisedWan(
  context: Context,
  lan: string,
): { readonly wan: string; readonly advertisePortWan: number } {
  const { advertiseAddressWan } = context.settings;
  if (advertiseAddressWan !== undefined) {
    const { host, port } = hostAndPort(advertiseAddressWan);
    const wan = reachable(context, ['advertiseAddressWan', 'advertise_addr_wan'], host);
    return { wan, advertisePortWan: port };
  }
  const wan = firstGiven(context, [
    ['advertiseAddressWanIpv4', 'advertise_addr_wan_ipv4'],
    ['advertiseAddressWanIpv6', 'advertise_addr_wan_ipv6'],
  ]);
  return { wan: wan ?? lan, advertisePortWan: 0 };
}

function advertised(context: Context, bindAddress: string): string {
  const given = firstGiven(context, [
    ['advertiseAddress', 'advertise_addr'],
    ['advertiseAddressIpv4', 'advertise_addr_ipv4'],
    ['advertiseAddressIpv6', 'advertise_addr_ipv6'],
  ]);
  if (given !== undefined) return given;
  if (!isAnyAddress(bindAddress)) return bindAddress;
  const { kind, addresses } = advertisableAddresses(routedAddresses(context.host), bindAddress);
  const [only, ...others] = addresses;
  if (only !== undefined && others.length === 0) return only;
  const reason =
    only === undefined
      ? `no ${kind} address found (${describeAddresses(context.host)})`
      : `several ${kind} addresses found (${addresses.join(', ')})`;
  context.findings.problem(
    'bindAddress',
    'bind_addr',
    `${reason}; set bind_addr or advertise_addr`,
  );
  return '127.0.0.1';
}

/** The node's addresses in the catalogue, by network and family. */
function taggedAddresses(
  context: Context,
  lan: string,
  wan: string,
): Readonly<Record<string, string>> {
  const tagged: Record<string, string> = { lan, wan };
  for (const [tag, address] of [
    ['lan', lan],
    ['wan', wan],
  ] as const) {
    tagged[`${tag}_ipv${isIP(address)}`] = address;
  }
  for (const [tag, blamed, key] of [
    ['lan_ipv4', 'advertiseAddressIpv4', 'advertise_addr_ipv4'],
    ['lan_ipv6', 'advertiseAddressIpv6', 'advertise_addr_ipv6'],
    ['wan_ipv4', 'advertiseAddressWanIpv4', 'advertise_addr_wan_ipv4'],
    ['wan_ipv6', 'advertiseAddressWanIpv6', 'advertise_addr_wan_ipv6'],
  ] as const) {
    const given = firstGiven(context, [[blamed, key]]);
    if (given === undefined) continue;
    tagged[tag] = given;
    if (isIP(given) === Number(tag.slice(-1))) continue;
    const text = `must be an IPv${tag.slice(-1)} address, got ${JSON.stringify(given)}`;
    context.findings.problem(blamed, key, text);
  }
  return tagged;
}

function refuseAny(context: Context, [blamed, key]: Blamed, address: string): void {
  if (isAnyAddress(address)) {
    context.findings.problem(blamed, key, `must be one address that others reach, got ${address}`);
  }
}

function isAnyAddress(address: string): boolean {
  return address === '0.0.0.0' || address === '::';
}

/** Longest path that a unix socket can have on every system. */
const SOCKET_PATH_BYTES_MAX = 103;

/** The key of each listener in the blocks `ports` and `addresses`. */
const LISTENER_KEYS = {
  http: 'http',
  https: 'https',
  dns: 'dns',
  grpc: 'grpc',
  grpcTls: 'grpc_tls',
} as const;

function listeners(context: Context): ClientListeners {
  const { addresses, clientAddress, xds } = context.settings;
  const ports = { ...context.settings.ports, ...xdsPortsOf(context.settings) };
  const sockets = (addresses.http ?? '').split(/\s+/).filter(isSocket);
  const list = (kind: keyof typeof LISTENER_KEYS): Endpoint[] => {
    const port = ports[kind];
    if (port < 0) return [];
    const own = addresses[kind];
    const [blamed, key] =
      own === undefined
        ? (['clientAddress', 'client_addr'] as const)
        : (['addresses', `addresses.${LISTENER_KEYS[kind]}`] as const);
    const texts = filled(context, [blamed, key], own ?? clientAddress);
    return texts.flatMap((text) => {
      if (!isSocket(text)) return [{ host: ip(context, [blamed, key], text), port }];
      if (own === undefined || kind !== 'http') {
        const problem = `must be an IP address, got ${text}; only addresses.http may be a unix socket`;
        context.findings.problem(blamed, key, problem);
      }
      return [];
    });
  };
  return {
    http: list('http'),
    https: list('https'),
    httpSockets: sockets.map((text) => socketPath(context, text)),
    dns: list('dns'),
    ...(xds.isEnabled && { grpc: list('grpc'), grpcTls: list('grpcTls') }),
  };
}

function isSocket(text: string): boolean {
  return text.startsWith('unix:');
}

function socketPath({ findings }: Context, text: string): string {
  const path = text.replace(/^unix:(\/\/)?/, '');
  if (path === '' || Buffer.byteLength(path) > SOCKET_PATH_BYTES_MAX) {
    const problem = `must name a socket by 1 to ${SOCKET_PATH_BYTES_MAX} bytes, got ${text}`;
    findings.problem('addresses', 'addresses.http', problem);
  }
  return path;
}

type JoinLists = Pick<AgentSettings, 'startJoin' | 'startJoinWan' | 'retryJoin' | 'retryJoinWan'>;

function joinAddresses(context: Context): JoinLists {
  const list = (blamed: keyof JoinLists, key: string): readonly string[] => {
    const addresses = context.settings[blamed].flatMap((text) =>
      text.includes('{{') && !isJoinQuery(text) ? filled(context, [blamed, key], text) : [text],
    );
    for (const query of addresses.filter(isJoinQuery).map((one) => parseJoinQuery(one))) {
      if (typeof query === 'string') context.findings.problem(blamed, key, query);
    }
    const usable = addresses.filter((one) => isJoinQuery(one) || parseEndpoint(one, 0));
    for (const address of addresses.filter((one) => !usable.includes(one))) {
      const text = `must hold addresses such as 10.0.0.1:8301, got ${JSON.stringify(shownInvalidUrl(address))}`;
      // Consul starts with such an entry, and joins by the others.
      if (usable.length > 0) context.findings.warning(blamed, key, `${text}, which is left out`);
      else context.findings.problem(blamed, key, text);
    }
    return usable;
  };
  return {
    startJoin: list('startJoin', 'start_join'),
    startJoinWan: list('startJoinWan', 'start_join_wan'),
    retryJoin: list('retryJoin', 'retry_join'),
    retryJoinWan: list('retryJoinWan', 'retry_join_wan'),
  };
}

function recursors(context: Context): readonly string[] {
  const blamed = ['recursors', 'recursors'] as const;
  const texts = context.settings.recursors.flatMap((text) => filled(context, blamed, text));
  for (const recursor of texts) {
    const endpoint = parseEndpoint(recursor, 53);
    if (endpoint !== undefined && isIP(endpoint.host) !== 0) continue;
    const text = `must hold IP addresses with or without port, got ${JSON.stringify(recursor)}`;
    context.findings.problem(...blamed, text);
  }
  return texts;
}

/** Reports listeners that use the same port on overlapping addresses. */
function refuseSharedPorts(context: Context, resolved: ResolvedAddresses): void {
  const { settings, findings } = context;
  const { ports } = settings;
  const used: { key: string; endpoint: Endpoint }[] = [];
  const use = (key: string, host: string, port: number): void => {
    if (port <= 0) return;
    const endpoint = { host, port };
    const clash = used.find((other) => overlaps(other.endpoint, endpoint));
    if (clash !== undefined) {
      findings.problem('ports', key, `must differ from ${clash.key}, both are ${port}`);
    }
    used.push({ key, endpoint });
  };
  for (const [kind, key] of Object.entries(LISTENER_KEYS)) {
    const places = resolved.listeners[kind as keyof typeof LISTENER_KEYS] ?? [];
    for (const { host, port } of places) use(`ports.${key}`, host, port);
  }
  use('ports.serf_lan', resolved.serfLanBindAddress, ports.serfLan);
  if (settings.isServer) {
    use('ports.server', resolved.bindAddress, ports.server);
    use('ports.serf_wan', resolved.serfWanBindAddress, ports.serfWan);
    for (const [index, { bindAddress, port }] of resolved.segments.entries()) {
      use(`segments[${index}].port`, bindAddress, port);
    }
  }
}

function overlaps(one: Endpoint, other: Endpoint): boolean {
  if (one.port !== other.port) return false;
  return one.host === other.host || isAnyAddress(one.host) || isAnyAddress(other.host);
}
