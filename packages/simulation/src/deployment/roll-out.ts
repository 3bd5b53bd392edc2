import { checkOptions, type OptionRules, option } from '@konsul/runtime/internal';
import { refuseOption, SimulationError } from '../simulation-error.js';
import type { World } from '../world.js';

export interface RollOutOptions {
  /** The nodes to replace, in this order. */
  readonly nodes: readonly string[];
  /** The readiness probe of a node that has started. It is asked after every event. */
  readonly isReady: (node: string) => boolean;
  /** Stops the program of a node in good order. Default: the node loses power. */
  readonly stop?: (node: string) => Promise<unknown>;
  /** Whether each node starts with an empty disk. Default false. */
  readonly losesDisks?: boolean;
  /** The longest time for one node to stop, and again to become ready. Default a minute. */
  readonly withinMs?: number;
}

const DEFAULT_WITHIN_MS = 60_000;
const RULES: OptionRules<RollOutOptions> = {
  required: { nodes: option.texts, isReady: option.callback },
  optional: {
    stop: option.callback,
    losesDisks: option.flag,
    withinMs: option.number(0, Number.MAX_SAFE_INTEGER),
  },
};

/**
 * Runs the world through a rolling deployment: each node restarts at a new address, and the next
 * one follows when it is ready. The deployments of a plan have fixed times and wait for nobody.
 *
 * @throws SimulationError `PROMISE_STUCK` when a node does not stop or become ready in time;
 * `OPTION_INVALID`, `NODE_UNKNOWN`; the errors of `world.run`.
 */
export async function rollOut(world: World, options: RollOutOptions): Promise<void> {
  checkOptions(options, RULES, refuseOption);
  const { nodes, isReady, stop, losesDisks = false, withinMs = DEFAULT_WITHIN_MS } = options;
  for (const node of nodes) world.addressOf(node);
  for (const node of nodes) {
    if (stop !== undefined && world.isRunning(node)) await world.complete(stop(node), withinMs);
    world.move(node);
    if (losesDisks) world.loseDisk(node);
    world.restart(node);
    if (await world.runUntilAsync(() => isReady(node), withinMs)) continue;
    const problem = `${node} is not ready ${withinMs} ms after its start`;
    throw new SimulationError('PROMISE_STUCK', `seed ${world.seed}: ${problem}`);
  }
}
