import { isIPv4 } from 'node:net';
import { networkInterfaces } from 'node:os';
import { type Endpoint, parseEndpoint } from '@konsul/runtime';
import { announcedPlace, formatAddress, parseAddress } from '@konsul/swim';
import type { ClusterOptions } from '../cluster.js';
import { reasonOf, refuseOption } from '../errors.js';

/** The addresses of a member. */
export interface OwnAddress {
  readonly listenHost: string;
  /** Port 0 stands for the port that it listens on. */
  readonly announced: Endpoint;
}

/**
 * Chooses where a member listens, and which address it announces.
 *
 * @param peers - as they were given.
 * @param resolved - the addresses of the peers.
 */
export function ownAddressOf(
  options: ClusterOptions,
  peers: readonly Endpoint[],
  resolved: readonly Endpoint[],
): OwnAddress {
  const advertise =
    options.advertise === undefined ? undefined : parseEndpoint(options.advertise, 0);
  const isLocal = advertise === undefined && peers.every(({ host }) => isLoopback(host));
  const loopback = peers.some(({ host }) => host === '::1') ? '::1' : '127.0.0.1';
  const listenHost = options.host ?? (isLocal ? loopback : wildcard());
  const own = listenHost === '0.0.0.0' ? machineAddresses().filter(isIPv4) : machineAddresses();
  const isWildcard = listenHost === '0.0.0.0' || listenHost === '::';
  const nearest = isWildcard ? nearestAddress(own, resolved) : undefined;
  const host = advertise?.host ?? nearest ?? listenHost;
  try {
    const { address } = announcedPlace({ host, port: 1 }, advertise && { host, port: 0 });
    return { listenHost, announced: { host: formatAddress(address), port: advertise?.port ?? 0 } };
  } catch (error) {
    return refuseOption(reasonOf(error).replace('advertise.host', 'advertise'));
  }
}

/**
 * The own address that shares the longest prefix with a peer, IPv4 first. A machine often has several,
 * as with Docker, and only the peers tell which network is the cluster's.
 */
export function nearestAddress(
  own: readonly string[],
  peers: readonly Endpoint[],
): string | undefined {
  const others = peers
    .filter(({ host }) => !isLoopback(host))
    .map(({ host }) => parseAddress(host));
  const scored = own.flatMap((host) => {
    const bytes = parseAddress(host);
    const alike = others.filter((other) => other?.length === bytes?.length);
    if (bytes === undefined || alike.length === 0) return [];
    const bits = Math.max(...alike.map((other) => sharedBits(bytes, other ?? bytes)));
    return [{ host, length: bytes.length, bits }];
  });
  return scored.sort((a, b) => a.length - b.length || b.bits - a.bits)[0]?.host;
}

function sharedBits(a: Uint8Array, b: Uint8Array): number {
  const at = a.findIndex((byte, index) => byte !== b[index]);
  if (at < 0) return a.length * 8;
  return at * 8 + Math.clz32((a[at] ?? 0) ^ (b[at] ?? 0)) - 24;
}

/** `::` takes both families, but only a machine with IPv6 can bind it. */
function wildcard(): string {
  return machineAddresses().every(isIPv4) ? '0.0.0.0' : '::';
}

function machineAddresses(): string[] {
  return Object.values(networkInterfaces())
    .flatMap((list) => list ?? [])
    .filter(({ internal, address }) => !internal && !address.startsWith('fe80:'))
    .map(({ address }) => address);
}

function isLoopback(host: string): boolean {
  return host.toLowerCase() === 'localhost' || host === '::1' || /^127(\.\d+){3}$/.test(host);
}
