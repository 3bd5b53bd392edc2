import type { FederationRouter } from '@konsul/federation-router';
import { type Endpoint, formatEndpoint, parseEndpoint } from '@konsul/runtime/internal';
import { distanceSeconds, type Serf, type SerfMember } from '@konsul/serf/internal';
import type { AgentContext } from '../../../../cluster/agent-context.js';
import { findingPool } from '../../../../cluster/finding-pool.js';
import {
  joinCodes,
  joinReason,
  missingAreaHint,
  withGatewayHint,
  withPortHint,
} from '../../../../cluster/gossip/join-reason.js';
import { buildOf, decodeServerTags } from '../../../../cluster/gossip/member-tags.js';
import { routeThrough } from '../../../../cluster/gossip/pools.js';
import { allDone } from '../../../../cluster/promises.js';
import { createRepeater, type Repeater } from '../../../../cluster/repeater.js';
import { RequestError } from '../../../../request/request-error.js';
import { conditionOf } from '../../../../telemetry/conditions.js';
import type { AreaJoinResult, AreaMember } from '../messages.js';
import type { Area } from '../table.js';
import { createAreaJoins, joinOtherSide } from './area-joins.js';
import { type AreaMemory, rememberedAddresses } from './area-memory.js';
import { planAreas } from './area-rule.js';
import { Arrivals } from './arrivals.js';
import type { FirstJoins } from './first-joins.js';

/** How often the running pools are compared with the areas in the state, even if no watch fires. */
const RECONCILE_INTERVAL_MS = 30_000;
/** How often each area is checked for missing members. After a failure the next try comes much sooner. */
const RETRY_JOIN_INTERVAL_MS = 30_000;
/** The most addresses in one join request: all of them are dialled at the same time. */
const JOIN_ADDRESS_COUNT_MAX = 256;
/**
 * How long a request waits for the gossip pool of an existing area to start. A previous pool of
 * that area must finish leaving first.
 */
const START_WAIT_MS = 15_000;
/** How long a request waits for an area that is not in the state: this server may be behind the leader. */
const LAG_WAIT_MS = 1_000;

interface RunningPool {
  readonly area: Area;
  /** Whether the router calls the pool's servers with TLS. */
  readonly calls: { useTls: boolean };
  readonly pool: Serf;
  readonly detach: () => void;
  readonly joins: Repeater;
  /**
   * Stops the join attempts, and stops recording the peer datacenter's addresses. Called before
   * this server leaves the pool. The peer datacenter responds by leaving too, and recording that
   * would erase its stored addresses.
   */
  readonly settle: () => void;
  readonly closePaths: () => void;
}

export interface AreaPoolsOptions {
  readonly context: AgentContext;
  readonly router: FederationRouter;
  /** Makes the gossip pool of an area. `AreaPools` starts it. */
  readonly createPool: (area: Area) => Serf;
  /** The areas in the state. */
  readonly wantedAreas: () => readonly Area[];
  readonly lanServers: () => readonly SerfMember[];
  readonly memory: AreaMemory;
  readonly firstJoins: Pick<FirstJoins, 'begin' | 'fail' | 'forget'>;
  /**
   * Sets up gateways and reverse connections, so that both datacenters reach each other even if
   * servers cannot be dialled. Called once the pool runs.
   *
   * @returns a function that closes them; it is called when the pool has stopped.
   */
  readonly openPaths: (area: Area, pool: Serf) => () => void;
  /** Ends the connections without TLS that would now be refused. Called whenever the areas are compared. */
  readonly endPlainCalls?: () => void;
}

/**
 * Runs one gossip pool for each network area in the state. Each pool holds the servers of this
 * datacenter, is joined to the other datacenter, and is known to the router under the area's id.
 */
export class AreaPools {
  readonly #options: AreaPoolsOptions;
  readonly #running = new Map<string, RunningPool>();
  readonly #reconciler: Repeater;
  readonly #starts: Arrivals;
  readonly #searches = new AbortController();
  #isStopped = false;

