import type { SimulatedHost } from '@konsul/simulation';
import type { Agent } from '../../src/agent/agent-options.js';
import { startAgent } from '../../src/agent/start-agent.js';
import type { AgentHost } from '../../src/host.js';
import { createAgentLogger } from '../../src/telemetry/agent-logger.js';
import { planFederation } from '../../src/testing/federation-options.js';
import { callHttp } from '../../src/testing/http-caller.js';
import type { SimulatedAgent, SimulatedFederation } from '../../src/testing/index.js';
import { loadSimulatedConfig } from '../../src/testing/simulated-config.js';

/** A further machine in dc1. The world knows it by its address. */
export class AddedMachine {
  readonly address: string;
  log = '';
  agent: Agent | undefined;
  /** Replaces parts of the simulated machine from the next start on. */
  parts: () => AgentHost = () => ({});
  #host: SimulatedHost | undefined;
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
        this.#host = host;
        const logger = createAgentLogger({
          clock: host.clock,
          level: 'info',
          isJson: false,
          write,
        });
        this.agent = await startAgent(this.#config ?? config, {
          logger,
          host: { ...host, ...this.parts() },
        });
      },
      { address },
    );
  }

  /** Calls the agent's HTTP API from its own machine. */
  readonly request: SimulatedAgent['request'] = (method, path, options = {}) => {
    if (this.#host === undefined) return Promise.reject(new Error('the machine has not started'));
    const to = { host: this.address, port: 8500 };
    const token = options.token ?? this.#federation.token;
    return callHttp(this.#host, { to, method, path }, { ...options, token });
  };

  kill(): void {
    this.#federation.world.crash(this.address, { type: 'process' });
  }
}
