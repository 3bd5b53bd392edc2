import { afterEach, describe, expect, test, vi } from 'vitest';
import { Serving } from '../../src/cluster/serving.js';
import { PeerCalls } from '../../src/request/peer-calls.js';
import { type SimulatedAgent, simulateFederation } from '../../src/testing/index.js';
import { requireOk, rolesIn } from './datacenter.js';

const SEEDS = Array.from({ length: Number(process.env['SIM_SEEDS'] ?? 1) }, (_, at) => at + 1);
const MINUTE_MS = 60_000;
/** The first periodic check of the servers, after 2 min, gives each agent its lasting server. */
const SETTLE_MS = 125_000;
/** A slow leader gives way once. In that election one call of each agent may fail, or go to another server. */
const ELECTIONS_MS = 30_000;

interface Move {
  readonly atMs: number;
  readonly client: string;
  readonly to: string;
}

interface Scene {
  readonly leader: string;
  /** The follower with the most agents. */
  readonly far: string;
  readonly near: string;
  readonly servers: readonly string[];
  readonly clients: readonly string[];
  /** The changes of the server that answers an agent, with their time since the scene began. */
  readonly moves: Move[];
  agentsAt(server: string): string[];
  sleep(durationMs: number): Promise<void>;
  /** Gives the links between two groups a round trip. @returns a function that heals them. */
  slow(some: readonly string[], others: readonly string[], minMs?: number, maxMs?: number): Heal;
  /** The time that the slowest agent needs for a default read. */
  slowestReadMs(): Promise<number>;
}

type Heal = () => void;

const { send } = PeerCalls.prototype;
afterEach(() => {
  PeerCalls.prototype.send = send;
  vi.restoreAllMocks();
});

/** Each client agent reads a new key every 3 s. */
async function inScene(
  seed: number,
  play: (scene: Scene) => Promise<void>,
  settleMs = SETTLE_MS,
): Promise<void> {
  const world = { tracesNetwork: false };
  const options = { seed, datacenters: ['dc1'], serverCount: 3, clientCount: 4, acl: false, world };
  const federation = await simulateFederation(options);
  const { agents, sleep } = federation;
  const nowMs = (): number => federation.world.clock.nowMs();
  const clients = agents.filter(({ isServer }) => !isServer);
  const serverOf = new Map<string, string>();
  const moves: Move[] = [];
  const failures: { readonly client: string; readonly atMs: number }[] = [];
  let isLeaderSlowed = false;
  let beganAtMs = 0;
  PeerCalls.prototype.send = async function (call, server, attempt) {
    const answer = await send.call(this, call, server, attempt);
    const client = /^(dc1-client\d+)\//.exec((call.request as { key?: string }).key ?? '')?.[1];
    const to = agents.find(({ address }) => address === server.host)?.name ?? '';
    if (call.origin === 'here' && client !== undefined && serverOf.get(client) !== to) {
      serverOf.set(client, to);
      moves.push({ atMs: nowMs() - beganAtMs, client, to });
    }
    return answer;
  };
  const read = async (client: SimulatedAgent): Promise<number> => {
    const askedAtMs = nowMs();
    const { status } = await client.request('GET', `/v1/kv/${client.name}/${askedAtMs}`);
    if (status !== 404) failures.push({ client: client.name, atMs: askedAtMs - beganAtMs });
    return nowMs() - askedAtMs;
  };
  const agentsAt = (server: string): string[] =>
    [...serverOf].filter(([, at]) => at === server).map(([client]) => client);
  const slow: Scene['slow'] = (some, others, minMs = 600, maxMs = minMs + 2) => {
    const latency = { type: 'uniform', minMs: minMs / 2, maxMs: maxMs / 2 } as const;
    const heals = [
      federation.world.degrade({ latency }, { from: some, to: others }),
      federation.world.degrade({ latency }, { from: others, to: some }),
    ];
    return () => {
      for (const heal of heals) heal();
    };
  };
  await federation.run(async () => {
    await sleep(settleMs);
    const { leader, followers } = await rolesIn(federation);
    // Two slow syncs raise the servers' timeouts, so that a slow link causes no election.
    for (const stallMs of [300, 600]) {
      const ends = [leader, ...followers].map(({ name }) =>
        federation.world.disk(name).stallSyncs(),
      );
      const writing = leader.request('PUT', '/v1/kv/a');
      await sleep(stallMs);
      for (const end of ends) end();
      requireOk(await writing);
      await sleep(500);
    }
    await Promise.all(clients.map(read));
    moves.length = 0;
    beganAtMs = nowMs();
    let isOver = false;
    const readers = clients.map(async (client) => {
      for (; !isOver; await sleep(3000)) await read(client);
    });
    const names = followers.map(({ name }) => name);
    const [far = '', near = ''] = names.sort((a, b) => agentsAt(b).length - agentsAt(a).length);
    await play({
      leader: leader.name,
      far,
      near,
      servers: [leader.name, far, near],
      clients: clients.map(({ name }) => name),
      moves,
      agentsAt,
      sleep,
      slow: (some, others, ...roundTrip) => {
        isLeaderSlowed ||= some.includes(leader.name);
        return slow(some, others, ...roundTrip);
      },
      slowestReadMs: async () => Math.max(...(await Promise.all(clients.map(read)))),
    });
    isOver = true;
    await Promise.all(readers);
    expect(failures.filter(({ atMs }) => !isLeaderSlowed || atMs > ELECTIONS_MS)).toEqual([]);
    const failed = failures.map(({ client }) => client);
    expect(failed).toEqual([...new Set(failed)]);
  }, 30 * MINUTE_MS);
}

