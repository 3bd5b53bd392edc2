import { type Endpoint, formatEndpoint } from '@konsul/runtime/core/internal';
import { isAlive, type Member } from './member.js';

/** A member takes the first free one of this many ports. */
export const PORT_COUNT = 64;
/** The ports at which the members of a machine are looked for. */
const ASKED_PORT_COUNT = 4;
/** An address may lead to several members, as that of a load balancer does, so it is asked again. */
const ALIAS_MS = 60_000;

/** The member that has answered at an address which is not its name. */
export interface Alias {
  readonly name: string;
  readonly atMs: number;
}

/** The facts that say where to look for members. */
export interface PeersView {
  readonly own: Endpoint;
  /** An address with this port stands for all members of its machine. 0 if there is no such port. */
  readonly firstPort: number;
  readonly addresses: readonly Endpoint[];
  readonly members: readonly Member[];
  /** By `host:port`. */
  readonly aliases: ReadonlyMap<string, Alias>;
}

/** The addresses at which no living member is known. */
export function silentAddresses(view: PeersView, nowMs?: number): readonly Endpoint[] {
  const living = view.members.filter(isAlive);
  const names = new Set(living.map(({ name }) => name));
  const inRange = living.filter(({ port }) => isInRange(port, view.firstPort));
  const hosts = new Set(inRange.map(({ host }) => host));
  const isKnown = (endpoint: Endpoint): boolean => {
    const alias = view.aliases.get(formatEndpoint(endpoint));
    const isFresh = alias !== undefined && (nowMs === undefined || nowMs - alias.atMs < ALIAS_MS);
    return names.has(isFresh ? alias.name : formatEndpoint(endpoint));
  };
  return view.addresses.filter((address) => {
    if (address.port === view.firstPort && hosts.has(address.host)) return false;
    return !portsOf(address, view.firstPort).some(isKnown);
  });
}

/** The places to ask in one round: for each address, its ports. */
export function placesToAsk(view: PeersView, nowMs: number): readonly (readonly Endpoint[])[] {
  const { own, firstPort, members } = view;
  const names = new Set(members.filter(isAlive).map(({ name }) => name));
  const silent = silentAddresses(view, nowMs).map((address) => portsOf(address, firstPort));
  // All ports of the own machine are asked, since its processes may have found each other in pairs.
  const beside = firstPort === 0 ? [] : portsOf({ host: own.host, port: firstPort }, firstPort);
  return [beside.filter((endpoint) => !names.has(formatEndpoint(endpoint))), ...silent];
}

/** The place to ask in place of one that another cluster holds, so that clusters can share a machine. */
export function placeBehind({ host, port }: Endpoint, firstPort: number): Endpoint | undefined {
  const next = port + ASKED_PORT_COUNT;
  const isAsked = isInRange(port, firstPort) && isInRange(next, firstPort) && next <= 65_535;
  return isAsked ? { host, port: next } : undefined;
}

/** An address with the first port stands for the first few ports of its machine. */
export function portsOf(address: Endpoint, firstPort: number): readonly Endpoint[] {
  if (address.port !== firstPort) return [address];
  const count = Math.min(ASKED_PORT_COUNT, 65_536 - firstPort);
  return Array.from({ length: count }, (_, at) => ({ host: address.host, port: firstPort + at }));
}

function isInRange(port: number, firstPort: number): boolean {
  return port >= firstPort && port < firstPort + PORT_COUNT;
}
