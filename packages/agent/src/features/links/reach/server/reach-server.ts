import { REACH_METHOD } from '@konsul/federation-router';
import { WAN_AREA_ID } from '../../../../cluster/gossip/pools.js';
import { createRepeater, type Repeater } from '../../../../cluster/repeater.js';
import { bind, type ServerModule, type ServerParts } from '../../../../cluster/server-module.js';
import { linkedDatacenters } from '../../../../config/consul-link-settings.js';
import { dialsWithTls } from '../../../../config/tls-material.js';
import { readValues } from '../../../../store/read-table.js';
import { type State, treeOf } from '../../../../store/state.js';
import { ignoredWatches } from '../../../../store/watch-set.js';
import { membersOf } from '../../../federation-members.js';
import { areaServer } from '../../areas/server/area-server.js';
import { areaTable, areaWith } from '../../areas/table.js';
import { isTenant as isTenantIn } from '../../areas/trust.js';
import { isIsolated } from '../../isolation/table.js';
import { reachList } from '../endpoints.js';
import { LOCAL_NAME, type ReachedDatacenter } from '../messages.js';
import { HopsGauge } from './hops-gauge.js';
import { LinkBytes } from './link-bytes.js';
import { areLinked } from './linked-datacenters.js';
import { LocalNameMemory } from './local-name-memory.js';
import { AgentReach } from './reach.js';

const REVIEW_INTERVAL_MS = 5000;

/** The server part of the `reach` feature. Other features ask it which datacenters exist. */
export interface ReachModule extends ServerModule {
  readonly reach: AgentReach;
  /** All known datacenters, nearest first, beginning with the local one. */
  datacenters(): readonly string[];
  /**
   * Whether a caller may learn that a datacenter exists. `neighbour` is the caller's datacenter, or
   * undefined for a local caller.
   */
  mayLearn(neighbour: string | undefined, datacenter: string): boolean;
  /** Whether another datacenter has, or once had, the name `local`. */
  isLocalNameTaken(): Promise<boolean>;
  /** Whether the state, the configuration or the WAN pool tells of a datacenter that may be silent. */
  mayBeLinked(datacenter: string): boolean;
  /** Tells behind which hub a datacenter was before the start, so that it counts as unreachable. */
  recallHubs(hubOf: (datacenter: string) => string | undefined): void;
}

/** Exchanges adverts of reachable datacenters with the servers of linked datacenters. */
export function reachServer(server: ServerParts): ReachModule {
  const { context, router, connections, holder, use } = server;
  const { datacenter: own } = context.config;
  const isTenant = (datacenter: string): boolean => isTenantIn(holder.state, datacenter);
  const mayRelay = (neighbour: string, datacenter: string): boolean => {
    if (isTenant(neighbour) || isTenant(datacenter)) return false;
    const { relayTo = [] } = areaWith(holder.state, neighbour) ?? {};
    return relayTo.includes('*') || relayTo.includes(datacenter);
  };
  const usesTls = dialsWithTls(context.config);
  const isJoining = (datacenter: string): boolean => use(areaServer).isJoining(datacenter);
  let formerHubOf = (_datacenter: string): string | undefined => undefined;
  const reach = new AgentReach({
    context,
    router,
    connections,
    listener: server.listener,
    usesTls,
    mayRelay,
    isTenant,
    policyVersion: () => treeOf(holder.state, areaTable),
    isJoining,
    mayExist: (datacenter) =>
      [datacenter, formerHubOf(datacenter)].some(
        (one) => one !== undefined && mayExist(server, one),
      ),
  });
  const mayLearn = (neighbour: string | undefined, datacenter: string): boolean => {
    if (neighbour === undefined || datacenter === own || datacenter === neighbour) return true;
    if (isTenant(neighbour) || isTenant(datacenter)) return false;
    return (
      areLinked(router, neighbour, datacenter) ||
      mayRelay(neighbour, datacenter) ||
      reach.isAdvertisedBy(neighbour, datacenter)
    );
  };
  const datacenters = (): readonly string[] => {
    const reached = [...reach.routes].sort((a, b) => a.costMs - b.costMs);
    const names = reached.map(({ datacenter }) => datacenter);
    return [...new Set([...router.datacentersByDistance(), ...names])];
  };
  const localName = new LocalNameMemory(server, () => knowsOther(server, reach, LOCAL_NAME));
  const review = routeReview(server, reach, localName);
  return {
    reach,
    datacenters,
    mayLearn,
    isLocalNameTaken: () => localName.isTaken(),
    mayBeLinked: (datacenter) => mayExist(server, datacenter),
    recallHubs(hubOf) {
      formerHubOf = hubOf;
    },
    answers: [
      bind(reachList, (_, { neighbour }) => {
        // The members of a federation know of each other, also where they may not call each other.
        const members = membersOf(holder.state);
        const known =
          members.includes(neighbour ?? own) && !isTenant(neighbour ?? own) ? members : [];
        return listOthers(server, reach, datacenters()).filter(
          ({ datacenter }) => known.includes(datacenter) || mayLearn(neighbour, datacenter),
        );
      }),
    ],
    methods: [[REACH_METHOD, async ({ peer }, body) => reach.answer(peer, body)]],
    start() {
      reach.start();
      review.trigger();
    },
    stop() {
      review.stop();
      reach.stop();
    },
  };
}

