import { parseIp, withinNetworks } from '../../../config/address-ranges.js';
import { foldCase } from '../../../store/byte-string.js';

const PREFIX = 'agentless-';
/** With the prefix and the checksum, the name of a node is still one label of DNS. */
const HOST_LENGTH_MAX = 36;
const NODE_NAME =
  /^agentless-(?:\d{1,3}(?:-\d{1,3}){3}|[\da-f]{1,4}(?:-[\da-f]{1,4}){7}|[a-z\d-]*-[\da-f]{16})$/i;

/** The usual spelling of an IP address. A host name stays as it is. */
export function cleanAddress(text: string): string {
  return parseIp(text.replace(/^\[(.*)\]$/, '$1'))?.toString() ?? text;
}

/** Like {@link cleanAddress}, for the address of a caller, to which balancers may add a port. */
export function cleanCaller(text: string): string {
  return cleanAddress(text.trim().replace(/^(\[.*\]|[^:]*):\d+$/, '$1'));
}

/**
 * The caller's address in `X-Forwarded-For`; empty if that entry is no IP address. Each proxy appends an
 * entry, and a caller can choose those before its own. So it is the last one that is no trusted proxy's,
 * or else the first.
 */
export function forwardedAddress(header: string, trustedProxies: readonly string[]): string {
  const isProxy = withinNetworks(trustedProxies);
  const entries = header.split(',');
  let last = cleanCaller(entries.pop() ?? '');
  while (entries.length > 0 && isProxy(last)) last = cleanCaller(entries.pop() ?? '');
  return parseIp(last) === undefined ? '' : last;
}

/**
 * The node of the instances at an address. All spellings of an address give one name. A host name
 * gets a checksum, since `a.b` and `a-b` would otherwise be one node.
 */
export function nodeOf(address: string): string {
  const ip = parseIp(address);
  if (ip !== undefined && !address.includes('%')) {
    return PREFIX + ip.toNormalizedString().replace(/[.:]/g, '-');
  }
  const host = hostOf(address);
  return `${PREFIX}${host.replace(/[^a-z\d]/g, '-').slice(0, HOST_LENGTH_MAX)}-${checksumOf(host)}`;
}

/** Whether two clean addresses are one. */
export function isSameAddress(one: string, other: string): boolean {
  return hostOf(one) === hostOf(other);
}

/** Whether {@link nodeOf} could give this name. */
export function isAgentlessNodeName(name: string): boolean {
  return NODE_NAME.test(name);
}

function hostOf(address: string): string {
  return foldCase(address).replace(/\.$/, '');
}

/** FNV-1a with 64 bits. The reducer refuses the second of two addresses with one checksum. */
function checksumOf(host: string): string {
  let sum = 0xcbf29ce484222325n;
  for (let at = 0; at < host.length; at += 1) {
    sum = BigInt.asUintN(64, (sum ^ BigInt(host.charCodeAt(at))) * 0x100000001b3n);
  }
  return sum.toString(16).padStart(16, '0');
}
