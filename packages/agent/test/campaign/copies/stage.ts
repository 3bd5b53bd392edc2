import type * as api from '@konsul/client/api';
import type { FederationOptions } from '../../../src/testing/federation-options.js';
import type { SimulatedAgent, SimulatedFederation } from '../../../src/testing/index.js';
import { addSecondCluster, type SecondCluster } from '../../support/second-cluster.js';
import { BrokenPromise, StoryRun } from '../story-run.js';

/** The five promises of ADR 77. */
export const PROMISES: Readonly<
  Record<'keeps' | 'staysOut' | 'recovers' | 'converges' | 'unrelated', string>
> = {
  keeps: 'a running cluster keeps its name and its global writes',
  staysOut: 'a copy that was seen beside its original stays out',
  recovers: 'a real recovery needs no command',
  converges: 'the others call at most one cluster of a name',
  unrelated: 'a refused join between unrelated clusters changes nothing',
};

/** The situations that the runbook names, in which a promise gives way. */
export const EXCUSES: Readonly<Record<'outage' | 'beside' | 'twice' | 'cutOff', string>> = {
  outage: 'excused: a copy first appears while its original is away',
  beside: 'excused: a copy answers when the real recovery arrives',
  twice: 'excused: two restores are admitted by different datacenters',
  cutOff: 'excused: a recovery replaces a cluster that a member still admits',
};

const NAME_CONFLICT = /shut out|several clusters/;

export interface NewCluster {
  readonly agent: SimulatedAgent;
  /** Ends its separation from the original datacenters. */
  readonly connect: () => void;
}

/** A federation in which one datacenter gets a copy, with the steps and checks that its stories share. */
export class Stage extends StoryRun {
  readonly options: FederationOptions;
  readonly datacenter: string;
  readonly original: SimulatedAgent;
  /** One server of each other datacenter. */
  readonly others: readonly SimulatedAgent[];
  readonly #added: SimulatedAgent[] = [];
  #serial = 0;

  constructor(federation: SimulatedFederation, options: FederationOptions, datacenter: string) {
    super(federation);
    this.options = options;
    this.datacenter = datacenter;
    this.original = federation.agent(datacenter);
    this.others = federation.datacenters.filter((one) => one !== datacenter).map(federation.agent);
  }

  stop(names: readonly string[]): void {
    for (const name of names) this.federation.world.crash(name);
  }

  start(names: readonly string[]): void {
    for (const name of names) this.federation.world.restart(name);
  }

  /** Starts an empty cluster that reaches none of the original datacenters. */
  async addCluster(cluster: SecondCluster): Promise<NewCluster> {
    const { federation, options } = this;
    const number = this.#added.length + 1;
    const agent = await addSecondCluster(federation, options, { ...cluster, number });
    this.#added.push(agent);
    return {
      agent,
      connect: this.cut([agent.name], federation.namesIn(...federation.datacenters)),
    };
  }

  /** @returns a function that heals the cut. */
  cut(one: readonly string[], other: readonly string[]): () => void {
    return this.federation.world.partition([one, other]);
  }

  /** Makes an added cluster join others, in the WAN pool or in the area with their datacenter. */
  async join(agent: SimulatedAgent, { datacenter, address }: SimulatedAgent): Promise<boolean> {
    if (this.options.topology === 'wan')
      return !!(await this.ask(agent, `PUT agent/join/${address}?wan=1`));
    const areas = (await this.ask(agent, 'GET operator/area'))?.json<api.Area[]>() ?? [];
    const area = areas.find(({ PeerDatacenter }) => PeerDatacenter === datacenter);
    if (area === undefined) {
      await this.ask(agent, 'POST operator/area', { PeerDatacenter: datacenter });
      return false;
    }
    const answer = await this.ask(agent, `PUT operator/area/${area.ID}/join`, [address]);
    return answer?.json<{ Joined: boolean }[]>()[0]?.Joined === true;
  }

  async clustersAt(agent: SimulatedAgent): Promise<api.DatacenterCluster[]> {
    return (await this.ask(agent, 'GET operator/clusters'))?.json() ?? [];
  }

  /** Waits until `observer` lists a cluster with this status. */
  async expectStatus(
    observer: SimulatedAgent,
    cluster: SimulatedAgent,
    status: string,
  ): Promise<api.DatacenterCluster> {
    return await this.until(`${observer.name} learns that ${cluster.name} is ${status}`, async () =>
      (await this.clustersAt(observer)).find(
        (one) => one.Status === status && one.Addresses.includes(`${cluster.address}:8300`),
      ),
    );
  }

