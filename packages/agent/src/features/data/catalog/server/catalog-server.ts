import { allDone } from '../../../../cluster/promises.js';
import { bind, type ServerModule, type ServerParts } from '../../../../cluster/server-module.js';
import { reachServer } from '../../../links/reach/server/reach-server.js';
import { catalogDatacenters } from '../endpoints.js';
import { RESTORED_EVENT } from '../reserved-names.js';
import { CatalogReconciler } from './catalog-reconciler.js';

/**
 * The part of the catalogue that runs only on servers: registers and removes nodes as gossip
 * reports them.
 */
export function catalogServer(server: ServerParts): ServerModule {
  const { datacenters, mayLearn } = server.use(reachServer);
  const reconciler = new CatalogReconciler({
    ...server,
    backupCount: () => server.group.replicated.backupCount,
    async announceRestore() {
      const pools = [server.lan, ...server.segments.values()];
      await allDone(pools.map((pool) => pool.userEvent(RESTORED_EVENT, new Uint8Array(0))));
    },
  });
  return {
    answers: [
      bind(catalogDatacenters, (_, { neighbour }) =>
        datacenters().filter((datacenter) => mayLearn(neighbour, datacenter)),
      ),
    ],
    begin: () => reconciler.begin(),
    end: () => reconciler.end(),
    membersChanged: () => reconciler.membersChanged(),
    stop: () => reconciler.stop(),
  };
}
