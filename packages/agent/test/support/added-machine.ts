import type { Agent } from '../../src/agent/agent-options.js';
import { startAgent } from '../../src/agent/start-agent.js';
import { createAgentLogger } from '../../src/telemetry/agent-logger.js';
import { planFederation } from '../../src/testing/federation-options.js';
import type { SimulatedFederation } from '../../src/testing/index.js';
import { loadSimulatedConfig } from '../../src/testing/simulated-config.js';

/** A further machine in dc1. The world knows it by its address. */
export class AddedMachine {
  readonly address: string;
  log = '';
  agent: Agent | undefined;
  readonly #federation: SimulatedFederation;
  #config: Agent['config'] | undefined;

  constructor(federation: SimulatedFederation, address: string) {
    this.#federation = federation;
    this.address = address;
  }

  /** Starts a client agent, or kills the running one and starts it with these settings. */
  async start(name: string, hcl: string): Promise<void> {
    const { address } = this;
    const { world } = this.#federation;
    const isFirst = this.#config === undefined;
    const plan = planFederation({ seed: 1, datacenters: ['dc1'], config: () => hcl });
    const config = await loadSimulatedConfig(
      { ...plan, places: [] },
      { name, address, datacenter: 'dc1', isServer: false },
    );
    this.#config = config;
    if (!isFirst) {
      if (world.isRunning(address)) this.kill();
      world.restart(address);
      return;
    }
    const write = (line: string): void => {
      this.log += line;
    };
    world.addNode(
      address,
      async (host) => {
        const logger = createAgentLogger({
          clock: host.clock,
          level: 'info',
          isJson: false,
          write,
        });
        this.agent = await startAgent(this.#config ?? config, { logger, host });
      },
      { address },
    );
  }

  kill(): void {
    this.#federation.world.crash(this.address, { type: 'process' });
  }
}
