import { wanTagOf } from '@konsul/mesh/core/internal';
import type { CatalogNode, ServiceAddress, ServiceDefinition } from './model.js';

const WAN_TAGS = ['wan', 'wan_ipv4', 'wan_ipv6'];

/** Describes the client that an answer with addresses is for. */
export interface AddressView {
  /** Whether the client is in another datacenter and needs WAN addresses. */
  readonly isTranslated: boolean;
  /**
   * The address family that the client can use. If absent, any family will do, and
   * `lan_ipv4` and `lan_ipv6` are ignored.
   */
  readonly family?: 'ipv4' | 'ipv6';
}

/**
 * The address of a node that the client should use: a tagged address that suits the client, such as
 * `wan` for a client in another datacenter, or else the registered address.
 */
export function nodeAddress(
  { address, taggedAddresses }: Pick<CatalogNode, 'address' | 'taggedAddresses'>,
  view: AddressView,
): string {
  return reached(address, (tag) => taggedAddresses[tag], view);
}

/**
 * The address and port of a service that the client should use. An empty address stands for that of
 * the node. A tagged port of 0 is ignored.
 */
export function serviceAddress(
  { address, port, taggedAddresses }: ServiceDefinition,
  view: AddressView,
): ServiceAddress {
  const tagged = (tag: string): string | undefined => taggedAddresses[tag]?.address;
  const host = reached(address, tagged, view);
  if (!view.isTranslated) return { address: host, port };
  const tag = host === address ? undefined : WAN_TAGS.find((one) => tagged(one) === host);
  const wanPort = taggedAddresses[tag ?? 'wan']?.port || taggedAddresses['wan']?.port;
  return { address: host, port: wanPort || port };
}

/**
 * Picks the best address that the client can use. Falls back to the registered address if the
 * client can use none.
 */
function reached(
  registered: string,
  tagged: (tag: string) => string | undefined,
  { isTranslated, family }: AddressView,
): string {
  // The usual case has no other address to choose, and runs for each instance in a DNS lookup.
  const lan = family && tagged(family === 'ipv4' ? 'lan_ipv4' : 'lan_ipv6');
  if (!isTranslated && (!lan || lan === registered)) return registered;
  if (family === undefined) return tagged(wanTagOf(registered, tagged) ?? 'wan') || registered;
  const wide = isTranslated ? [`wan_${family}`, 'wan'] : [];
  // Ignore a tagged address that equals the registered one: Consul's agents set `wan_ipv4` to the
  // registered address even if `wan` is another one.
  const given = (tags: readonly string[]): readonly string[] =>
    tags
      .map((tag) => tagged(tag) ?? '')
      .filter((address) => address !== '' && address !== registered);
  const own = given([`lan_${family}`]);
  // For a client in another datacenter, prefer the registered address to the tagged LAN address,
  // which may be in a private network.
  const others = isTranslated ? [registered, ...own] : [...own, registered];
  const isUsable = (address: string): boolean => (familyOf(address) ?? family) === family;
  return [...given(wide), ...others].find(isUsable) ?? registered;
}

/** The family of an IP address; undefined for a host name or an empty address. */
function familyOf(address: string): AddressView['family'] {
  if (address.includes(':')) return 'ipv6';
  return /^[\d.]+$/.test(address) ? 'ipv4' : undefined;
}
