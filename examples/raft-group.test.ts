import { text } from 'node:stream/consumers';
import {
  createSessionClient,
  type Raft,
  RaftError,
  type SessionResult,
  withSessions,
} from '@konsul/raft';
import { type Logger, silentLogger } from '@konsul/runtime';
import {
  applyFaultPlan,
  type DeploymentPlan,
  formatFaultPlan,
  generateDeploymentPlan,
  parseDeploymentPlan,
  rollOut,
  World,
} from '@konsul/simulation';
import { expect, test } from 'vitest';
import { startServer } from './raft-group/start-server.js';

const SEED_FROM = Number(process.env['SIM_FROM'] ?? 1);
const SEED_COUNT = Number(process.env['SIM_SEEDS'] ?? 2);
const FAULTS_MS = 20_000;
const ATTEMPT_MS = 1000;
const nodes = ['a', 'b', 'c'];
const dnsName = (node: string): string => `${node}.jobs`;

const results = {
  encode: (count: number) => Buffer.from(String(count)),
  decode: (bytes: Uint8Array) => Number(Buffer.from(bytes).toString()),
};

interface Server {
  readonly raft: Raft<SessionResult<number>>;
  readonly commands: string[];
}

/** Three servers by the guide's recipe, and a server of another group that may get their addresses. */
class Deployment {
  readonly world: World;
  readonly servers = new Map<string, Server>();
  readonly acknowledged: string[] = [];
  readonly lines: string[] = [];
  #sentCount = 0;

  constructor(seed: number) {
    const disk = { syncLatency: { type: 'uniform', minMs: 1, maxMs: 5 } } as const;
    this.world = new World({ seed, disk, tracesNetwork: false });
    for (const node of nodes) this.#add(node, nodes);
    this.#add('x', ['x']);
  }

  #add(node: string, group: readonly string[]): void {
    this.world.dns.set(dnsName(node), [node]);
    this.world.addNode(node, async (machine) => {
      this.servers.delete(node);
      const commands: string[] = [];
      const stateMachine = withSessions<number>(
        {
          apply: (entries) =>
            entries.map(({ data }) => commands.push(Buffer.from(data).toString())),
          snapshot: () => ({ data: [Buffer.from(JSON.stringify(commands))] }),
          restore: async (_, data) => {
            commands.splice(0, commands.length, ...JSON.parse(await text(data)));
          },
        },
        { results },
      );
      const note = (message: string): void => void this.lines.push(`${node}: ${message}`);
      const logger: Logger = { ...silentLogger, info: note, warn: note, error: note };
      const names = group.map(dnsName);
      const options = { name: dnsName(node), names, directory: '/data', stateMachine, logger };
      const { raft } = await startServer(options, machine);
      raft.on('fault', machine.fail);
      this.servers.set(node, { raft, commands });
    });
  }

  running(): Server[] {
    return nodes.flatMap((node) => (this.world.isRunning(node) && this.servers.get(node)) || []);
  }

  /** Whether all three servers are the voters of one group, and follow one leader. */
  isOneGroup(): boolean {
    const statuses = this.running().map(({ raft }) => raft.status());
    const ids = String(statuses.map(({ id }) => id).sort());
    const leader = statuses.find(({ role }) => role === 'leader');
    return (
      statuses.length === nodes.length &&
      statuses.every(
        ({ configuration: { voters, learners }, appliedIndex, ...status }) =>
          String([...voters, ...learners].map(({ id }) => id).sort()) === ids &&
          learners.length === 0 &&
          status.leader?.id === leader?.id &&
          appliedIndex === leader?.lastIndex,
      )
    );
  }

  /** Sends a command to any server that says that it leads, four times a second. */
  async write(isWanted: () => boolean): Promise<void> {
    const { clock } = this.world;
    const after = (ms: number) =>
      new Promise<void>((end) => clock.schedule(clock.nowMs() + ms, end));
    let turn = 0;
    const client = createSessionClient<number>({
      clock,
      timeoutMs: 10_000,
      retryDelayMs: 200,
      propose: async (command) => {
        const leaders = this.running().filter(({ raft }) => raft.status().role === 'leader');
        turn += 1;
        const leader = leaders[turn % leaders.length];
        if (leader === undefined) throw new RaftError('NOT_LEADER', 'nobody leads');
        const silence = after(ATTEMPT_MS).then(() => {
          throw new RaftError('OUTCOME_UNKNOWN', 'the server is silent');
        });
        return await Promise.race([leader.raft.propose(command), silence]);
      },
    });
    while (isWanted()) {
      this.#sentCount += 1;
      const job = `job ${this.#sentCount}`;
      await client.run(Buffer.from(job)).then(
        () => this.acknowledged.push(job),
        (error) => expect(['NOT_LEADER', 'DROPPED', 'OUTCOME_UNKNOWN']).toContain(error.code),
      );
      await after(250);
    }
  }

  async expectOneGroup(context = ''): Promise<void> {
    const { world, acknowledged } = this;
    expect(await world.runUntilAsync(() => this.isOneGroup(), 60_000), context).toBe(true);
    const countBefore = acknowledged.length;
    await world.complete(this.write(() => acknowledged.length === countBefore));
    expect(await world.runUntilAsync(() => this.isOneGroup(), 60_000), context).toBe(true);
    const [first = [], ...others] = this.running().map(({ commands }) => commands);
    expect(others, context).toEqual([first, first]);
    expect(first.filter((command) => acknowledged.includes(command)).sort(), context).toEqual(
      [...acknowledged].sort(),
    );
    expect(this.servers.get('x')?.commands ?? [], context).toEqual([]);
  }
}

async function survive(seed: number, plan: DeploymentPlan): Promise<Deployment> {
  const deployment = new Deployment(seed);
  const { world } = deployment;
  const endMs = applyFaultPlan(world, plan);
  const writing = deployment.write(() => world.clock.nowMs() < FAULTS_MS);
  await world.runAsync(endMs);
  await world.complete(writing);
  await deployment.expectOneGroup(`seed ${seed} after\n${formatFaultPlan(plan)}`);
  return deployment;
}

test('a founder that has lost its disk founds no second group', async () => {
  const plan = 'at 5s for 1s lose-disk a\nat 5s for 8s partition a | b c';
  const { lines } = await survive(1, parseDeploymentPlan(plan));
  expect(lines.filter((line) => /^[abc]: .*bootstrapped/.test(line))).toEqual([
    'a: a new Raft group was bootstrapped',
  ]);
  expect(lines).toContain('a: the Raft group waits for a server');
});

test('a group elects a leader after all its servers have moved', async () => {
  const plan = nodes.map((node) => `at 5s for 1s move ${node}`).join('\n');
  await survive(1, parseDeploymentPlan(plan));
});

test('a group keeps its commands through a rolling deployment on empty disks', async () => {
  const deployment = new Deployment(1);
  await deployment.expectOneGroup();
  const isReady = (): boolean => deployment.isOneGroup();
  await rollOut(deployment.world, { nodes, isReady, losesDisks: true });
  await deployment.expectOneGroup();
});

test.each(Array.from({ length: SEED_COUNT }, (_, index) => SEED_FROM + index))(
  'deployments end with one group that has each acknowledged command once: seed %i',
  async (seed) => {
    const options = {
      nodes,
      strangers: ['x'],
      dnsNames: nodes.map(dnsName),
      durationMs: FAULTS_MS,
    };
    await survive(seed, generateDeploymentPlan(new World({ seed }).rng('plan'), options));
  },
);
