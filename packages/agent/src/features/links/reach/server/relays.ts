import type { RouteFailure } from '../../../../request/route-failure.js';

/**
 * Why a server does not pass a call on:
 *
 * - `denied`: the area shared with the calling neighbour does not allow relaying.
 * - `loop`: the call has been in this datacenter before.
 * - `invalid`: the call's list of visited datacenters is malformed.
 */
export type RelayRefusal = 'denied' | 'loop' | 'invalid';

/** A datacenter that passes calls on to another one. */
export interface Relay {
  readonly datacenter: string;
  /** Whether a server of the relay has a route to the target. */
  readonly hasRoute: (serverName: string) => boolean;
}

/** A server's knowledge of the routes that lead through other datacenters. */
export interface Relays {
  /**
   * The relays to a datacenter, the cheapest first. Routes through datacenters that the call has
   * already passed are left out.
   */
  relaysTo(datacenter: string, passed: readonly string[]): readonly Relay[];
  /** All known routes to a datacenter, the best first. Each ends with that datacenter. */
  pathsTo(datacenter: string): readonly (readonly string[])[];
  /** Whether a datacenter has servers in this server's WAN pool. */
  isInWanPool(datacenter: string): boolean;
  /** Whether this datacenter may relay a neighbour's calls to another datacenter. */
  mayRelay(neighbour: string, datacenter: string): boolean;
  /**
   * Whether a call may wait for a route: the datacenter was reachable a moment ago, or this server is
   * about to join an area with it.
   */
  isExpected(datacenter: string): boolean;
  /**
   * Whether the last route to a datacenter led through a relay. Without a route, such a datacenter
   * counts as unreachable instead of unknown: no gossip pool lists its servers as failed.
   */
  wasRelayed(datacenter: string): boolean;
  /** Whether a datacenter may exist although this server has not heard of it since its start. */
  mayExist(datacenter: string): boolean;
  /** Whether this server is stopping, and so gets no new routes. */
  isStopped(): boolean;
  /** Why servers of a linked datacenter cannot be called. */
  failuresOf(datacenter: string): readonly Pick<RouteFailure, 'server' | 'reason' | 'linkCause'>[];
  /**
   * Calls back when the route to a datacenter changes.
   * @returns a function that removes the listener.
   */
  onChanged(listener: () => void): () => void;
  /**
   * Counts a neighbour's call in the metrics, either as relayed or under the reason for its
   * refusal.
   */
  noteCall(outcome: 'passed' | RelayRefusal): void;
}
