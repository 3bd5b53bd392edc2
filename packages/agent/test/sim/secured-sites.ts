// Servers with the files of `secure init` on virtual time. The world intercepts Node, so they use real TLS.
import { mkdirSync, writeFileSync } from 'node:fs';
import { sleep } from '@konsul/runtime/internal';
import { type SimulatedHost, World } from '@konsul/simulation';
import { expect, onTestFinished } from 'vitest';
import { loadAgentConfig } from '../../src/agent/load-agent-config.js';
import { startAgent } from '../../src/agent/start-agent.js';
import { FakeHost } from '../../src/cli/testing/fake-host.js';
import { createAgentLogger } from '../../src/telemetry/agent-logger.js';
import { callHttp } from '../../src/testing/http-caller.js';
import type { SimulatedAgent } from '../../src/testing/index.js';
import { Terminal } from '../campaign/runbooks/terminal.js';

const SECURITY_FILE = '/konsul/security.json';
const HTTP_PORT = 8500;
const WAN_LATENCY = { type: 'uniform', minMs: 10, maxMs: 40 } as const;

export interface Site {
  readonly name: string;
  readonly addresses: readonly string[];
  /** The settings that its servers read at their next start or reload. */
  hcl: string;
  /** The content of the security file, which its servers read at their next start. */
  security: Record<string, unknown>;
}

export type Server = Pick<SimulatedAgent, 'name' | 'datacenter' | 'request'>;

/** Datacenters of one federation, and the machine of their operator. */
export class SecuredSites {
  readonly world: World;
  readonly terminal: Terminal;
  /** The token of the operator's requests. */
  token: string;
  readonly #sites: ReadonlyMap<string, Site>;
  #servers: Server[] = [];
  #startCount = 0;

  private constructor(terminal: Terminal, world: World, sites: readonly Site[]) {
    this.world = world;
    this.terminal = terminal;
    this.token = String(sites[0]?.security['management_token']);
    this.#sites = new Map(sites.map((site) => [site.name, site]));
  }

  /**
   * Runs `secure init`, and starts no server.
   *
   * @param serverCounts by datacenter. The first one is the primary.
   */
  static async create(
    seed: number,
    serverCounts: Readonly<Record<string, number>>,
  ): Promise<SecuredSites> {
    const names = Object.keys(serverCounts);
    const wallStartMs = Date.now();
    const laptop = Object.assign(new FakeHost(), { wallMs: () => wallStartMs });
    const made = await laptop.run('secure', 'init', `-datacenter=${names}`, `-primary=${names[0]}`);
    expect(made).toMatchObject({ code: 0, stderr: '' });
    const sites = Object.entries(serverCounts).map(([name, length], index) => ({
      name,
      addresses: Array.from({ length }, (_, at) => `10.${index + 1}.0.${at + 1}`),
      hcl: '',
      security: JSON.parse(String(laptop.files[`konsul-${name}-server.json`])),
    }));
    const world = new World({ seed, wallStartMs, interceptsNodeApis: true, tracesNetwork: false });
    onTestFinished(() => world.close());
    const machine = await new Promise<SimulatedHost>((resolve) => {
      world.addNode('operator', resolve, { address: '10.0.0.1' });
    });
    return new SecuredSites(new Terminal(machine, undefined), world, sites);
  }

  site(name: string): Site {
    return this.#sites.get(name) ?? expect.fail(`there is no datacenter ${name}`);
  }

  /** The running servers. */
  get servers(): readonly Server[] {
    return this.#servers.filter(({ name }) => this.world.isRunning(name));
  }

  /** The datacenters with a running server. */
  get running(): readonly string[] {
    return [...new Set(this.servers.map(({ datacenter }) => datacenter))];
  }

  serverOf(datacenter: string): Server {
    const server = this.servers.find((one) => one.datacenter === datacenter);
    return server ?? expect.fail(`no server of ${datacenter} runs`);
  }

  sleep(durationMs: number): Promise<void> {
    return sleep(this.world.clock, durationMs);
  }

  /** Starts the servers of a datacenter on empty disks. */
  start(datacenter: string): void {
    const site = this.site(datacenter);
    const far = this.#servers.map(({ name }) => name);
    this.#startCount += 1;
    const own = site.addresses.map((address, at) => {
      const nodeName = `${datacenter}-${at + 1}`;
      const name = `${nodeName}.${this.#startCount}`;
      this.world.addNode(name, (node) => boot(node, site, { nodeName, address }), { address });
      const request: Server['request'] = (method, path, options = {}) =>
        callHttp(
          this.terminal.machine,
          { to: { host: address, port: HTTP_PORT }, method, path },
          { ...options, token: options.token ?? this.token },
        );
      this.#servers.push({ name, datacenter, request });
      return name;
    });
    if (far.length === 0) return;
    this.world.degrade({ latency: WAN_LATENCY }, { from: own, to: far });
    this.world.degrade({ latency: WAN_LATENCY }, { from: far, to: own });
  }

  /** Cuts the power of a datacenter's servers. */
  stop(datacenter: string): void {
    for (const name of this.#machinesOf(datacenter)) this.world.crash(name);
  }

  restart(datacenter: string): void {
    for (const name of this.#machinesOf(datacenter)) this.world.restart(name);
  }

  /** Stops the servers of a datacenter for good, and frees their addresses. */
  destroy(datacenter: string): void {
    for (const name of this.#machinesOf(datacenter)) this.world.move(name);
    this.#servers = this.#servers.filter((one) => one.datacenter !== datacenter);
  }

  #machinesOf(datacenter: string): readonly string[] {
    return this.#servers.filter((one) => one.datacenter === datacenter).map(({ name }) => name);
  }
}

async function boot(
  { clock, rng, trace }: SimulatedHost,
  site: Site,
  { nodeName, address }: { readonly nodeName: string; readonly address: string },
): Promise<void> {
  mkdirSync('/konsul', { recursive: true });
  writeFileSync(SECURITY_FILE, JSON.stringify(site.security), { mode: 0o600 });
  const common = `
    server = true
    node_name = "${nodeName}"
    data_dir = "/konsul/data"
    security_file = "${SECURITY_FILE}"
    bind_addr = "${address}"
    client_addr = "${address}"
    bootstrap_expect = ${site.addresses.length}
    retry_join = ${JSON.stringify(site.addresses)}`;
  const loadConfig = () => loadAgentConfig({ hcl: [common, site.hcl] });
  const config = await loadConfig();
  const write = (line: string): void => trace(line.trimEnd());
  const logger = createAgentLogger({ clock, level: config.logLevel, isJson: false, write });
  await startAgent(config, { logger, loadConfig, host: { clock, rng } });
}
