import { LEAVES_UNMARKED } from '../../src/features/global/federation/server/mark-keeper.js';
import type { FederationOptions, SimulatedFederation } from '../../src/testing/index.js';
import { loadSimulatedConfig } from '../../src/testing/simulated-config.js';
import { startFederation } from '../../src/testing/simulated-federation.js';

/** The two ways of a global write: the primary executes it, or the caller's datacenter plans it. */
export type WritePath = 'executed' | 'fallback';

export interface PathOptions extends FederationOptions {
  /** Default `executed`. On the fallback path, no server sets the federation's mark. */
  readonly path?: WritePath | undefined;
}

/** Like `simulateFederation`, on either write path. */
export function simulateOnPath({ path, ...options }: PathOptions): Promise<SimulatedFederation> {
  return startFederation(
    options,
    () => undefined,
    async (plan, place) => {
      const config = await loadSimulatedConfig(plan, place);
      if (path !== 'fallback') return config;
      return { ...config, globalData: { ...config.globalData, [LEAVES_UNMARKED]: true } };
    },
  );
}
