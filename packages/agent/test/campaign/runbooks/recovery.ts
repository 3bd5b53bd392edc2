import type * as api from '@konsul/client/api';
import {
  type AgentPlace,
  type FederationOptions,
  planFederation,
} from '../../../src/testing/federation-options.js';
import type { SimulatedAgent, SimulatedFederation } from '../../../src/testing/index.js';
import { addAgent } from '../../../src/testing/simulated-agent.js';
import { loadSimulatedConfig } from '../../../src/testing/simulated-config.js';
import { BrokenPromise, StoryRun } from '../story-run.js';
import type { Disaster } from './disaster.js';
import type { Terminal } from './terminal.js';

export const PROMISES: Readonly<
  Record<'works' | 'isTrue' | 'staysDeleted' | 'keepsGlobal' | 'keepsLocal', string>
> = {
  works: 'each step of a runbook works at any pace',
  isTrue: 'after a reported success, all datacenters share one primary and its writes',
  staysDeleted: 'a deleted token stays deleted if a survivor had replicated that',
  keepsGlobal: 'a global key is kept if a survivor had replicated it',
  keepsLocal: 'the local data of a backup or a surviving server is kept',
};

const TOKEN_COUNT = 10;

interface RecoveryParts {
  readonly disaster: Disaster;
  readonly options: FederationOptions;
  readonly terminal: Terminal;
}

/** A federation during a disaster: its machines, its operator, and the data that must survive. */
export class Recovery extends StoryRun {
  readonly disaster: Disaster;
  readonly terminal: Terminal;
  readonly #options: FederationOptions;
  readonly #agents: SimulatedAgent[];
  /** Management tokens that the backup holds. */
  readonly #validTokens: api.AclToken[] = [];
  readonly #deletedTokens: api.AclToken[] = [];
  readonly #keys: string[] = [];
  #pauseCount = 0;
  #serial = 0;

  constructor(federation: SimulatedFederation, { disaster, options, terminal }: RecoveryParts) {
    super(federation);
    this.disaster = disaster;
    this.terminal = terminal;
    this.#options = options;
    this.#agents = [...federation.agents];
  }

  /** The running servers of all datacenters. */
  get servers(): readonly SimulatedAgent[] {
    return this.#agents.filter((one) => one.isServer && this.federation.world.isRunning(one.name));
  }

  serversOf(datacenter: string): readonly SimulatedAgent[] {
    return this.servers.filter((one) => one.datacenter === datacenter);
  }

  serverOf(datacenter: string): SimulatedAgent {
    const [server] = this.serversOf(datacenter);
    if (server === undefined) throw new Error(`no server of ${datacenter} runs`);
    return server;
  }

  /** Writes data, saves a backup, and makes changes that the backup lacks. */
  async prepare(): Promise<void> {
    const { datacenter } = this.disaster;
    const server = this.serverOf(datacenter);
    const must = (line: string, body?: unknown) =>
      this.until('a healthy federation works', () => this.ask(server, line, body));
    while (this.#validTokens.length < TOKEN_COUNT) {
      const created = await must('PUT acl/token', { Policies: [{ Name: 'global-management' }] });
      this.#validTokens.push(created.json());
    }
    await must('PUT kv/local');
    await this.expectRecovered();
    this.terminal.files[`${datacenter}.tgz`] = (await must('GET snapshot')).bytes;
    await this.until('a healthy federation works', () => this.changeGlobalData('dc2'));
  }

