import { option, unknownOption, withoutUndefined } from '@konsul/runtime/internal';
import { refuseOption } from './errors.js';

/** Settings for checking and ordering the lists of servers. */
export interface RouterConfig {
  /**
   * Time before the first check of a server list, and the least time between two checks.
   * 1 s to 1 h, default 120 s.
   */
  readonly rebalanceIntervalMs: number;
  /**
   * Largest random time added to each interval, so that nodes do not rebalance at the same moment.
   * Default 60 s. At most 1 h.
   */
  readonly rebalanceJitterMs: number;
  /**
   * The maximum rate of new connections per second that rebalancing should cause at one server. The
   * interval grows with the number of members in the pool to stay within this rate. 1 to 10,000,
   * default 64.
   */
  readonly rebalanceConnectionsPerSecond: number;
  /**
   * Largest random share that is added to an interval which has grown with the pool. Without it,
   * members that started together keep moving together. 0 to 1, default 0.
   */
  readonly rebalanceLoadJitterRatio?: number;
  /**
   * Longest time between two pings to a server that does not answer. Default 10 s. Consul has no
   * such setting. It may be 1 s to 1 h.
   */
  readonly offlineCheckIntervalMs: number;
}

export const defaultRouterConfig: RouterConfig = {
  rebalanceIntervalMs: 120_000,
  rebalanceJitterMs: 60_000,
  rebalanceConnectionsPerSecond: 64,
  offlineCheckIntervalMs: 10_000,
};

const bounds: Readonly<Record<keyof RouterConfig, readonly [min: number, max: number]>> = {
  rebalanceIntervalMs: [1000, 3_600_000],
  rebalanceJitterMs: [0, 3_600_000],
  rebalanceConnectionsPerSecond: [1, 10_000],
  rebalanceLoadJitterRatio: [0, 1],
  offlineCheckIntervalMs: [1000, 3_600_000],
};

/**
 * Fills in defaults and checks every value.
 *
 * @throws RouterError INVALID_CONFIG naming the field, the value and its bounds.
 */
export function resolveRouterConfig(partial: Partial<RouterConfig> = {}): RouterConfig {
  const config: RouterConfig = { ...defaultRouterConfig, ...withoutUndefined(partial) };
  for (const key of Object.keys(config)) {
    if (!Object.hasOwn(bounds, key))
      refuseOption(unknownOption(`config.${key}`, Object.keys(bounds)));
  }
  for (const key of Object.keys(config) as (keyof RouterConfig)[]) {
    const problem = option.number(...bounds[key])(config[key], key);
    if (problem !== undefined) refuseOption(problem);
  }
  return config;
}
