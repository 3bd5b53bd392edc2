import { isIPv4 } from 'node:net';
import {
  type Clock,
  type Endpoint,
  machineAddresses,
  parseEndpoint,
} from '@konsul/runtime/internal';
import {
  announcedAddress,
  announcedHost,
  formatAddress,
  parseAddress,
} from '@konsul/swim/internal';
import type { ClusterOptions } from '../cluster.js';
import type { MachineView } from '../core/address-proof.js';
import { reasonOf, refuseOption } from '../errors.js';
import type { PeerResolver } from './peer-resolver.js';
import { sleep } from './waiting.js';

/** Platforms publish the name of a new machine some seconds after its start. */
const NAME_WAIT_MS = 10_000;
const NAME_POLL_MS = 500;

/** The addresses of a member. */
export interface OwnAddress {
  readonly listenHost: string;
  /** Port 0 stands for the port that it listens on. */
  readonly announced: Endpoint;
}

interface MachineAddress {
  /** The name of the network interface. */
  readonly link: string;
  readonly address: string;
}

/** The addresses that a member has chosen, and a way to see whether the choice still fits. */
export interface AddressChoice extends OwnAddress {
  readonly viewMachine: () => MachineView;
}

/**
 * Resolves the peers, and chooses where a member listens and which address it announces. If only the
 * peers can tell which of several addresses is right, it waits some seconds for their names.
 *
 * @param readMachine - gives the addresses of this machine, without loopback.
 */
export async function chooseOwnAddress(
  options: ClusterOptions,
  resolver: PeerResolver,
  clock: Clock,
  readMachine: () => readonly MachineAddress[] = options.network ? () => [] : outwardAddresses,
): Promise<AddressChoice> {
  const advertise =
    options.advertise === undefined ? undefined : parseEndpoint(options.advertise, 0);
  const listAddresses = (): string[] => readMachine().map(({ address }) => address);
  const endMs = clock.nowMs() + NAME_WAIT_MS;
  await resolver.resolve();
  const listenHost = options.host ?? defaultHost(resolver.peers, advertise, listAddresses());
  const isFree = advertise === undefined && (listenHost === '0.0.0.0' || listenHost === '::');
  const usable = (): readonly string[] =>
    listAddresses().filter((one) => isFree && (listenHost === '::' || isIPv4(one)));
  const nearest = (): string | undefined => nearestAddress(usable(), resolver.latest.addresses);
  const isOpen = (): boolean =>
    resolver.latest.unresolved.length > 0 && usable().length > 1 && nearest() === undefined;
  while (isOpen() && clock.nowMs() < endMs) {
    await sleep(clock, NAME_POLL_MS);
    await resolver.resolve();
  }

  const host = advertise
    ? checkedHost(advertise.host, 'advertise')
    : checkedHost(nearest() ?? announcedHost(listenHost, listAddresses()), 'host');
  const ownLink = readMachine().find(({ address }) => address === host)?.link;
  const formerAddresses = listAddresses();
  // A link that is down shows no address, and may come back with the same one.
  const isSuccessor = ({ link, address }: MachineAddress): boolean =>
    link === ownLink && isIPv4(address) === isIPv4(host) && !formerAddresses.includes(address);
  const viewMachine = (): MachineView => {
    try {
      const hasMoved = !listAddresses().includes(host) && readMachine().some(isSuccessor);
      return { hasMoved, nextHost: nearest() };
    } catch {
      // The system lists no interfaces while the process lacks file descriptors.
      return { hasMoved: false, nextHost: undefined };
    }
  };
  return { listenHost, announced: { host, port: advertise?.port ?? 0 }, viewMachine };
}

function checkedHost(host: string, optionName: string): string {
  try {
    return formatAddress(announcedAddress(host, optionName));
  } catch (error) {
    return refuseOption(reasonOf(error));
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

function defaultHost(
  peers: readonly Endpoint[],
  advertise: Endpoint | undefined,
  own: readonly string[],
): string {
  if (advertise === undefined && peers.every(({ host }) => isLoopback(host)))
    return peers.some(({ host }) => host === '::1') ? '::1' : '127.0.0.1';
  // `::` takes both families, but only a machine with IPv6 can bind it.
  return own.every(isIPv4) ? '0.0.0.0' : '::';
}

function outwardAddresses(): readonly MachineAddress[] {
  return machineAddresses()
    .filter((one) => !one.isLoopback && !one.address.startsWith('fe80:'))
    .map(({ interfaceName, address }) => ({ link: interfaceName, address }));
}

export function isLoopback(host: string): boolean {
  return host.toLowerCase() === 'localhost' || host === '::1' || /^127(\.\d+){3}$/.test(host);
}
