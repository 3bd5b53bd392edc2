import type { Cancel } from '@konsul/runtime';
import type { Serf, SerfMember } from '@konsul/serf';
import { conditionOf } from '../telemetry/conditions.js';
import type { AgentContext } from './agent-context.js';
import { findingPool } from './finding-pool.js';
import type { LanPool } from './gossip/known-servers.js';
import { keepServers, reportingJoins } from './keep-servers.js';
import { type RetryJoinOptions, retryJoin } from './retry-join.js';
import type { SilentAddresses } from './silent-addresses.js';

const POLL_MS = 50;

export interface PoolJoins {
  readonly lan: LanPool;
  /** The WAN pool; undefined on a client, and if the pool is switched off. */
  readonly wan: Serf | undefined;
  /** Goes on with the other addresses of the WAN pool, once one has answered. */
  readonly silentAddresses?: SilentAddresses | undefined;
  /** Ends the joins of the WAN pool for good. */
  readonly wanSignal?: AbortSignal | undefined;
  /** The joins of the WAN pool begin once this returns false. */
  readonly isWanHeld?: () => boolean;
  /** Called once, when the LAN pool is joined, or at once if no join is configured. */
  readonly onReady: () => void;
  /** Called if a pool could not be joined within the configured number of attempts. */
  readonly onExhausted: () => void;
}

/**
 * Joins the pools for which the configuration contains addresses.
 * @returns functions that stop the attempts.
 */
export function joinPools(
  context: AgentContext,
  { lan, wan, silentAddresses, wanSignal, isWanHeld, onReady, onExhausted }: PoolJoins,
): readonly Cancel[] {
  const { config, clock, rng, logger, conditions } = context;
  const shared = { clock, rng, logger, onExhausted };
  const searches = new AbortController();
  const joinsOf = (pool: Serf, subject: string, isOther: (server: SerfMember) => boolean) => {
    const failing = conditionOf(conditions, 'join-failing', subject);
    const raise: typeof failing.raise = (error) => {
      if (pool === lan || wanSignal?.aborted !== true) failing.raise(error);
    };
    const condition = { ...failing, raise };
    const finding = findingPool(pool, shared, searches.signal);
    const servers = (): readonly SerfMember[] => (pool === lan ? lan.servers() : pool.members());
    return { pool: reportingJoins(finding, { pool, servers, isOther, condition }), isOther };
  };
  const stopSearches = (): void => searches.abort();
  const lanJoins = joinsOf(lan, 'the LAN pool', ({ name }) => name !== config.nodeName);
  const addresses = [...config.startJoin, ...config.retryJoin];
  if (addresses.length === 0) onReady();
  const ofLan = retryJoin({
    ...shared,
    pool: lanJoins.pool,
    poolName: 'LAN',
    addresses,
    intervalMs: config.retryIntervalMs,
    attemptCountMax: config.retryMax,
    onJoined: onReady,
  });
  const again = keepServers({
    ...lanJoins,
    setting: 'retry_join',
    addresses: () => config.retryJoin,
    intervalMs: config.retryIntervalMs,
    clock,
    rng,
    logger,
  });
  if (wan === undefined || wanSignal?.aborted) return [ofLan, again, stopSearches];
  const isWanConfigured = config.startJoinWan.length + config.retryJoinWan.length > 0;
  const isDue = (): boolean => !isWanConfigured || isWanHeld?.() !== true;
  if (!isDue())
    logger.info('the WAN pool is joined once this server has caught up with its cluster');
  // These joins raise and clear no condition, since the pool works without their addresses.
  const onJoined = (): void =>
    silentAddresses?.tryFurther({
      ...shared,
      pool: wan,
      join: findingPool(wan, shared, searches.signal).join,
      addresses: [...config.startJoinWan, ...config.retryJoinWan],
      defaultPort: config.ports.serfWan,
      intervalMs: config.retryIntervalWanMs,
    });
  const ofWan = startWhen(clock, isDue, () =>
    joinWan(
      context,
      joinsOf(wan, 'the WAN pool', ({ tags }) => tags['dc'] !== config.datacenter),
      { onExhausted, onJoined },
    ),
  );
  wanSignal?.addEventListener('abort', () => {
    ofWan();
    silentAddresses?.stop();
    conditions.clear('join-failing', 'the WAN pool');
  });
  return [ofLan, again, ofWan, () => silentAddresses?.stop(), stopSearches];
}

function joinWan(
  { config, clock, rng, logger }: AgentContext,
  wanJoins: Pick<Parameters<typeof keepServers>[0], 'pool' | 'isOther'>,
  listeners: Pick<RetryJoinOptions, 'onExhausted' | 'onJoined'>,
): Cancel {
  const ofWan = retryJoin({
    clock,
    rng,
    logger,
    ...listeners,
    pool: wanJoins.pool,
    poolName: 'WAN',
    addresses: [...config.startJoinWan, ...config.retryJoinWan],
    intervalMs: config.retryIntervalWanMs,
    attemptCountMax: config.retryMaxWan,
  });
  const wanAgain = keepServers({
    ...wanJoins,
    setting: 'retry_join_wan',
    addresses: () => config.retryJoinWan,
    intervalMs: config.retryIntervalWanMs,
    clock,
    rng,
    logger,
  });
  return () => {
    ofWan();
    wanAgain();
  };
}

/** @returns a function that ends the wait, or stops what was started. */
function startWhen(
  clock: AgentContext['clock'],
  isDue: () => boolean,
  start: () => Cancel,
): Cancel {
  let cancel: Cancel | undefined;
  const check = (): void => {
    cancel = isDue() ? start() : clock.schedule(clock.nowMs() + POLL_MS, check);
  };
  check();
  return () => cancel?.();
}
