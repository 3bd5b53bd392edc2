// Faults of the server that the client agent calls.
import type { SimulatedAgent } from '../../../src/testing/index.js';
import { type SlowSyncs, slowSyncs } from '../../support/slow-syncs.js';
import type { Operator } from './operator.js';
import type { TokensRun } from './tokens-run.js';

export const SERVER_FAULTS = [
  'a server is added',
  'its server restarts',
  'the leader changes',
  'its follower lags',
  'all disks are slow',
] as const;

export type ServerFault = (typeof SERVER_FAULTS)[number];

/** Resolves when the fault is over. */
type End = () => Promise<unknown>;

const DATACENTER = 'dc1';
/** After a fault, a server may need this long to know its leader. */
const ELECTION_MS = 1300;

export class ServerFaults {
  readonly #run: TokensRun;
  readonly #operator: Operator;
  readonly #findServer: () => Promise<SimulatedAgent>;

  /** @param findServer - finds the server that the client agent calls. */
  constructor(run: TokensRun, operator: Operator, findServer: () => Promise<SimulatedAgent>) {
    this.#run = run;
    this.#operator = operator;
    this.#findServer = findServer;
  }

  /** Runs `work` during a fault. Resolves when both have ended, and all servers serve again. */
  async during(fault: ServerFault, work: () => Promise<void>): Promise<void> {
    const run = this.#run;
    const end = await {
      'a server is added': () => this.#addServer(),
      'its server restarts': () => this.#restart(),
      'the leader changes': () => this.#changeLeader(),
      'its follower lags': () => this.#lag(),
      'all disks are slow': () => this.#slowAllDisks(),
    }[fault]();
    await work();
    await end();
    for (const { name } of run.serversOf(DATACENTER)) await run.must(name, 'GET catalog/nodes');
    await run.leaderOf(DATACENTER);
    if (run.electionUntilMs === Infinity) run.electionUntilMs = run.nowMs + ELECTION_MS;
  }

  /**
   * A follower is replaced by one without data. The agent would try that one only after minutes, so
   * its own server restarts while the new one joins.
   */
  async #addServer(): Promise<End> {
    const run = this.#run;
    const { world, sleep } = run.federation;
    const [own, leader] = [await this.#serverAs('follower'), await run.leaderOf(DATACENTER)];
    const added = run.serversOf(DATACENTER).find((one) => one !== own && one !== leader);
    if (added === undefined) return run.fail('a datacenter has three servers');
    await added.running?.leave();
    await sleep(100);
    world.loseDisk(added.name);
    this.#operator.restart(added);
    run.note(`${added.name} joins without data`);
    run.electionUntilMs = Infinity;
    const restarting = sleep(run.oneOf(100, 1000)).then(() => this.#crashAndRestart(own));
    return async () => {
      await restarting;
      await run.until('a new server gets its vote', async () => {
        return (await run.must(DATACENTER, 'GET status/peers')).json<string[]>().length === 3;
      });
    };
  }

  async #restart(): Promise<End> {
    const { oneOf, federation } = this.#run;
    const server = await this.#serverAs('follower');
    this.#run.electionUntilMs = Infinity;
    const restarting = federation.sleep(oneOf(0, 300)).then(() => this.#crashAndRestart(server));
    return () => restarting;
  }

  async #changeLeader(): Promise<End> {
    const run = this.#run;
    await this.#serverAs(run.oneOf('leader', 'follower'));
    run.electionUntilMs = Infinity;
    // A write of the operator that an election interrupts could run twice.
    await this.#operator.changeLeader(run.federation.agent(DATACENTER));
    await run.leaderOf(DATACENTER);
    return async () => undefined;
  }

  async #lag(): Promise<End> {
    const { oneOf } = this.#run;
    const follower = await this.#serverAs('follower');
    return this.#slow(follower, { stallMs: oneOf(400, 600, 900), fastMs: oneOf(0, 0, 300) });
  }

  async #slowAllDisks(): Promise<End> {
    const run = this.#run;
    const ends = run
      .serversOf(DATACENTER)
      .map((server) => this.#slow(server, { stallMs: run.oneOf(100, 300, 700) }));
    return () => Promise.all(ends.map((end) => end()));
  }

  #slow({ name }: SimulatedAgent, syncs: SlowSyncs): End {
    this.#run.note(`${name} has slow syncs: ${JSON.stringify(syncs)}`);
    return slowSyncs(this.#run.federation, name, syncs);
  }

  async #crashAndRestart(server: SimulatedAgent): Promise<void> {
    const run = this.#run;
    run.federation.world.crash(server.name, { type: 'process' });
    run.note(`${server.name} crashes`);
    await run.federation.sleep(run.oneOf(0, 300, 1200));
    this.#operator.restart(server);
  }

  /** Finds the client agent's server, and moves the leadership until that server has the role. */
  async #serverAs(role: 'leader' | 'follower'): Promise<SimulatedAgent> {
    const run = this.#run;
    return await run.until(`the client agent calls a ${role}`, async () => {
      const [server, leader] = [await this.#findServer(), await run.leaderOf(DATACENTER)];
      if ((server === leader) === (role === 'leader')) return server;
      const { Servers } = (await run.must(DATACENTER, 'GET operator/raft/configuration')).json<{
        Servers: { ID: string; Node: string }[];
      }>();
      const heirs = Servers.filter(({ Node }) => (Node === server.name) === (role === 'leader'));
      await run.ask(leader, `POST operator/raft/transfer-leader?id=${run.oneOf(...heirs).ID}`);
      return undefined;
    });
  }
}
