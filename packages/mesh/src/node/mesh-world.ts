import { type AgentOptions, createAgentApi, type FollowWorld } from '@konsul/discovery/internal';
import type { Rng } from '@konsul/runtime/core';
import {
  type Clock,
  createSystemRng,
  hostOutputs,
  type Logger,
  type Metrics,
  silentMetrics,
  systemClock,
} from '@konsul/runtime/internal';

/**
 * The dependencies of this package's parts: the agent, a clock, randomness, a logger and metrics.
 */
export interface MeshWorld extends FollowWorld {
  readonly metrics: Metrics;
}

/** Options that every function of this package takes. */
export interface MeshOptions extends AgentOptions {
  readonly clock?: Clock;
  readonly rng?: Rng;
  readonly logger?: Logger;
  readonly metrics?: Metrics;
}

/** Fills in the defaults. */
export function meshWorld({
  clock = systemClock,
  rng = createSystemRng(),
  logger,
  metrics = silentMetrics,
  ...agent
}: MeshOptions = {}): MeshWorld {
  return {
    api: createAgentApi(agent),
    clock,
    rng,
    logger: hostOutputs({ logger }).logger,
    metrics,
  };
}
