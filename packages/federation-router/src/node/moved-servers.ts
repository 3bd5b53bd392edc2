import { type Cancel, type Clock, formatEndpoint, systemClock } from '@konsul/runtime/internal';
import type { Serf, SerfMember } from '@konsul/serf';
import type { RouterServer } from '../core/router-server.js';
import type { FederationRouter } from './federation-router.js';

interface MovedServerParts {
  readonly router: FederationRouter;
  readonly areaId: string;
  readonly pool: Pick<Serf, 'on' | 'off' | 'members'>;
  readonly toServer: (member: SerfMember) => RouterServer | undefined;
  readonly clock?: Clock | undefined;
}

/** A server whose address the router has from a conflict, and not from gossip's list. */
interface Move {
  readonly server: RouterServer;
  readonly cancelTimer: Cancel;
}

/** Gossip declares a silent member dead within this time, also between datacenters. */
const MOVE_MS_MAX = 180_000;

/**
 * Sends calls to the new address of a server that has returned under its name, as soon as the old
 * address fails a ping. Gossip reports only a name conflict until it has declared the old member dead,
 * which takes most of a minute between datacenters.
 *
 * A conflict can also come from stale gossip or a second process with the same name, while the old
 * server is only cut off for a moment. Gossip then never reports a change. So a move is undone if the
 * new address does not answer, or if gossip keeps the member alive at the old one.
 *
 * @returns a function that ends this.
 */
export function followMovedServers({
  router,
  areaId,
  pool,
  toServer,
  clock = systemClock,
}: MovedServerParts): () => void {
  const pinged = new Set<string>();
  const moves = new Map<string, Move>();
  let isEnded = false;

  const listed = ({ name, datacenter }: RouterServer): RouterServer | undefined =>
    router.servers(areaId, datacenter).find((server) => server.name === name);

  const answers = async (server: RouterServer): Promise<boolean> => {
    try {
      const isTried = (one: RouterServer): boolean => one !== server;
      return await router.findRoute(server.datacenter, { isTried }).isAlive();
    } catch {
      // The router has no route to a server that has already failed a ping.
      return false;
    }
  };

  /** Ends a move. Returns the server of gossip's list if it takes the place of the moved one. */
  const undo = (server: RouterServer): RouterServer | undefined => {
    const { name } = server;
    const move = moves.get(name);
    if (move?.server !== server) return undefined;
    move.cancelTimer();
    moves.delete(name);
    const member = pool.members().find((one) => one.name === name && one.status === 'alive');
    const original = member && toServer(member);
    if (original === undefined || listed(server) !== server) return undefined;
    router.serverJoined(areaId, original);
    return original;
  };

  const onSilent = (server: RouterServer): void => {
    // Another claim to the name is being checked, and may replace this one.
    if (pinged.has(server.name)) return;
    const original = undo(server);
    if (original !== undefined) router.serverSilent(areaId, original);
  };

  const moveTo = (server: RouterServer): void => {
    moves.get(server.name)?.cancelTimer();
    const cancelTimer = clock.schedule(clock.nowMs() + MOVE_MS_MAX, () => undo(server));
    moves.set(server.name, { server, cancelTimer });
    router.serverJoined(areaId, server);
    void answers(server).then((isAlive) => {
      if (!isAlive) onSilent(server);
    });
  };

  const onConflict = (_existing: SerfMember, other: SerfMember): void => {
    const claimant = toServer(other);
    const old = claimant && listed(claimant);
    if (claimant === undefined || old === undefined || pinged.has(old.name)) return;
    if (formatEndpoint(old.endpoint) === formatEndpoint(claimant.endpoint)) return;
    pinged.add(old.name);
    void answers(old).then((isAlive) => {
      pinged.delete(old.name);
      if (!isAlive && !isEnded && listed(old) === old) moveTo(claimant);
    });
  };

  const onOffline = (event: { readonly areaId: string; readonly datacenter: string }): void => {
    if (event.areaId !== areaId) return;
    for (const { server } of moves.values()) {
      if (server.datacenter === event.datacenter) onSilent(server);
    }
  };

  pool.on('name-conflict', onConflict);
  router.on('datacenter-offline', onOffline);
  return () => {
    isEnded = true;
    for (const { cancelTimer } of moves.values()) cancelTimer();
    moves.clear();
    pool.off('name-conflict', onConflict);
    router.off('datacenter-offline', onOffline);
  };
}