  /**
   * Writes a key and deletes a token. Each change must last if the datacenter then shows it.
   *
   * @returns whether it shows both.
   */
  async changeGlobalData(datacenter: string): Promise<boolean> {
    const server = this.serverOf(datacenter);
    const key = this.#newKey();
    if (!(await this.ask(server, `PUT kv/${key}`))) return false;
    if (!(await this.ask(server, `GET kv/${key}`))) return false;
    this.#keys.push(key);
    const token = this.#validTokens.pop();
    if (token === undefined) return false;
    await this.ask(server, `DELETE acl/token/${token.AccessorID}`);
    if ((await this.#statusWith(token, server)) !== 403) return false;
    this.#deletedTokens.push(token);
    this.count('tokens that must stay deleted');
    return true;
  }

  /** The time between two steps, in which the users of dc2 go on working. */
  async pause(): Promise<void> {
    const { pausesMs } = this.disaster;
    const pauseMs = pausesMs[this.#pauseCount % pausesMs.length] ?? 0;
    this.#pauseCount += 1;
    this.count(pauseMs > 300_000 ? 'pauses of over five minutes' : 'shorter pauses');
    await this.federation.sleep(pauseMs);
    // A write without a primary takes seconds to fail, which would leave no pause short.
    if (pauseMs > 10_000) await this.changeGlobalData('dc2');
  }

  /** Pauses, and runs a command that must succeed at its first attempt. */
  async step(datacenter: string, line: string): Promise<void> {
    await this.pause();
    const { code, output } = await this.terminal.run(this.serverOf(datacenter), line);
    if (code !== 0) throw new BrokenPromise(PROMISES.works, output);
  }

  /** Cuts the power of servers, and returns them. */
  stop(servers: readonly SimulatedAgent[]): readonly SimulatedAgent[] {
    for (const { name } of servers) this.federation.world.crash(name);
    return servers;
  }

  /** @returns a function that heals the cut. */
  cutOff(datacenter: string): () => void {
    const { world, datacenters, namesIn } = this.federation;
    const others = datacenters.filter((other) => other !== datacenter);
    return world.partition([namesIn(datacenter), namesIn(...others)]);
  }

  /** Starts an empty server for each lost one, with the old configuration and `hcl`. */
  async replace(
    lost: readonly SimulatedAgent[],
    { hcl = '', datacenter = this.disaster.datacenter }: { hcl?: string; datacenter?: string } = {},
  ): Promise<void> {
    const { world, sleep } = this.federation;
    const { keepsAddresses, keepsNodeNames } = this.disaster;
    const addressOf = ({ address }: AgentPlace): string =>
      keepsAddresses ? address : address.replace('.0.', '.2.');
    const peers = [...this.serversOf(datacenter).map((one) => one.address), ...lost.map(addressOf)];
    const caller = this.terminal.machine;
    for (const old of lost) {
      const name = `${old.name.replace(old.datacenter, datacenter)}-new`;
      const place = { name, datacenter, isServer: true, address: addressOf(old) };
      const own = `node_name = "${keepsNodeNames ? old.name : name}"
        retry_join = ${JSON.stringify(peers)}
        ${this.#options.config?.(place)}
        ${hcl}`;
      const plan = planFederation({ ...this.#options, config: () => own });
      const config = await caller.offload(() => loadSimulatedConfig(plan, place));
      if (keepsAddresses) world.move(old.name);
      const time = { sleep, expectRun: () => undefined };
      this.#agents.push(addAgent({ world, time, plan, caller }, place, config));
      const far = this.servers
        .filter((one) => one.datacenter !== datacenter)
        .map((one) => one.name);
      world.degrade({ latency: plan.latency }, { from: [name], to: far });
      world.degrade({ latency: plan.latency }, { from: far, to: [name] });
    }
  }

  /** Compares a reported success with the truth. Only the spread of new writes may take time. */
  async expectRecovered(): Promise<void> {
    const datacenters = [...new Set(this.servers.map((one) => one.datacenter))];
    const servers = datacenters.map((datacenter) => this.serverOf(datacenter));
    await Promise.all(servers.map((server) => this.#expectGlobalData(server)));
    for (const writer of servers) {
      const key = this.#newKey();
      const { status, text } = await writer.request('PUT', `/v1/kv/${key}`);
      if (status !== 200)
        throw new BrokenPromise(PROMISES.isTrue, `a write at ${writer.name} fails: ${text}`);
      for (const reader of this.servers)
        await this.until(PROMISES.isTrue, () => this.ask(reader, `GET kv/${key}?stale`));
      this.#keys.push(key);
    }
  }

  async expectLocalData(datacenter: string): Promise<void> {
    await this.until(PROMISES.keepsLocal, () =>
      this.ask(this.serverOf('dc2'), `GET kv/local?dc=${datacenter}`),
    );
  }

  async #expectGlobalData(server: SimulatedAgent): Promise<void> {
    for (const token of this.#deletedTokens) {
      const status = await this.#statusWith(token, server);
      if (status !== 403)
        throw new BrokenPromise(PROMISES.staysDeleted, `${server.name} answers with ${status}`);
    }
    const held = (await this.ask(server, 'GET kv/global/?keys'))?.json<string[]>() ?? [];
    const missing = this.#keys.filter((key) => !held.includes(key));
    if (missing.length > 0)
      throw new BrokenPromise(PROMISES.keepsGlobal, `${server.name} lacks ${missing}`);
  }

  async #statusWith({ SecretID: token }: api.AclToken, server: SimulatedAgent): Promise<number> {
    return (await server.request('GET', '/v1/acl/token/self', { token })).status;
  }

  #newKey(): string {
    this.#serial += 1;
    return `global/key-${this.#serial}`;
  }
}
