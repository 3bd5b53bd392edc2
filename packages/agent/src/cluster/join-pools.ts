import type { Cancel } from '@konsul/runtime';
import type { Serf } from '@konsul/serf';
import type { AgentContext } from './agent-context.js';
import { findingPool } from './finding-pool.js';
import { decodeServerTags } from './gossip/member-tags.js';
import { keepServers } from './keep-servers.js';
import { retryJoin } from './retry-join.js';

export interface PoolJoins {
  readonly lan: Serf;
  /** The WAN pool; undefined on a client, and if the pool is switched off. */
  readonly wan: Serf | undefined;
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
  { config, clock, rng, logger }: AgentContext,
  { lan, wan, onReady, onExhausted }: PoolJoins,
): readonly Cancel[] {
  const shared = { clock, rng, logger, onExhausted };
  const searches = new AbortController();
  const finding = (pool: Serf) => findingPool(pool, shared, searches.signal);
  const stopSearches = (): void => searches.abort();
  const lanPool = finding(lan);
  const addresses = [...config.startJoin, ...config.retryJoin];
  if (addresses.length === 0) onReady();
  const ofLan = retryJoin({
    ...shared,
    pool: lanPool,
    poolName: 'LAN',
    addresses,
    intervalMs: config.retryIntervalMs,
    attemptCountMax: config.retryMax,
    onJoined: onReady,
  });
  const again = keepServers({
    pool: { ...lanPool, members: () => lan.members() },
    setting: 'retry_join',
    addresses: () => config.retryJoin,
    isOther: ({ name }) => name !== config.nodeName,
    intervalMs: config.retryIntervalMs,
    clock,
    rng,
    logger,
  });
  if (wan === undefined) return [ofLan, again, stopSearches];
  const wanPool = finding(wan);
  const ofWan = retryJoin({
    ...shared,
    pool: wanPool,
    poolName: 'WAN',
    addresses: [...config.startJoinWan, ...config.retryJoinWan],
    intervalMs: config.retryIntervalWanMs,
    attemptCountMax: config.retryMaxWan,
  });
  const wanAgain = keepServers({
    pool: { ...wanPool, members: () => wan.members() },
    setting: 'retry_join_wan',
    addresses: () => config.retryJoinWan,
    isOther: ({ tags }) => decodeServerTags(tags)?.datacenter !== config.datacenter,
    intervalMs: config.retryIntervalWanMs,
    clock,
    rng,
    logger,
  });
  return [ofLan, again, ofWan, wanAgain, stopSearches];
}