/** All other datacenters, reached or not, beginning with those in `known`. */
function listOthers(
  server: ServerParts,
  reach: AgentReach,
  known: readonly string[],
): readonly ReachedDatacenter[] {
  const { context, holder } = server;
  const routes = new Map(reach.routes.map((best) => [best.datacenter, best]));
  return [...new Set([...known, ...storedDatacenters(holder.state), ...missingInWan(server)])]
    .filter((datacenter) => datacenter !== context.config.datacenter)
    .map((datacenter) => {
      const best = routes.get(datacenter);
      const failures = reach.failuresOf(datacenter);
      const route = best?.path ?? [];
      const silenceMs = reach.silenceMsOf(route[0] ?? datacenter);
      const reached = { datacenter, route, rttMs: best?.costMs ?? 0, silenceMs, failures };
      return isTenantIn(holder.state, datacenter) ? { ...reached, isTenant: true } : reached;
    });
}

/** The members of the federation and the peers of areas, whether or not they have ever answered. */
function storedDatacenters(state: State): readonly string[] {
  const areas = readValues(state, areaTable, ignoredWatches).value;
  return [...membersOf(state), ...areas.map(({ peerDatacenter }) => peerDatacenter)].sort();
}

/** The datacenters of the servers that the WAN pool has not found again since the start. */
function missingInWan({ wan }: Pick<ServerParts, 'wan'>): readonly string[] {
  return (wan?.missingNames?.() ?? []).map((name) => name.slice(name.lastIndexOf('.') + 1));
}

/**
 * After a restart the router knows only the datacenters that answer. The state and the configuration
 * name more, and a server that has found no other datacenter in its WAN pool cannot rule out any.
 */
function mayExist(
  server: Pick<ServerParts, 'context' | 'router' | 'holder' | 'wan'>,
  datacenter: string,
): boolean {
  if (isIsolated(server.holder.state)) return false;
  if (isNamed(server, datacenter) || missingInWan(server).includes(datacenter)) return true;
  const { config } = server.context;
  const joinsWan = config.retryJoinWan.length + config.startJoinWan.length > 0;
  return joinsWan && !server.router.datacenters().some(({ areaId }) => areaId === WAN_AREA_ID);
}

function isNamed(
  { context, holder }: Pick<ServerParts, 'context' | 'holder'>,
  datacenter: string,
): boolean {
  return (
    datacenter === context.config.primaryDatacenter ||
    areaWith(holder.state, datacenter) !== undefined ||
    membersOf(holder.state).includes(datacenter)
  );
}

/** Whether the state, the configuration, a pool or a hub tells of another datacenter of this name. */
function knowsOther(server: ServerParts, reach: AgentReach, name: string): boolean {
  const { config } = server.context;
  if (name === config.datacenter) return false;
  return (
    isNamed(server, name) ||
    linkedDatacenters(config).includes(name) ||
    server.router.datacenters().some(({ datacenter }) => datacenter === name) ||
    reach.pathsTo(name).length > 0
  );
}

/**
 * Updates the metrics and conditions of links and the memory of the name `local` whenever a route
 * changes. Also runs periodically, because adding or removing a broken link changes no route.
 */
function routeReview(
  { context, router, holder, connections, listener }: ServerParts,
  reach: AgentReach,
  localName: LocalNameMemory,
): Repeater {
  const { clock, rng, config, logger, metrics, conditions } = context;
  const gauge = new HopsGauge(metrics);
  const counters = [connections, listener].map((source) => new LinkBytes(metrics, source));
  const repeater = createRepeater({
    intervalMs: REVIEW_INTERVAL_MS,
    clock,
    rng,
    async task() {
      // Add the peers of areas: after a restart, the router knows only datacenters that answer.
      const areas = readValues(holder.state, areaTable, ignoredWatches).value;
      const names = [...router.datacentersByDistance(), ...areas.map((one) => one.peerDatacenter)];
      const linked = [...new Set(names)].filter((name) => name !== config.datacenter);
      gauge.update(linked, reach.routes, clock.nowMs());
      for (const counter of counters) counter.update(linked);
      const leftOut = reach.leftOut();
      const evidence = `no room for ${leftOut.length}: ${leftOut.join(', ')}`;
      conditions.replace('routes-left-out', leftOut.length === 0 ? [] : [{ evidence }]);
      await localName.update();
    },
    onError: (error) => logger.warn('the known datacenters are not recorded', { error }),
  });
  reach.onChanged(() => repeater.trigger());
  return repeater;
}
