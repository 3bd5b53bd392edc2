import { type Endpoint, formatEndpoint, type Rng } from '@konsul/runtime/internal';
import { recordMessages } from './explain/message-recorder.js';
import { MemoryNetwork } from './memory-network.js';
import type { NetworkEvent } from './network-options.js';
import type { SimulatedDns } from './simulated-dns.js';
import { checksum, type Trace } from './trace.js';
import type { VirtualClock } from './virtual-clock.js';
import type { WorldOptions } from './world-options.js';

/** The parts of a world that its network uses. */
interface NetworkOwner {
  readonly clock: VirtualClock;
  readonly trace: Trace;
  readonly dns: SimulatedDns;
  rng(concern: string): Rng;
  note(who: string, text: string): void;
}

export function createWorldNetwork(
  world: NetworkOwner,
  options: WorldOptions,
  nameOfAddress: ReadonlyMap<string, string>,
): MemoryNetwork {
  const { tracesNetwork = true } = options;
  // Libraries such as `ws` keep random bytes in their modules, from one run to the next.
  const hasChecksums = !options.interceptsNodeApis;
  const traceEvent = (event: NetworkEvent): void =>
    world.note('net', describeNetworkEvent(event, nameOfAddress, hasChecksums));
  return new MemoryNetwork({
    ...options.network,
    clock: world.clock,
    rng: world.rng('network'),
    resolve: (name, from) => world.dns.resolve(name, nameOfAddress.get(from)),
    ...(options.link === undefined ? {} : { link: options.link }),
    observeMessage: tracesNetwork ? recordMessages(world, nameOfAddress) : undefined,
    ...networkObserver(tracesNetwork ? traceEvent : undefined, options.observeNetwork),
  });
}

/** Combines up to two observers into one; those that are undefined are left out. */
function networkObserver(...observers: readonly (((event: NetworkEvent) => void) | undefined)[]): {
  readonly observe?: (event: NetworkEvent) => void;
} {
  const [first, second] = observers.filter((observer) => observer !== undefined);
  if (first === undefined) return {};
  if (second === undefined) return { observe: first };
  return {
    observe: (event) => {
      first(event);
      second(event);
    },
  };
}

/**
 * The address of the node with this index: 10.0.0.1, 10.0.0.2 and so on, without
 * addresses that end in 0 or 255.
 */
export function defaultAddress(index: number): string {
  const low = (index % 254) + 1;
  const high = Math.floor(index / 254);
  return `10.${Math.floor(high / 256)}.${high % 256}.${low}`;
}

/** The text of a network event in the trace. */
function describeNetworkEvent(
  { type, from, to, bytes, reason }: NetworkEvent,
  nameOfAddress: ReadonlyMap<string, string>,
  hasChecksum = true,
): string {
  const place = (endpoint: Endpoint): string =>
    `${nameOfAddress.get(endpoint.host) ?? formatEndpoint(endpoint)}:${endpoint.port}`;
  const sum = bytes && hasChecksum ? ` #${checksum(bytes).toString(16)}` : '';
  const size = bytes && !hasChecksum && isTlsRecord(bytes) ? 'TLS' : `${bytes?.length} B`;
  const payload = bytes === undefined ? '' : ` ${size}${sum}`;
  const why = reason === undefined ? '' : ` ${reason}`;
  return `${type}${why} ${place(from)} > ${place(to)}${payload}`;
}

/** The size of a handshake differs from run to run, since OpenSSL draws its own random numbers. */
function isTlsRecord([type = 0, major, minor = 0]: Uint8Array): boolean {
  return type >= 20 && type <= 23 && major === 3 && minor >= 1 && minor <= 3;
}