  /**
   * Runs `work` while a cluster writes global data and a member calls it, once a second.
   *
   * @param mayFail - whether calls may fail for other reasons than a name, as during a restart.
   */
  async whileKept(
    {
      holder,
      member,
      mayFail = false,
    }: { holder: SimulatedAgent; member: SimulatedAgent; mayFail?: boolean },
    work: () => Promise<void>,
  ): Promise<void> {
    const call = async (agent: SimulatedAgent, path: string): Promise<void> => {
      const answer = await agent.request('PUT', `/v1/kv/${path}`, { body: 'x' }).catch(String);
      const text = typeof answer === 'string' ? answer : answer.text;
      if (text.trim() === 'true' || (mayFail && !NAME_CONFLICT.test(text))) return;
      throw new BrokenPromise(PROMISES.keeps, `${path} at ${agent.name}: ${text.slice(0, 500)}`);
    };
    await this.#during(work, async () => {
      await Promise.all([
        call(holder, 'global/kept'),
        call(member, `kept?dc=${holder.datacenter}`),
      ]);
      this.count('writes of a cluster that must keep its name');
    });
  }

  /** Runs `work`, and fails if two clusters of the name are ever open primaries at once. */
  async withOneLease(work: () => Promise<void>): Promise<void> {
    const { world, agents } = this.federation;
    const isOpen = async (agent: SimulatedAgent): Promise<boolean> => {
      const asking = agent.request('GET', '/v1/operator/federation', { timeoutMs: 400 });
      const answer = await asking.catch(() => undefined);
      const status = answer?.status === 200 ? answer.json<api.FederationStatus>() : undefined;
      return status?.Role === 'primary' && status.State === 'open' && !!status.Election;
    };
    await this.#during(work, async () => {
      const first = agents.find((one) => one.datacenter === this.datacenter) ?? this.original;
      const running = [first, ...this.#added].filter(
        ({ name, datacenter }) => datacenter === this.datacenter && world.isRunning(name),
      );
      if (running.length < 2) return;
      const states = await Promise.all(running.map(isOpen));
      const open = running.filter((_, at) => states[at]).map(({ name }) => name);
      if (open.length > 1)
        throw new BrokenPromise('one cluster of a name has the lease', `${open}`);
      for (const name of open)
        this.count(
          `looks at two clusters, of which ${name === first.name ? 'the original' : 'a copy'} has the lease`,
        );
    });
  }

  /** Waits until the other datacenters that reach the name all reach the same cluster, and returns it. */
  async expectOneCalled(clusters: readonly SimulatedAgent[]): Promise<SimulatedAgent> {
    for (const one of clusters)
      await this.until(PROMISES.converges, () => this.ask(one, 'PUT kv/who', one.name));
    await this.federation.sleep(45_000);
    const line = `GET kv/who?raw&dc=${this.datacenter}`;
    const answers = await Promise.all(this.others.map((other) => this.ask(other, line)));
    const called = clusters.filter(({ name }) => answers.some((answer) => answer?.text === name));
    const [only] = called;
    if (only !== undefined && called.length === 1) return only;
    throw new BrokenPromise(PROMISES.converges, `called: ${called.map(({ name }) => name)}`);
  }

  /** Writes at a cluster that must stay out, and to its name from the others. */
  async tempt(outsider: SimulatedAgent, durationMs: number): Promise<void> {
    const { world, sleep } = this.federation;
    const { datacenter, others } = this;
    for (const endMs = world.clock.nowMs() + durationMs; world.clock.nowMs() < endMs;) {
      this.#serial += 1;
      const key = `${outsider.name}/${this.#serial}`;
      await Promise.all([
        sleep(3000),
        this.ask(outsider, `PUT kv/global/from/${key}`),
        ...others.map((other) => this.ask(outsider, `PUT kv/from/${key}?dc=${other.datacenter}`)),
        ...others.map((other) => this.ask(other, `PUT kv/to/${key}?dc=${datacenter}`)),
      ]);
      this.count('rounds of writes at a cluster that must stay out');
    }
  }

  /** Checks that nothing of {@link tempt} has crossed, in either direction. */
  async expectApart(outsider: SimulatedAgent, holder: SimulatedAgent): Promise<void> {
    const expectNone = async (promise: string, agent: SimulatedAgent, part: string) => {
      const all = await this.until('each cluster serves its local data', () =>
        this.ask(agent, 'GET kv/?keys'),
      );
      const found = all.json<string[]>().filter((key) => key.includes(`${part}/${outsider.name}/`));
      if (found.length > 0) throw new BrokenPromise(promise, `${agent.name} has ${found}`);
    };
    for (const agent of [holder, ...this.others])
      await expectNone(`${PROMISES.staysOut}: none of its writes arrives`, agent, 'from');
    await expectNone(`${PROMISES.staysOut}: it gets no write`, outsider, 'to');
  }

  /** Waits until a cluster writes global data that all get, and all their calls reach it. */
  async expectHolder(promise: string, holder: SimulatedAgent): Promise<void> {
    this.#serial += 1;
    const key = `holder/${this.#serial}`;
    await this.until(promise, () => this.ask(holder, `PUT kv/${key}`));
    await this.until(promise, () => this.ask(holder, `PUT kv/global/${key}`));
    for (const other of this.others) {
      await this.until(promise, () => this.ask(other, `GET kv/global/${key}`));
      await this.until(promise, () => this.ask(other, `GET kv/${key}?dc=${this.datacenter}`));
    }
  }

  async #during(work: () => Promise<void>, look: () => Promise<void>): Promise<void> {
    let isDone = false;
    const looking = async (): Promise<void> => {
      while (!isDone) await Promise.all([look(), this.federation.sleep(1000)]);
    };
    await Promise.all([
      looking(),
      work().finally(() => {
        isDone = true;
      }),
    ]);
  }
}
