import { Buffer } from 'node:buffer';
import { isIPv4, isIPv6 } from 'node:net';
import ipaddr from 'ipaddr.js';

/** The record type for an address; undefined for a host name. */
export function addressType(text: string): 'A' | 'AAAA' | undefined {
  if (isIPv4(text)) return 'A';
  // Refuse an address with a zone such as `%eth0`, which only has a meaning on one machine.
  if (!isIPv6(text) || text.includes('%')) return undefined;
  return ipaddr.process(text).kind() === 'ipv4' ? 'A' : 'AAAA';
}

/** The address as 4 or 16 bytes. An IPv6 address that stands for an IPv4 address gives 4 bytes. */
export function addressBytes(text: string): Uint8Array {
  // Use a fast path for IPv4, by far the commonest form.
  if (isIPv4(text)) return Uint8Array.from(text.split('.'), Number);
  return Uint8Array.from(ipaddr.process(text).toByteArray());
}

/** The address as 8 or 32 hexadecimal digits. */
export function addressHex(text: string): string {
  return Buffer.from(addressBytes(text)).toString('hex');
}

/** Decodes an address from 8 or 32 hexadecimal digits. Returns undefined for other lengths. */
export function addressOfHex(hex: string): string | undefined {
  if (hex.length !== 8 && hex.length !== 32) return undefined;
  return ipaddr.fromByteArray([...Buffer.from(hex, 'hex')]).toString();
}

/**
 * Whether a name is only a suffix of reverse lookup names, such as `10.in-addr.arpa`. Such a name
 * exists, but has no records.
 */
export function isReverseBranch(labels: readonly string[]): boolean {
  const zone = labels.slice(-2).join('.').toLowerCase();
  const parts = labels.slice(0, -2);
  if (zone === 'in-addr.arpa') return parts.length < 4 && parts.every(isDecimalByte);
  return (
    zone === 'ip6.arpa' && parts.length < 32 && parts.every((part) => /^[0-9a-f]$/i.test(part))
  );
}

function isDecimalByte(part: string): boolean {
  return /^\d{1,3}$/.test(part) && Number(part) < 256;
}

/**
 * The address in a reverse name, such as `1.0.0.10.in-addr.arpa`; undefined for other names.
 *
 * Source: RFC 1035 section 3.5, RFC 3596 section 2.5.
 */
export function addressOfReverseName(labels: readonly string[]): string | undefined {
  const zone = labels.slice(-2).join('.').toLowerCase();
  const parts = labels.slice(0, -2).reverse();
  if (zone === 'in-addr.arpa') {
    const text = parts.join('.');
    return parts.length === 4 && parts.every(isDecimalByte) ? text : undefined;
  }
  if (zone !== 'ip6.arpa') return undefined;
  const hex = parts.join('');
  return parts.length === 32 && /^[0-9a-f]{32}$/i.test(hex) ? addressOfHex(hex) : undefined;
}
