import { setTimeout as delay } from 'node:timers/promises';
import { randomBelow, seededRng } from '@konsul/runtime/core/internal';
import { beforeAll, expect, test } from 'vitest';
import { eventually } from '../../../../test/support/eventually.js';
import {
  type AgentProcess,
  clusterOfThisFile,
  leaderKnownBy,
  QUICK_ELECTIONS,
  SERVER_PORT,
} from './cluster-harness.js';

const SEED = 20_260_101;
/**
 * The number of kills. With this seed, the first two hit a follower and the leader. The nightly job
 * sets `KILL_COUNT` higher than the normal suite has time for.
 */
const KILL_COUNT = Number(process.env['KILL_COUNT'] ?? 2);
const IS_LONG_RUN = process.env['KILL_COUNT'] !== undefined;
/** Each wait in the test has its own time limit. This limit only ends a test that hangs. */
const TIME_LIMIT_MS = (KILL_COUNT + 2) * 150_000;
const WRITER_COUNT = 4;
/** The number of writes that must be acknowledged while a server is down, before it is started again. */
const WRITES_WITHOUT_IT = 20;
const PAUSE_MS = 20;

const rng = seededRng(SEED);
const cluster = await clusterOfThisFile();
// Take snapshots and compact the log often, so that servers restart from a snapshot and a log.
const servers = cluster.servers(['127.0.3.121', '127.0.3.122', '127.0.3.123'], {
  config: {
    ...QUICK_ELECTIONS,
    raft_snapshot_threshold: 150,
    raft_trailing_logs: 30,
    // Remove dead servers only in the long run: each waits up to 20 s to get its vote back.
    autopilot: { server_stabilization_time: '1s', cleanup_dead_servers: IS_LONG_RUN },
  },
});
const client = cluster.client('127.0.3.124', servers);

beforeAll(async () => {
  await Promise.all(cluster.agents.map((agent) => agent.start()));
  await leaderKnownBy(client);
});

/** Writes unique keys until it is stopped, and remembers which writes were acknowledged. */
class Writers {
  readonly acknowledged = new Map<string, string>();
  attemptCount = 0;
  #isStopping = false;
  readonly #running: Promise<void>[];

  constructor(agent: AgentProcess) {
    this.#running = Array.from({ length: WRITER_COUNT }, () => this.#write(agent));
  }

  async stop(): Promise<void> {
    this.#isStopping = true;
    await Promise.all(this.#running);
  }

  async #write(agent: AgentProcess): Promise<void> {
    while (!this.#isStopping) {
      this.attemptCount += 1;
      const key = `durable/${String(this.attemptCount).padStart(6, '0')}`;
      const value = `value of ${key}`;
      const isAcknowledged = await agent.put(`/v1/kv/${key}`, value).then(
        (text) => text === 'true',
        () => false,
      );
      if (isAcknowledged) this.acknowledged.set(key, value);
      // Pause between writes: at full speed, the writers would slow the restarts down too much.
      await delay(PAUSE_MS);
    }
  }
}

/**
 * Picks the server to kill at random. The leader is always first in the list, so a given seed picks
 * the same role (leader or follower), whichever server leads.
 */
async function chooseVictim(): Promise<{ server: AgentProcess; isLeader: boolean }> {
  const leader = await leaderKnownBy(client);
  const isLeader = ({ host }: AgentProcess): boolean => leader === `${host}:${SERVER_PORT}`;
  const leaderFirst = [...servers].sort((a, b) => Number(isLeader(b)) - Number(isLeader(a)));
  const server = leaderFirst[randomBelow(rng, servers.length)] as AgentProcess;
  return { server, isLeader: isLeader(server) };
}

/** All keys below `durable/` that this server has applied. It does not ask another server. */
async function contentOf(server: AgentProcess): Promise<Map<string, string>> {
  const entries = await server.get<{ Key: string; Value: string }[]>(
    '/v1/kv/durable/?recurse&stale',
  );
  return new Map(entries.map(({ Key, Value }) => [Key, atob(Value)]));
}

test('no acknowledged write is lost, whichever servers are killed and restarted with their disks', {
  timeout: TIME_LIMIT_MS,
}, async () => {
  const writers = new Writers(client);
  const moreWrites = async (): Promise<void> => {
    const goal = writers.acknowledged.size + WRITES_WITHOUT_IT;
    await eventually(() => expect(writers.acknowledged.size).toBeGreaterThanOrEqual(goal));
  };
  const killed: string[] = [];
  await moreWrites();
  for (let round = 0; round < KILL_COUNT; round += 1) {
    const victim = await chooseVictim();
    killed.push(`${victim.server.name}${victim.isLeader ? ' (leader)' : ''}`);
    await victim.server.kill();
    await moreWrites();
    const latest = [...writers.acknowledged.keys()].at(-1);
    await victim.server.start();
    // Wait until this server has caught up: killing the next one earlier would leave no majority.
    await eventually(async () => {
      expect((await victim.server.http(`/v1/kv/${latest}?stale`)).status).toBe(200);
    });
    // A server that was away for long loses its vote, and gets it back once it is stable.
    await eventually(async () => {
      const { Servers } = await client.get<{ Servers: { Voter: boolean }[] }>(
        '/v1/operator/raft/configuration',
      );
      expect(Servers.filter(({ Voter }) => Voter).length).toBe(servers.length);
    });
    // The list of voters shows a change before it is committed. Later writes commit it.
    await moreWrites();
  }
  await writers.stop();
  expect(killed.filter((name) => name.endsWith('(leader)'))).not.toEqual([]);

  // Kill all servers at once, so that only the data on their disks is left.
  await Promise.all(servers.map((server) => server.kill()));
  await Promise.all(servers.map((server) => server.start()));
  await eventually(async () => {
    const contents = await Promise.all(servers.map(contentOf));
    for (const [index, content] of contents.entries()) {
      const lost = [...writers.acknowledged].filter(([key, value]) => content.get(key) !== value);
      expect(lost, `lost on ${servers[index]?.name}, killed: ${killed.join(', ')}`).toEqual([]);
      expect(content).toEqual(contents[0]);
    }
  });
});
