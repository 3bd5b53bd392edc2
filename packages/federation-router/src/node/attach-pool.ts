import type { Clock } from '@konsul/runtime';
import { type Rng, shuffle } from '@konsul/runtime/core/internal';
import type { MemberEvent, Serf, SerfMember } from '@konsul/serf';
import { distanceSeconds } from '@konsul/serf/internal';
import type { RouterServer } from '../core/router-server.js';
import type { FederationRouter } from './federation-router.js';
import { followMovedServers } from './moved-servers.js';

/** The part of a gossip pool that the router needs; any `Serf` has it. */
export type GossipPool = Pick<
  Serf,
  'on' | 'off' | 'members' | 'memberCount' | 'coordinate' | 'coordinateOf'
>;

export interface AttachPoolOptions {
  readonly router: FederationRouter;
  readonly areaId: string;
  readonly pool: GossipPool;
  /**
   * Converts a member into a server, or returns undefined if the member accepts no calls. The
   * server must have the member's name, because its coordinate is looked up by that name.
   */
  readonly toServer: (member: SerfMember) => RouterServer | undefined;
  /**
   * Shuffles members that join together. Without it, nodes that join through the same member all
   * call the same server until they rebalance.
   */
  readonly rng?: Rng | undefined;
  /** Default: the machine's clock. */
  readonly clock?: Clock | undefined;
  /**
   * The number of members that call the pool's servers, if several pools share them. It paces
   * rebalancing and pings, and is read when the pool changes. Default: the size of the pool.
   */
  readonly memberCount?: (() => number) | undefined;
}

/**
 * Makes a gossip pool an area of the router. The pool's members become servers, its coordinates
 * give the distances, and its failure reports are treated as hints. A member that returns at a new
 * address gets calls there once the old address has failed a ping.
 *
 * @returns a function that removes the area again.
 */
export function attachPool(options: AttachPoolOptions): () => void {
  const { router, areaId, pool, toServer, rng, memberCount = () => pool.memberCount } = options;
  router.addArea(areaId, ({ name }) => {
    const own = pool.coordinate();
    const other = pool.coordinateOf(name);
    return own === undefined || other === undefined
      ? Number.POSITIVE_INFINITY
      : distanceSeconds(own, other);
  });
  const servers = new Map<string, RouterServer>();
  const report = (member: SerfMember, kind: MemberEvent['type']): void => {
    const server = toServer(member);
    if (server === undefined) {
      // A server can return under its name as a member that accepts no calls.
      const former = servers.get(member.name);
      if (former === undefined || (kind !== 'member-join' && kind !== 'member-update')) return;
      servers.delete(member.name);
      router.serverLeft(areaId, former);
      return;
    }
    switch (kind) {
      case 'member-join':
      case 'member-update':
        servers.set(member.name, server);
        router.serverJoined(areaId, server);
        return;
      case 'member-failed':
        router.serverFailed(areaId, server);
        return;
      case 'member-leave':
      case 'member-reap':
        servers.delete(member.name);
        router.serverLeft(areaId, server);
        return;
    }
  };
  const onChanged = (changes: readonly MemberEvent[]): void => {
    const isJoin = changes.every(({ type }) => type === 'member-join');
    const ordered = rng !== undefined && isJoin ? shuffle(rng, changes) : changes;
    for (const { type, members } of ordered) for (const member of members) report(member, type);
    router.resizeArea(areaId, memberCount());
  };
  pool.on('members-changed', onChanged);
  for (const member of pool.members()) {
    if (member.status === 'alive' || member.status === 'leaving') report(member, 'member-join');
  }
  router.resizeArea(areaId, memberCount());
  const stopFollowing = followMovedServers(options);
  return () => {
    stopFollowing();
    pool.off('members-changed', onChanged);
    router.removeArea(areaId);
  };
}
