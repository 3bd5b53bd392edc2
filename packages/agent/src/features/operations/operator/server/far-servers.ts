import type { FederationRouter, RouterServer } from '@konsul/federation-router';
import type { Clock, Logger, Rng } from '@konsul/runtime';
import { createRepeater, type Repeater } from '../../../../cluster/repeater.js';
import type { Requester } from '../../../../request/requester.js';
import { statusFarServers } from '../endpoints.js';
import type { FarServer } from '../messages.js';

/**
 * The id of the router area that holds the servers of other datacenters. A client agent uses this
 * area only while it must call them directly.
 */
const FAR_AREA_ID = 'far';
const LOOK_INTERVAL_MS = 60_000;
/**
 * Maximum number of servers to remember for each datacenter. Any server forwards calls to the right
 * one, so a few are enough.
 */
const SERVERS_PER_DATACENTER_MAX = 5;

/**
 * Builds the list of servers in other datacenters that a server gives to its client agents. `own`
 * is the local datacenter. Clients call the servers in this order.
 */
export function farServers(
  router: Pick<FederationRouter, 'datacenters'>,
  own: string,
): readonly FarServer[] {
  return router
    .datacenters()
    .filter(({ datacenter }) => datacenter !== own)
    .flatMap(({ datacenter, servers }) =>
      servers
        // Skip servers that accept no incoming connections. They are recognised by a `name` in
        // their endpoint.
        .filter(({ endpoint }) => endpoint.name === undefined)
        .slice(0, SERVERS_PER_DATACENTER_MAX)
        .map(({ name, endpoint, useTls }) => ({
          datacenter,
          name,
          host: endpoint.host,
          port: endpoint.port,
          isTlsWanted: useTls === true,
        })),
    );
}

/**
 * Remembers the servers of other datacenters on a client agent. Normally the servers of the
 * client's own datacenter forward its calls. If all of them are gone, the client calls the others
 * directly, if it can reach them.
 */
export class FarServers {
  readonly #router: FederationRouter;
  readonly #logger: Logger;
  readonly #repeater: Repeater;
  #requester: Requester | undefined;
  #known: readonly FarServer[] = [];
  #isOpen = false;

  constructor(parts: {
    readonly router: FederationRouter;
    readonly clock: Clock;
    readonly rng: Rng;
    readonly logger: Logger;
  }) {
    this.#router = parts.router;
    this.#logger = parts.logger;
    this.#repeater = createRepeater({
      ...parts,
      intervalMs: LOOK_INTERVAL_MS,
      task: () => this.#look(),
      onError: (error) =>
        parts.logger.debug('no server has given the addresses of other datacenters', { error }),
    });
  }

  start(requester: Requester): void {
    this.#requester = requester;
    this.#repeater.trigger();
  }

  stop(): void {
    this.#repeater.stop();
  }

  /**
   * Adds the remembered servers of other datacenters to the router, so that this client calls them
   * directly.
   *
   * @returns whether any server of `datacenter` is known.
   */
  open(datacenter: string): boolean {
    if (!this.#known.some((server) => server.datacenter === datacenter)) return false;
    if (this.#isOpen) return true;
    this.#isOpen = true;
    this.#logger.warn('no server of this datacenter is reachable; others are called directly');
    this.#router.addArea(FAR_AREA_ID);
    for (const server of this.#known) this.#router.serverJoined(FAR_AREA_ID, routed(server));
    return true;
  }

  /**
   * Refreshes the list by asking a server of this datacenter. If a server answers, it can also
   * forward calls again, so the client stops calling other datacenters directly.
   */
  async #look(): Promise<void> {
    const known = (await this.#requester?.serve(statusFarServers, {})) ?? [];
    if (this.#isOpen) this.#router.removeArea(FAR_AREA_ID);
    this.#isOpen = false;
    this.#known = known;
    this.#logger.debug('servers of other datacenters are known', { count: known.length });
  }
}

function routed({ datacenter, name, host, port, isTlsWanted }: FarServer): RouterServer {
  const endpoint = { host, port };
  return { name, datacenter, endpoint, ...(isTlsWanted ? { useTls: true } : {}) };
}
