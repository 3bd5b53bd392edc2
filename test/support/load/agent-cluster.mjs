import { setTimeout as sleep } from 'node:timers/promises';
import { AgentProcess } from '../processes/agent-process.mjs';
import { requestJson } from './http-connection.mjs';
import { useOf } from './machine.mjs';
import { nodeCommand } from './paths.mjs';

const HOST = '127.0.0.1';
const START_TIMEOUT_MS = 60_000;
const POLL_INTERVAL_MS = 100;
const PORTS_PER_AGENT = 10;
const HTTPS_PORT_OFFSET = 5;

/** The command that starts our own agent, without arguments. `withProfiles` needs `isProfiled`. */
export function ownAgentCommand({ isProfiled = false } = {}) {
  const flags = isProfiled ? ['--import', new URL('profiler.mjs', import.meta.url).href] : [];
  return nodeCommand('../../../packages/agent/bin/konsul.cjs', import.meta.url, flags);
}

/**
 * A cluster of agents in one datacenter, on loopback. The agents are ours, or those of another
 * program that accepts Consul's flags and configuration files.
 */
export class AgentCluster {
  #basePort;
  #size;
  #clientCount;
  #settings;
  #token;
  #hasHttps;
  #agents;
  #lastFailure = '';

  /**
   * Agents are numbered: first the servers, then the client agents. `settings` are added to the
   * configuration file of each agent; they may be a function of the agent's number. Requests to
   * `http(number)` send `token`. With `hasHttps`, the settings must name a certificate.
   */
  constructor(options) {
    const { command, directory, basePort, size, clientCount = 0, settings = {} } = options;
    this.#token = options.token;
    this.#hasHttps = options.hasHttps ?? false;
    this.#clientCount = clientCount;
    this.#settings = settings;
    this.#basePort = basePort;
    this.#size = size;
    this.#agents = this.numbers.map(
      (number) =>
        new AgentProcess({
          name: `${number < size ? 'server' : 'client'}-${number}`,
          host: HOST,
          directory,
          config: this.#configuration(number),
          programLine: command.split(' '),
        }),
    );
  }

  get numbers() {
    return Array.from({ length: this.#size + this.#clientCount }, (_, number) => number);
  }

  http(number) {
    return { host: HOST, port: this.#ports(number).http, token: this.#token };
  }

  https(number) {
    return { host: HOST, port: this.#ports(number).https };
  }

  dns(number) {
    return { host: HOST, port: this.#ports(number).dns };
  }

  server(number) {
    return { host: HOST, port: this.#ports(number).server };
  }

  pid(number) {
    return this.#agents[number].pid;
  }

  /** Starts all agents. Resolves when they have a leader and accept writes. */
  async start() {
    for (const number of this.numbers) this.startAgent(number);
    await this.writable();
  }

  startAgent(number) {
    this.#agents[number].launch();
  }

  /** Kills one agent with SIGKILL, so that it cannot announce its leave. */
  async kill(number) {
    await this.#agents[number].stop('SIGKILL');
  }

  async stop() {
    await Promise.all(this.numbers.map((number) => this.kill(number)));
  }

  /** The number of the leader according to the agent `from`; undefined while there is none. */
  async leader(from) {
    try {
      const address = await requestJson(this.http(from), 'GET', '/v1/status/leader');
      const port = Number(address.split(':').pop());
      return this.numbers.find((number) => this.#ports(number).server === port);
    } catch {
      return undefined;
    }
  }

  /** Resolves when a write through every agent succeeds. */
  async writable() {
    const endAtMs = performance.now() + START_TIMEOUT_MS;
    for (const number of this.numbers) {
      while (!(await this.#takesWrite(number))) {
        if (performance.now() > endAtMs) throw new Error(await this.#why(number));
        await sleep(POLL_INTERVAL_MS);
      }
    }
  }

  /** CPU seconds of all agents so far, and their average resident memory. */
  use() {
    const uses = this.#agents.map(({ pid }) => useOf(pid));
    const sum = (pick) => uses.reduce((total, use) => total + pick(use), 0);
    return { cpuS: sum(({ cpuS }) => cpuS), rssMb: sum(({ rssMb }) => rssMb) / uses.length };
  }

  async #takesWrite(number) {
    try {
      return await requestJson(this.http(number), 'PUT', '/v1/kv/bench/ready', 'x');
    } catch (error) {
      this.#lastFailure = String(error);
      return false;
    }
  }

  async #why(number) {
    const log = await this.#agents[number].logTail();
    return `agent ${number} takes no writes: ${this.#lastFailure}; its last words: ${log}`;
  }

  #ports(number) {
    const first = this.#basePort + number * PORTS_PER_AGENT;
    return {
      http: first,
      https: this.#hasHttps ? first + HTTPS_PORT_OFFSET : -1,
      dns: first + 1,
      server: first + 2,
      serf_lan: first + 3,
      serf_wan: first + 4,
    };
  }

  #configuration(number) {
    const isServer = number < this.#size;
    return {
      datacenter: 'dc1',
      ...(isServer ? { server: true, bootstrap_expect: this.#size } : {}),
      log_level: 'ERROR',
      disable_update_check: true,
      retry_join: this.numbers.map((peer) => `${HOST}:${this.#ports(peer).serf_lan}`),
      performance: { raft_multiplier: 1 },
      limits: { http_max_conns_per_client: 2_000 },
      ports: { ...this.#ports(number), grpc: -1 },
      ...(typeof this.#settings === 'function' ? this.#settings(number) : this.#settings),
    };
  }
}

/** Starts a cluster, runs `use` with it, and kills its agents afterwards. */
export async function withCluster(options, use) {
  const cluster = new AgentCluster(options);
  try {
    await cluster.start();
    return await use(cluster);
  } finally {
    await cluster.stop();
  }
}