  constructor(options: AreaPoolsOptions) {
    this.#options = options;
    this.#starts = new Arrivals(options.context.clock);
    const { clock, rng, logger } = options.context;
    this.#reconciler = createRepeater({
      intervalMs: RECONCILE_INTERVAL_MS,
      condition: conditionOf(options.context.conditions, 'task-failing', 'starting network areas'),
      clock,
      rng,
      task: () => this.#reconcile(),
      onError: (error) => logger.warn('failed to reconcile network areas', { error }),
    });
  }

  /** Call when the areas in the state or the servers of this datacenter have changed. */
  changed(): void {
    this.#reconciler.trigger();
    for (const { joins } of this.#running.values()) joins.trigger();
  }

  /**
   * Joins the servers at these addresses into an area, and returns the result for each; an
   * unreachable address is a result, not an error. If the area was just created, waits for its pool
   * to start. Rejects with `NOT_FOUND` if no pool runs after that wait.
   */
  async join(areaId: string, addresses: readonly string[]): Promise<readonly AreaJoinResult[]> {
    if (addresses.length > JOIN_ADDRESS_COUNT_MAX) {
      const text = `${addresses.length} addresses to join are above ${JOIN_ADDRESS_COUNT_MAX}`;
      throw new RequestError('INVALID', text);
    }
    const { area, pool } = await this.#find(areaId);
    return await Promise.all(addresses.map((address) => this.#joinOne({ area, pool }, address)));
  }

  /** Lists the members of an area. Waits for a new area, as {@link join} does. */
  async members(areaId: string): Promise<readonly AreaMember[]> {
    const { pool } = await this.#find(areaId);
    return pool
      .members()
      .map((member) => areaMemberOf(member, pool))
      .sort((a, b) => (a.name < b.name ? -1 : 1));
  }

  /** All running pools, by the ids of their areas. */
  get byId(): ReadonlyMap<string, Serf> {
    return new Map([...this.#running].map(([id, { pool }]) => [id, pool]));
  }

  /** The running pools of tenants, or those of the other areas. */
  where({ isTenant }: { readonly isTenant: boolean }): readonly Serf[] {
    const running = [...this.#running.values()];
    return running
      .filter(({ area }) => (area.isTenant === true) === isTenant)
      .map(({ pool }) => pool);
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    this.#searches.abort();
    this.#reconciler.stop();
    this.#starts.end();
    await allDone([...this.#running.keys()].map((id) => this.#stopPool(id)));
  }

  /** Leaves every area. */
  async leave(): Promise<void> {
    const running = [...this.#running.values()];
    for (const { settle } of running) settle();
    await allDone(running.map(({ pool }) => pool.leave()));
  }

  async #find(areaId: string): Promise<RunningPool> {
    const id = areaId.toLowerCase();
    const isHere = (): boolean => this.#running.has(id) || this.#isStopped;
    const isWanted = (): boolean => this.#options.wantedAreas().some((area) => area.id === id);
    if (!isHere() && !isWanted()) await this.#starts.wait(id, LAG_WAIT_MS);
    if (!isHere() && isWanted()) await this.#starts.wait(id, START_WAIT_MS);
    const running = this.#running.get(id);
    if (running !== undefined) return running;
    throw new RequestError('NOT_FOUND', `no network area "${areaId}" runs on this server`);
  }

  async #reconcile(): Promise<void> {
    const running = [...this.#running.values()].map(({ area }) => area);
    const wanted = this.#options.wantedAreas();
    for (const area of wanted) this.#followTls(area);
    this.#options.endPlainCalls?.();
    const plan = planAreas(wanted, running);
    await allDone(plan.stop.map((id) => this.#leavePool(id)));
    for (const id of plan.stop) this.#options.firstJoins.forget(id);
    const ids = new Set(wanted.map(({ id }) => id));
    for (const id of plan.stop) if (!ids.has(id)) this.#options.memory.forget(id);
    await allDone(plan.start.map((area) => this.#startPool(area)));
  }

  /** Changes how a running area's servers are called. Its pool keeps running, so no call loses its route. */
  #followTls(area: Area): void {
    const { router, context } = this.#options;
    const { id, peerDatacenter, useTls } = area;
    const running = this.#running.get(id);
    if (running === undefined || running.calls.useTls === useTls) return;
    running.calls.useTls = useTls;
    for (const { useTls: _, ...known } of router.servers(id, peerDatacenter)) {
      const server = useTls ? { ...known, useTls } : known;
      router.serverJoined(id, server);
      if (running.pool.member(server.name)?.status === 'failed') router.serverFailed(id, server);
    }
    context.logger.info('network area changed', { area: id, useTls });
  }

  async #startPool(area: Area): Promise<void> {
    const { context, router, createPool, openPaths, lanServers, memory, firstJoins, wantedAreas } =
      this.#options;
    const { config, clock, rng, logger } = context;
    const { id, peerDatacenter } = area;
    firstJoins.begin(id);
    const pool = createPool(area);
    try {
      await pool.start();
    } catch (error) {
      await pool.stop();
      throw error;
    }
    if (this.#isStopped) {
      await pool.stop();
      return;
    }
    const closePaths = openPaths(area, pool);
    const joins = createRepeater({
      intervalMs: RETRY_JOIN_INTERVAL_MS,
      condition: conditionOf(
        context.conditions,
        'join-failing',
        `the area with ${area.peerDatacenter}`,
      ),
      clock,
      rng,
      task: createAreaJoins({
        area,
        configuredAddresses: () =>
          (wantedAreas().find((wanted) => wanted.id === id) ?? area).retryJoin,
        rememberedAddresses: () => this.#rememberedAddresses(id, pool),
        wasJoined: () => this.#wasJoined(area, pool),
        pool: {
          ...findingPool(pool, context, this.#searches.signal),
          members: () => pool.members(),
        },
        lanServers,
        datacenter: config.datacenter,
        logger,
      }),
      onError: (error) => {
        firstJoins.fail(id);
        logger.debug('network area is not complete yet', { area: id, error });
      },
    });
    const calls = { useTls: area.useTls };
    const detach = routeThrough(router, id, pool, {
      except: config.datacenter,
      clock,
      requiresTls: () => calls.useTls,
    });
    const remember = (): void => {
      const isOther = ({ tags }: SerfMember): boolean => tags['dc'] === peerDatacenter;
      memory.observe(id, pool.members().filter(isOther));
    };
    pool.on('members-changed', remember);
    const settle = (): void => {
      pool.off('members-changed', remember);
      joins.stop();
    };
    this.#running.set(id, { area, calls, pool, detach, joins, settle, closePaths });
    this.#starts.announce(id);
    pool.on('fault', (error) => this.#onFault(id, error));
    logger.info('network area started', { area: id, peerDatacenter });
    joins.trigger();
  }

  /** The addresses in the state are left out while the pool lists their servers as left. */
  #rememberedAddresses(id: string, pool: Serf): readonly string[] {
    const { memory, wantedAreas } = this.#options;
    const { peerDatacenter, lastSeenAt = [] } = wantedAreas().find((area) => area.id === id) ?? {};
    const others = pool.members().filter(({ tags }) => tags['dc'] === peerDatacenter);
    return [...new Set([...memory.recall(id), ...rememberedAddresses(lastSeenAt, others)])];
  }

  /** The failed pool has stopped for good. Remove it; the reconciler then starts a new one. */
  #onFault(id: string, error: unknown): void {
    const { logger } = this.#options.context;
    logger.error('a network area failed and is started anew', { area: id, error });
    this.#stopPool(id)
      .then(() => this.#reconciler.trigger())
      .catch((reason: unknown) => logger.error('failed to stop a network area', { reason }));
  }

  async #leavePool(id: string): Promise<void> {
    const running = this.#running.get(id);
    if (running === undefined) return;
    running.settle();
    // Leaving takes seconds, and without its area a former tenant would count as an ordinary peer.
    running.detach();
    try {
      await running.pool.leave();
    } catch (error) {
      this.#options.context.logger.debug('failed to announce leaving a network area', {
        area: id,
        error,
      });
    }
    await this.#stopPool(id);
  }

  async #stopPool(id: string): Promise<void> {
    const running = this.#running.get(id);
    if (running === undefined) return;
    this.#running.delete(id);
    running.settle();
    running.detach();
    try {
      await running.pool.stop();
    } finally {
      running.closePaths();
    }
    this.#options.context.logger.info('network area stopped', { area: id });
  }

  async #joinOne(
    { area, pool }: Pick<RunningPool, 'area' | 'pool'>,
    address: string,
  ): Promise<AreaJoinResult> {
    const endpoint = parseEndpoint(address, this.#options.context.config.ports.server);
    if (endpoint === undefined)
      return { address, isJoined: false, error: `"${address}" is not an address` };
    const own = this.#ownServerAt(endpoint);
    if (own !== undefined) {
      const { datacenter } = this.#options.context.config;
      const error = `"${own}" is a server of this datacenter (${datacenter}), not of ${area.peerDatacenter}`;
      return { address, isJoined: false, error };
    }
    try {
      await joinOtherSide(pool, formatEndpoint(endpoint), this.#options.context.clock);
      return { address, isJoined: true, error: '' };
    } catch (error) {
      const reason = joinReason(error);
      const { datacenter, wanGateways } = this.#options.context.config;
      const wasJoined = this.#wasJoined(area, pool);
      const hint = missingAreaHint(joinCodes(error), { ...area, datacenter, wasJoined });
      const text = wanGateways.length > 0 ? withGatewayHint(reason, address) : reason;
      return { address, isJoined: false, error: hint ?? withPortHint(text, endpoint) };
    }
  }

  /**
   * Whether a server of the peer datacenter has ever been in the area. Checks the stored addresses,
   * which survive a restart, and the pool, which still lists members that have left.
   */
  #wasJoined({ id, peerDatacenter }: Area, pool: Serf): boolean {
    const isListed = pool.members().some(({ tags }) => tags['dc'] === peerDatacenter);
    return isListed || this.#options.memory.recall(id).length > 0;
  }

  /**
   * Returns the name of this datacenter's server at an address, or undefined if there is none.
   * Joining that server would succeed without adding any member of the other datacenter, so callers
   * refuse such an address.
   */
  #ownServerAt({ host, port }: Endpoint): string | undefined {
    const isThere = ({ endpoint, tags }: SerfMember): boolean =>
      endpoint.host === host && decodeServerTags(tags)?.rpcPort === port;
    return this.#options.lanServers().find(isThere)?.name;
  }
}

function areaMemberOf(member: SerfMember, pool: Serf): AreaMember {
  const tags = decodeServerTags(member.tags);
  return {
    id: member.tags['id'] ?? '',
    name: member.name,
    address: member.endpoint.host,
    port: member.endpoint.port,
    datacenter: tags?.datacenter ?? '',
    build: buildOf(member.tags),
    protocol: Number(member.tags['vsn'] ?? 0),
    status: member.status,
    rttSeconds: roundTripSeconds(member, pool),
  };
}

function roundTripSeconds(member: SerfMember, pool: Serf): number | undefined {
  if (member.name === pool.localMember().name) return 0;
  const own = pool.coordinate();
  const other = pool.coordinateOf(member.name);
  return own === undefined || other === undefined ? undefined : distanceSeconds(own, other);
}
