import { machineAddresses } from '@konsul/runtime/internal';
import { AddressFilter } from '../core/address-filter.js';

/** Source: RFC 1918, RFC 6598 and RFC 4193. */
const PRIVATE = new AddressFilter([
  '10.0.0.0/8',
  '172.16.0.0/12',
  '192.168.0.0/16',
  '100.64.0.0/10',
  'fc00::/7',
]);
const LINK_LOCAL = new AddressFilter(['169.254.0.0/16', 'fe80::/10']);

/** The addresses that a member could announce, and their kind in words. */
export interface AddressChoice {
  readonly kind: 'IPv6' | 'private IPv4';
  readonly addresses: readonly string[];
}

/**
 * Those of a machine's addresses that a member on a wildcard address could announce, in the given
 * order. These are the private IPv4 addresses, unless the wildcard is `::` or the machine has no
 * IPv4. Of IPv6 addresses, private ones are preferred; global ones count too, as many networks have
 * no others. If that leaves several, as temporary addresses do, a single private IPv4 address is the
 * choice. Link-local addresses never count.
 */
export function advertisableAddresses(
  addresses: readonly string[],
  wildcard: string,
): AddressChoice {
  const routed = addresses.filter(isRouted);
  const ipv4 = routed.filter((address) => !isIpv6(address));
  const ipv6 = routed.filter(isIpv6);
  const four = ipv4.filter(isPrivate);
  const six = ipv6.some(isPrivate) ? ipv6.filter(isPrivate) : ipv6;
  const wantsIpv6 = six.length > 0 && (wildcard === '::' || ipv4.length === 0);
  return wantsIpv6 && (six.length === 1 || four.length !== 1)
    ? { kind: 'IPv6', addresses: six }
    : { kind: 'private IPv4', addresses: four };
}

/**
 * The host that a member announces if it is bound to `boundHost` and has no `advertise`. For the
 * wildcards `0.0.0.0` and `::`, that is the first of: a private IPv4 address, another IPv4 address,
 * a private IPv6 address, another IPv6 address, a link-local IPv4 address, and the loopback address.
 *
 * @param addresses - default: those of this machine, without loopback.
 */
export function announcedHost(boundHost = '0.0.0.0', addresses?: readonly string[]): string {
  if (boundHost !== '0.0.0.0' && boundHost !== '::') return boundHost;
  const all = addresses ?? outwardAddresses();
  const ipv4 = all.filter((address) => !isIpv6(address));
  const [chosen] = advertisableAddresses(all, '0.0.0.0').addresses;
  return chosen ?? ipv4.find(isRouted) ?? ipv4[0] ?? (boundHost === '::' ? '::1' : '127.0.0.1');
}

/**
 * The host to listen on, so that the announced address is served. `0.0.0.0` serves only IPv4, so it
 * becomes `::`, which serves both versions, if an IPv6 address is announced.
 *
 * @param advertisedHost - default: {@link announcedHost}.
 */
export function listeningHost(bindHost: string, advertisedHost?: string): string {
  if (bindHost !== '0.0.0.0') return bindHost;
  return isIpv6(String(advertisedHost ?? announcedHost(bindHost))) ? '::' : bindHost;
}

function outwardAddresses(): readonly string[] {
  return machineAddresses()
    .filter(({ isLoopback }) => !isLoopback)
    .map(({ address }) => address);
}

function isIpv6(address: string): boolean {
  return address.includes(':');
}

function isRouted(address: string): boolean {
  return !LINK_LOCAL.allowsHost(address);
}

function isPrivate(address: string): boolean {
  return PRIVATE.allowsHost(address);
}
