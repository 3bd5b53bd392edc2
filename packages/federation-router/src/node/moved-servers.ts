import { formatEndpoint } from '@konsul/runtime/core';
import type { Serf, SerfMember } from '@konsul/serf';
import type { RouterServer } from '../core/router-server.js';
import type { FederationRouter } from './federation-router.js';

interface MovedServerParts {
  readonly router: FederationRouter;
  readonly areaId: string;
  readonly pool: Pick<Serf, 'on' | 'off' | 'members'>;
  readonly toServer: (member: SerfMember) => RouterServer | undefined;
}

/**
 * Sends calls to the new address of a server that has returned under its name, as soon as the old
 * address fails a ping. Gossip reports only a name conflict until it has declared the old member dead,
 * which takes most of a minute between datacenters.
 *
 * @returns a function that ends this.
 */
export function followMovedServers({
  router,
  areaId,
  pool,
  toServer,
}: MovedServerParts): () => void {
  const pinged = new Set<string>();
  /** The servers whose address the router has from a conflict, and not from gossip's list. */
  const moved = new Map<string, RouterServer>();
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

  const onConflict = (_existing: SerfMember, other: SerfMember): void => {
    const claimant = toServer(other);
    const old = claimant && listed(claimant);
    if (claimant === undefined || old === undefined || pinged.has(old.name)) return;
    if (formatEndpoint(old.endpoint) === formatEndpoint(claimant.endpoint)) return;
    pinged.add(old.name);
    void answers(old).then((isAlive) => {
      pinged.delete(old.name);
      if (isAlive || isEnded || listed(old) !== old) return;
      for (const [name, server] of moved) if (listed(server) !== server) moved.delete(name);
      moved.set(old.name, claimant);
      router.serverJoined(areaId, claimant);
    });
  };

  // The old server may only have been cut off for a moment. Gossip then never reports a change.
  const onOffline = (event: { readonly areaId: string; readonly datacenter: string }): void => {
    if (event.areaId !== areaId) return;
    for (const [name, server] of moved) {
      if (server.datacenter !== event.datacenter || pinged.has(name)) continue;
      moved.delete(name);
      const member = pool.members().find((one) => one.name === name && one.status === 'alive');
      const original = member && toServer(member);
      if (original === undefined || listed(server) !== server) continue;
      router.serverJoined(areaId, original);
      router.serverSilent(areaId, original);
    }
  };

  pool.on('name-conflict', onConflict);
  router.on('datacenter-offline', onOffline);
  return () => {
    isEnded = true;
    pool.off('name-conflict', onConflict);
    router.off('datacenter-offline', onOffline);
  };
}
