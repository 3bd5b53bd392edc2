/**
 * The kind of a {@link RouteFailure}:
 *
 * - `no-link`: no gossip pool joins the two datacenters.
 * - `silent`: the server answers no calls at the moment.
 * - `not-connected`: no connection to the server could be opened.
 * - `refused`: the server refuses connections of this agent, for example because of its certificate.
 * - `relay-refuses`: the datacenter does not pass on this call. Its area does not allow it, or the
 *   call has already passed through it.
 * - `relay-without-way`: the datacenter would pass the call on, but has no route itself.
 * - `lost`: the connection ended after the call was sent. The call may have run.
 */
export type RouteFailureType =
  | 'no-link'
  | 'silent'
  | 'not-connected'
  | 'refused'
  | 'relay-refuses'
  | 'relay-without-way'
  | 'lost';

/** Why one route to another datacenter does not work. */
export interface RouteFailure {
  readonly type: RouteFailureType;
  /** The next datacenter on the route: the target itself, or a relay. */
  readonly datacenter: string;
  /** The server there, by its name in the gossip pool; absent: the failure concerns all servers. */
  readonly server?: string;
  /** When the failure began, in milliseconds since 1970. Absent if it began with this call. */
  readonly sinceMs?: number;
  /** The cause in words. */
  readonly reason: string;
  /** The cause as `konsul explain` names it, if it is known. */
  readonly linkCause?: string | undefined;
}