/** Slows links for `forMs`, and heals them for as long, again and again. */
async function inWaves(scene: Scene, forMs: number, slow: () => Heal): Promise<void> {
  for (let sinceMs = 0; sinceMs < 4 * MINUTE_MS; sinceMs += 2 * forMs) {
    const heal = slow();
    await scene.sleep(forMs);
    heal();
    await scene.sleep(forMs);
  }
}

describe.each(SEEDS)('with seed %i', (seed) => {
  test.each<[number, string, number, (scene: Scene) => readonly string[]]>([
    [600, 'the leader', 60, ({ leader }) => [leader]],
    [600, 'the other servers', 60, ({ leader, near }) => [leader, near]],
    [600, 'everybody', 60, ({ leader, near, clients }) => [leader, near, ...clients]],
    [1500, 'the other servers', 30, ({ leader, near }) => [leader, near]],
  ])(
    'agents leave a follower that is %i ms from %s within %i s',
    async (ms, _, seconds, othersOf) => {
      await inScene(
        seed,
        async (scene) => {
          const affected = scene.agentsAt(scene.far);
          expect(affected).not.toEqual([]);
          scene.slow([scene.far], othersOf(scene), ms);
          await scene.sleep(seconds * 1000);
          expect(await scene.slowestReadMs()).toBeLessThan(50);
          const movesOf = Map.groupBy(scene.moves, ({ client }) => client);
          expect([...movesOf.keys()].sort()).toEqual(affected.sort());
          expect(scene.moves.filter(({ to }) => to === scene.far)).toEqual([]);
          for (const moves of movesOf.values()) expect(moves).toHaveLength(1);
        },
        10_000,
      );
    },
  );

  test('a follower that alone is 1.5 s away stops serving', async () => {
    await inScene(
      seed,
      async ({ far, near, leader, slow, sleep }) => {
        const states = vi.spyOn(Serving.prototype, 'state', 'get');
        slow([far], [leader, near], 1500);
        await sleep(25_000);
        expect(states.mock.results.map(({ value }) => value)).toContain('not-serving');
      },
      10_000,
    );
  });

  test('agents stay away while the link is slow, and return after it has healed', async () => {
    await inScene(seed, async ({ far, near, leader, agentsAt, moves, sleep, slow }) => {
      const affected = agentsAt(far);
      const heal = slow([far], [leader, near]);
      await sleep(3 * MINUTE_MS);
      expect(agentsAt(far)).toEqual([]);
      expect(moves.filter(({ to }) => to === far)).toEqual([]);
      heal();
      await sleep(8.5 * MINUTE_MS);
      expect(agentsAt(far)).not.toEqual([]);
      expect(agentsAt(far)).toEqual(affected);
    });
  });

  test('agents next to a far follower keep it, since its stale reads are fast', async () => {
    await inScene(seed, async ({ far, servers, clients, agentsAt, moves, sleep, slow }) => {
      const site = [far, ...agentsAt(far)];
      const rest = [...servers, ...clients].filter((name) => !site.includes(name));
      slow(site, rest);
      await sleep(3 * MINUTE_MS);
      expect(moves).toEqual([]);
    });
  });

  test.each<[string, (scene: Scene) => unknown]>([
    ['all servers are far from each other', ({ slow, servers }) => slow(servers, servers)],
    [
      'all servers are far from everybody',
      ({ slow, servers, clients }) => slow(servers, [...servers, ...clients]),
    ],
    ['all servers are 1.2 s apart', ({ slow, servers }) => slow(servers, servers, 1200)],
    ['all links of servers jitter', ({ slow, servers }) => slow(servers, servers, 20, 700)],
    ['the leader is 0.3 s away', ({ slow, leader, far, near }) => slow([leader], [far, near], 300)],
    [
      'congestion comes in short waves',
      (scene) => void inWaves(scene, 5000, () => scene.slow(scene.servers, scene.servers)),
    ],
    [
      'congestion comes in long waves',
      (scene) => void inWaves(scene, 40_000, () => scene.slow(scene.servers, scene.servers)),
    ],
  ])('no agent moves while %s', async (_, begin) => {
    await inScene(seed, async (scene) => {
      const places = () => scene.servers.map(scene.agentsAt);
      const before = places();
      begin(scene);
      await scene.sleep(3 * MINUTE_MS);
      expect(scene.moves.filter(({ atMs }) => atMs > ELECTIONS_MS)).toEqual([]);
      expect(places()).toEqual(before);
    });
  });

  test('waves of congestion on the link of one follower bring no agent back', async () => {
    await inScene(seed, async (scene) => {
      const { far, near, leader, moves } = scene;
      await inWaves(scene, 40_000, () => scene.slow([far], [leader, near]));
      expect(scene.agentsAt(far)).toEqual([]);
      expect(moves.filter(({ to }) => to === far)).toEqual([]);
    });
  });
});
