import { type SimulatedHost, World } from '@konsul/simulation';
import { AgentError } from '../errors.js';
import { federate } from './federate.js';
import {
  type FederationOptions,
  type FederationPlan,
  MANAGEMENT_TOKEN,
  planFederation,
} from './federation-options.js';
import { addAgent, type SimulatedAgent } from './simulated-agent.js';
import { loadSimulatedConfig } from './simulated-config.js';
import { VirtualTime } from './virtual-time.js';

/** Datacenters of real agents in one process. They hold no port, file or timer, and need no stop. */
export interface SimulatedFederation {
  /** Crashes, pauses and cuts off agents by their names, and has the clock and the trace. */
  readonly world: World;
  /** The secret of a token that may do everything. */
  readonly token: string;
  readonly datacenters: readonly string[];
  readonly agents: readonly SimulatedAgent[];
  /**
   * An agent by its name. For the name of a datacenter: its first client agent, or its first server
   * if it has no clients.
   *
   * @throws AgentError `INVALID_CONFIG` with the known names.
   */
  agent(name: string): SimulatedAgent;
  /** The names of the agents of some datacenters, as `world.partition` and `world.block` take them. */
  namesIn(...datacenters: readonly string[]): string[];
  /**
   * Runs a function, and moves virtual time until it has ended. Outside of `run`, time stands still
   * and requests get no answer, which a warning of the process points out.
   *
   * @param withinMs - the virtual time after which it rejects with `PROMISE_STUCK`; 15 minutes by
   * default.
   */
  run<Value>(work: () => Promise<Value>, withinMs?: number): Promise<Value>;
  /** Resolves after some virtual time. */
  sleep(durationMs: number): Promise<void>;
}

/** The machine from which requests are sent. It is in no datacenter, so no partition cuts it off. */
const CALLER = { name: 'caller', address: '10.0.0.1' };
/** A sync takes time, so that a power failure can come between a write and its sync. */
const DISK = { syncLatency: { type: 'uniform', minMs: 0.5, maxMs: 3 } } as const;

/**
 * Starts a federation on virtual time. Resolves when all its datacenters hold the global data.
 *
 * @throws AgentError `INVALID_CONFIG` for a bad option or configuration, or `START_FAILED`.
 */
export function simulateFederation(options: FederationOptions): Promise<SimulatedFederation> {
  return startFederation(options, () => undefined);
}

/**
 * @param onWorld - gets the world before its first event.
 * @param configOf - makes the configuration of each agent.
 */
export async function startFederation(
  options: FederationOptions,
  onWorld: (world: World) => void,
  configOf: typeof loadSimulatedConfig = loadSimulatedConfig,
): Promise<SimulatedFederation> {
  const plan = planFederation(options);
  const federation = await startAgents(plan, onWorld, configOf);
  const { agents, sleep } = federation;
  await federation.run(() => federate({ plan, agents, sleep }));
  return federation;
}

/** Like {@link startFederation}, but no operator links the datacenters, and no time has passed. */
export async function startAgents(
  plan: FederationPlan,
  onWorld: (world: World) => void,
  configOf: typeof loadSimulatedConfig,
): Promise<SimulatedFederation> {
  const configured = await Promise.all(
    plan.places.map(async (place) => ({ place, config: await configOf(plan, place) })),
  );
  // Agents load libraries from real files, and their clients set real time limits as a last resort.
  const world = new World({ disk: DISK, warnsOfRealIo: false, ...plan.world, seed: plan.seed });
  onWorld(world);
  const time = new VirtualTime(world);
  const caller = await new Promise<SimulatedHost>((resolve) => {
    world.addNode(CALLER.name, resolve, { address: CALLER.address });
  });
  const agents = configured.map(({ place, config }) =>
    addAgent({ world, time, plan, caller }, place, config),
  );
  const agent = (name: string): SimulatedAgent => {
    const inside = agents.filter(({ datacenter }) => datacenter === name);
    const found =
      agents.find((one) => one.name === name) ??
      inside.find(({ isServer }) => !isServer) ??
      inside[0];
    if (found !== undefined) return found;
    const known = agents.map((one) => one.name).join(', ');
    throw new AgentError(
      'INVALID_CONFIG',
      `there is no agent or datacenter "${name}"; known: ${known}`,
    );
  };
  const federation: SimulatedFederation = {
    world,
    token: MANAGEMENT_TOKEN,
    datacenters: plan.datacenters,
    agents,
    agent,
    namesIn: (...datacenters) =>
      datacenters.flatMap((name) => {
        const { datacenter } = agent(name);
        return agents.filter((one) => one.datacenter === datacenter).map((one) => one.name);
      }),
    run: (work, withinMs) => time.run(work, withinMs),
    sleep: (durationMs) => time.sleep(durationMs),
  };
  for (const datacenter of plan.datacenters) {
    const to = federation.namesIn(...plan.datacenters.filter((other) => other !== datacenter));
    if (to.length > 0)
      world.degrade({ latency: plan.latency }, { from: federation.namesIn(datacenter), to });
  }
  return federation;
}
