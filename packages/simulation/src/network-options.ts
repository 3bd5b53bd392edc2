import type { Endpoint, Rng } from '@konsul/runtime';
import type { LinkOptions } from './network-link.js';
import type { VirtualClock } from './virtual-clock.js';

/** The kinds of events on a network. */
export type NetworkEventType =
  | 'datagram-sent'
  | 'datagram-delivered'
  | 'datagram-dropped'
  | 'stream-opened'
  | 'stream-refused'
  | 'stream-timed-out'
  | 'stream-delivered'
  | 'stream-ended'
  | 'stream-reset'
  | 'stream-stalled';

/** The reason why a datagram was not delivered. */
export type DropReason =
  'loss' | 'cut' | 'host-down' | 'unknown-host' | 'closed-port' | 'oversize' | 'queue-full';

/** One event on the network. An observer must not call into the network. */
export interface NetworkEvent {
  readonly type: NetworkEventType;
  readonly from: Endpoint;
  readonly to: Endpoint;
  /** The payload, if there is one. Observers must not change it. */
  readonly bytes?: Uint8Array;
  readonly reason?: DropReason;
}

/**
 * Is called when a datagram or a segment of a stream leaves its sender.
 *
 * @returns a function that is called after each event that tells the delivery or drop of that message.
 */
export type MessageObserver = (
  type: 'datagram' | 'segment',
  from: Endpoint,
  to: Endpoint,
  bytes: Uint8Array,
) => () => void;

export interface MemoryNetworkOptions {
  readonly clock: VirtualClock;
  /** The only source of randomness: for latency, loss and all other faults. */
  readonly rng: Rng;
  /** Options of every link, unless overridden. */
  readonly link?: LinkOptions;
  /**
   * Returns the options of the link from one host to another, which take precedence over `link`.
   * Use it to model sites or a measured latency matrix. Must be pure. Return the same object for
   * equal links, since each object is resolved only once.
   */
  readonly linkBetween?: (from: string, to: string) => LinkOptions;
  /**
   * Returns the addresses that the host `from` gets for a name, or undefined if the text is no name.
   * It is asked at each dial and for each datagram, which go to the first address.
   */
  readonly resolve?: (name: string, from: string) => readonly string[] | undefined;
  /** Is called for every event, in order. */
  readonly observe?: (event: NetworkEvent) => void;
  /** Follows each message from its sender to its end. A world draws the arrows of its page with it. */
  readonly observeMessage?: MessageObserver | undefined;
  /** Longer datagrams are dropped. Default 65,507, as for UDP over IPv4. */
  readonly datagramBytesMax?: number;
  /**
   * Maximum number of datagrams that wait for a suspended process; further ones are dropped.
   * Default 1,024.
   */
  readonly waitingDatagramCountMax?: number;
  /**
   * Maximum number of datagrams in transit in the whole network; further ones are dropped. Default
   * 1,000,000.
   */
  readonly underWayCountMax?: number;
  /** A stream breaks when its owner queues more than this without waiting for `drain`. Default 64 MiB. */
  readonly streamBufferBytesMax?: number;
  /** A stream breaks when its bytes cannot pass for this long; with 0 it breaks at once. Default 15,000. */
  readonly streamStallTimeoutMs?: number;
}
