import ipaddr from 'ipaddr.js';

type Address = ipaddr.IPv4 | ipaddr.IPv6;

/** Reads an IP address. An IPv4 address that is mapped into IPv6 becomes the former. */
export function parseIp(text: string): Address | undefined {
  if (text.includes(':')) return ipaddr.IPv6.isValid(text) ? ipaddr.process(text) : undefined;
  // The library finds most other strings invalid by a thrown error, whose stack trace is slow.
  if (!/^[\d.]+$/.test(text)) return undefined;
  // It would also read `1` and `010.0.0.1`, about which programs disagree.
  return ipaddr.IPv4.isValidFourPartDecimal(text) ? ipaddr.IPv4.parse(text) : undefined;
}

/** Whether a text names a network, such as `10.0.0.0/8`. */
export function isNetwork(text: string): boolean {
  return ipaddr.isValidCIDR(text) && parseIp(text.slice(0, text.indexOf('/'))) !== undefined;
}

/** The length of the prefix under which IPv6 holds the addresses of IPv4. */
const MAPPED_BITS = 96;

function parseNetwork(text: string): [Address, number] {
  const [address, bits] = ipaddr.parseCIDR(text);
  const isMapped = address.range() === 'ipv4Mapped' && bits >= MAPPED_BITS;
  return isMapped ? [ipaddr.process(address.toString()), bits - MAPPED_BITS] : [address, bits];
}

const parsedNetworks = new WeakMap<readonly string[], readonly [Address, number][]>();

/** Makes a test of whether an address lies in one of these networks. A host name lies in none. */
export function withinNetworks(networks: readonly string[]): (address: string) => boolean {
  const ranges = parsedNetworks.get(networks) ?? networks.map(parseNetwork);
  parsedNetworks.set(networks, ranges);
  return (address) => {
    const ip = ranges.length === 0 ? undefined : parseIp(address);
    return ranges.some((range) => range[0].kind() === ip?.kind() && ip.match(range));
  };
}
