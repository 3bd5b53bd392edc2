import { type Endpoint, hostLookups, parseEndpoint } from '@konsul/runtime/internal';
import { isOfOneMachine, parseAddress } from '../core/address.js';
import type { JoinFailure } from '../core/effect.js';
import type { AddressBytes } from '../core/messages.js';
import { isSwimError, SwimError } from '../errors.js';
import { announcedHost } from './machine-address.js';

const PORT_MAX = 65_535;

/** Resolves a host name to all its addresses, as text. Rejects when there are none. */
export type HostLookup = (host: string) => Promise<readonly string[]>;

/** Asks the system (hosts file, then DNS) for the addresses of both families. */
export const systemLookup: HostLookup = async (host) => {
  const records = await hostLookups.all(host);
  return records.map((record) => record.address);
};

/** Options for resolving addresses. */
export interface ResolveOptions {
  /** The port to use for an address that has none. */
  readonly defaultPort: number;
  readonly lookup: HostLookup;
}

/**
 * Parses `host`, `host:port` or `name/host:port`, without resolving the host.
 *
 * @throws SwimError INVALID_ADDRESS when the text has none of these forms.
 */
export function readAddress(text: string, defaultPort: number): Endpoint {
  const slash = text.indexOf('/');
  const endpoint = parseEndpoint(text.slice(slash + 1), defaultPort);
  // A slash in the host means that the text is a URL, which is refused too.
  if (endpoint === undefined || endpoint.port === 0 || endpoint.host.includes('/')) {
    throw new SwimError('INVALID_ADDRESS', `${JSON.stringify(text)} is not a host with a port`);
  }
  return slash > 0 ? { ...endpoint, name: text.slice(0, slash) } : endpoint;
}

/**
 * Resolves `host`, `host:port` or `name/host:port` to all its endpoints.
 *
 * @throws SwimError INVALID_ADDRESS when the text has none of these forms or the host does not resolve.
 */
export async function resolveAddress(
  text: string,
  options: ResolveOptions,
): Promise<readonly Endpoint[]> {
  const endpoint = readAddress(text, options.defaultPort);
  const { host } = endpoint;
  const hosts = parseAddress(host) === undefined ? await resolveHost(host, options.lookup) : [host];
  return hosts.map((address) => ({ ...endpoint, host: address }));
}

/** The endpoints of the peers of a join, and the peers that could not be resolved. */
export interface PeerResolution {
  readonly endpoints: readonly Endpoint[];
  readonly failures: readonly JoinFailure[];
}

/**
 * Resolves all peers. A peer that does not resolve does not prevent a join through the others.
 *
 * @throws SwimError INVALID_ADDRESS when none can be resolved, with the reason of the first.
 */
export async function resolvePeers(
  peers: readonly string[],
  options: ResolveOptions,
): Promise<PeerResolution> {
  const { endpoints, failures, firstReason } = await resolveEach(peers, options);
  if (endpoints.length === 0 && failures.length > 0) throw firstReason;
  return { endpoints, failures };
}

/** Like {@link resolvePeers}, but never rejects. `firstReason` is the error of the first failure. */
export async function resolveEach(
  peers: readonly string[],
  options: ResolveOptions,
): Promise<PeerResolution & { readonly firstReason: unknown }> {
  const resolutions = await Promise.allSettled(peers.map((peer) => resolveAddress(peer, options)));
  const endpoints: Endpoint[] = [];
  const failures: JoinFailure[] = [];
  let firstReason: unknown;
  for (const [index, resolution] of resolutions.entries()) {
    if (resolution.status === 'fulfilled') {
      endpoints.push(...resolution.value);
      continue;
    }
    firstReason ??= resolution.reason;
    const text = peers[index] ?? '';
    const peer = parseEndpoint(text, options.defaultPort) ?? { host: text, port: 0 };
    failures.push({ peer, reason: 'unreachable', detail: detailOf(resolution.reason) });
  }
  return { endpoints, failures, firstReason };
}

function detailOf(reason: unknown): string {
  return isSwimError(reason) ? reason.detail : String(reason);
}

async function resolveHost(host: string, lookupHost: HostLookup): Promise<readonly string[]> {
  try {
    return await lookupHost(host);
  } catch (cause) {
    throw new SwimError('INVALID_ADDRESS', `${host} does not resolve`, { cause });
  }
}

/**
 * The address that a member announces: `advertise` if given, with the bound port in place of port
 * 0; otherwise the bound address, with {@link announcedHost} in place of a wildcard.
 */
export function announcedEndpoint(bound: Endpoint, advertise: Endpoint | undefined): Endpoint {
  if (advertise === undefined) return { host: announcedHost(bound.host), port: bound.port };
  return { host: advertise.host, port: advertise.port === 0 ? bound.port : advertise.port };
}

/**
 * An announced host as bytes.
 *
 * @param optionName - the name under which the user has given the host.
 * @throws SwimError INVALID_ADDRESS when no member could be reached at this host.
 */
export function announcedAddress(host: string, optionName: string): AddressBytes {
  const address = parseAddress(host);
  if (address !== undefined && isOfOneMachine(address)) return address;
  const wanted = address === undefined ? 'an IP address' : 'the address of one machine';
  const detail = `${optionName} must be ${wanted}; it is ${JSON.stringify(host)}`;
  throw new SwimError('INVALID_ADDRESS', detail);
}

/** The announced address as bytes, with the port. */
export interface AnnouncedPlace {
  readonly address: AddressBytes;
  readonly port: number;
}

/**
 * `announcedEndpoint` in the form that a core needs.
 *
 * @throws SwimError INVALID_ADDRESS, naming the option, when no member could be reached at this address.
 */
export function announcedPlace(bound: Endpoint, advertise: Endpoint | undefined): AnnouncedPlace {
  const { host, port } = announcedEndpoint(bound, advertise);
  const address = announcedAddress(host, 'advertise.host');
  if (!Number.isInteger(port) || port < 1 || port > PORT_MAX) {
    const detail = `advertise.port must be 1 to ${PORT_MAX}, or 0 for the bound one; it is ${port}`;
    throw new SwimError('INVALID_ADDRESS', detail);
  }
  return { address, port };
}
