import type { CancelSignal } from '@konsul/runtime';
import type { RequestEnvelope } from './envelope.js';

/**
 * The agent at the other end of a connection, as identified by its hello message and its
 * certificate.
 */
export interface Caller {
  readonly peer: { readonly datacenter: string; readonly nodeName?: string };
  /** Aborted when the caller no longer waits. */
  readonly signal: CancelSignal;
}

/**
 * Why a server does not pass a call on:
 *
 * - `denied`: the area shared with the calling neighbour does not allow relaying.
 * - `loop`: the call has been in this datacenter before.
 * - `invalid`: the call's list of visited datacenters is malformed.
 */
export type RelayRefusal = 'denied' | 'loop' | 'invalid';

export interface RefusedRelay {
  readonly refusal: RelayRefusal;
  readonly reason: string;
}

/** The other datacenters that a call came through, the nearest one last. */
export function routeTo(
  own: string,
  { route = [] }: Pick<RequestEnvelope, 'route'>,
  { peer }: Pick<Caller, 'peer'>,
): readonly string[] {
  return peer.datacenter === own ? route : [...route, peer.datacenter];
}

/**
 * Returns why a server refuses to relay a call to another datacenter, or undefined if it relays the
 * call.
 *
 * Calls from the server's own datacenter are always relayed. A call from a neighbour is relayed
 * only if `mayRelay` allows that neighbour to reach the target. Otherwise any two datacenters that
 * are linked with this one could reach each other through it. The neighbour is authenticated by its
 * certificate; the earlier datacenters in the route are merely claimed by the neighbour.
 */
export function refuseRelay(
  own: string,
  { datacenter, route = [] }: Pick<RequestEnvelope, 'datacenter' | 'route'>,
  mayRelay: (neighbour: string, datacenter: string) => boolean,
): RefusedRelay | undefined {
  const neighbour = route.at(-1);
  if (neighbour === undefined || datacenter === '' || datacenter === own) return undefined;
  const refuse = (refusal: RelayRefusal, why: string): RefusedRelay => ({
    refusal,
    reason: `No path to datacenter "${datacenter}" through "${own}": ${why}`,
  });
  if (route.includes(own)) return refuse('loop', 'the call has been here before');
  if (mayRelay(neighbour, datacenter)) return undefined;
  return refuse('denied', `it passes on no calls from "${neighbour}" to "${datacenter}"`);
}
