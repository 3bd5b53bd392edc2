import { type AgentOptions, createAgentApi, type FollowWorld } from '@konsul/discovery/internal';
import {
  type Clock,
  createSystemRng,
  type Logger,
  type Metrics,
  silentLogger,
  silentMetrics,
  systemClock,
} from '@konsul/runtime';
import type { Rng } from '@konsul/runtime/core';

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
  logger = silentLogger,
  metrics = silentMetrics,
  ...agent
}: MeshOptions = {}): MeshWorld {
  return { api: createAgentApi(agent), clock, rng, logger, metrics };
}
