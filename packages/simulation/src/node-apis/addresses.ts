import { type AddressInfo, isIP, isIPv6 } from 'node:net';
import type { Endpoint } from '@konsul/runtime';
import { type NodeProcess, perProcess } from './node-process.js';

/** A node's address can be any string, but Node's sockets accept only IP addresses. These stand for the others. */
const standInsOf = perProcess((): string[] => []);
const STAND_IN_PREFIX = '198.18.';

export function addressInfo({ host, port }: Endpoint): AddressInfo {
  return { address: host, family: isIPv6(host) ? 'IPv6' : 'IPv4', port };
}

export function isLoopback(address: string): boolean {
  return address === '::1' || /^127(\.\d+){3}$/.test(address);
}

export function isWildcard(address: string): boolean {
  return address === '0.0.0.0' || address === '::';
}

export function loopbackFor(address: string): string {
  return isIPv6(address) ? '::1' : '127.0.0.1';
}

/** The IP address that a program sees for an address of the world. */
export function toIp(node: NodeProcess, address: string): string {
  if (isIP(address) !== 0) return address;
  const standIns = standInsOf(node);
  if (!standIns.includes(address)) standIns.push(address);
  const number = standIns.indexOf(address) + 1;
  return `${STAND_IN_PREFIX}${number >> 8}.${number & 255}`;
}

/** The address in the world for an IP address that a program gives. */
export function fromIp(node: NodeProcess, given: string): string {
  const ip = given.replace(/^::ffff:(?=\d+\.)/i, '');
  if (!ip.startsWith(STAND_IN_PREFIX)) return ip;
  const [high = 0, low = 0] = ip.slice(STAND_IN_PREFIX.length).split('.').map(Number);
  return standInsOf(node)[high * 256 + low - 1] ?? ip;
}

/** The destination of a packet to `ip`. Linux takes a wildcard for the loopback address. */
export function destinationOf(node: NodeProcess, ip: string): string {
  return isWildcard(ip) ? loopbackFor(ip) : fromIp(node, ip);
}

/** The source of a packet from a socket that is bound to `bound`; undefined if no route leads from there. */
export function sourceOf(node: NodeProcess, bound: string, to: string): string | undefined {
  if (isWildcard(bound)) return isLoopback(to) ? loopbackFor(to) : node.host.address;
  return isLoopback(bound) && !isOwn(node, to) ? undefined : bound;
}

export function isOwn(node: NodeProcess, address: string): boolean {
  return isLoopback(address) || address === node.host.address;
}

/** An IPv6 socket shows IPv4 peers by mapped addresses. */
export function asSeenBy(bound: string, { host, port }: Endpoint): Endpoint {
  return { host: isIPv6(bound) && isIP(host) === 4 ? `::ffff:${host}` : host, port };
}
