import type { World } from '@konsul/simulation';
import { expect, test } from 'vitest';
import {
  type SimulatedAgent,
  type SimulatedFederation,
  simulateFederation,
} from '../../src/testing/index.js';
import { counterAt, type Roles, requireOk, rolesIn } from './datacenter.js';

const KEY = '/v1/kv/a?raw';
const WEB = '/v1/health/service/web?passing';

interface Datacenter extends Roles, SimulatedFederation {
  readonly clients: readonly SimulatedAgent[];
}

/** Has enough client agents that each server gets some. */
async function inDatacenter(
  play: (datacenter: Datacenter) => Promise<void>,
  changes: Partial<Parameters<typeof simulateFederation>[0]> = {},
): Promise<void> {
  const options = { seed: 1, datacenters: ['dc1'], serverCount: 3, clientCount: 6, ...changes };
  const federation = await simulateFederation(options);
  const clients = federation.agents.filter(({ isServer }) => !isServer);
  await federation.run(async () => {
    await play({ ...federation, ...(await rolesIn(federation)), clients });
  });
}

/** The instances of `web` that DNS, a default read and `?cached` list at an agent. */
async function listedAt(agent: SimulatedAgent): Promise<readonly number[]> {
  const [dns, ...reads] = await Promise.all([
    agent.resolve('web.service.consul'),
    agent.request('GET', WEB),
    agent.request('GET', `${WEB}&cached`),
  ]);
  return [dns.answers.length, ...reads.map((read) => requireOk(read).json<unknown[]>().length)];
}

type Loss = (world: World, leader: string, followers: readonly string[]) => unknown;

const LOSSES: readonly (readonly [string, boundMs: number, Loss])[] = [
  ['is cut from the leader', 5000, (world, a, [b = '']) => world.partition([[a], [b]])],
  ['leads, and is cut from both others', 5000, (world, a, rest) => world.partition([[a], rest])],
  ['follows with a stalled disk', 5000, (world, _, [b = '']) => world.disk(b).stallSyncs()],
  ['leads with a stalled disk', 5000, (world, a) => world.disk(a).stallSyncs()],
  ['leads, and ends', 5000, (world, a) => world.crash(a, { type: 'process' })],
  ['leads, and freezes', 20_000, (world, a) => world.pause(a)],
  ['follows, and loses power', 20_000, (world, _, [b = '']) => world.crash(b, { type: 'power' })],
];

test.each(LOSSES)('while a server %s, lookups follow within %i ms', async (_, boundMs, lose) => {
  await inDatacenter(async ({ world, sleep, clients, leader, followers }) => {
    const body = { Name: 'web', Check: { TTL: '1h', Status: 'passing' } };
    for (const client of clients) {
      requireOk(await client.request('PUT', '/v1/agent/service/register', { body }));
    }
    for (let round = 0; round < 3; round += 1) {
      await sleep(500);
      await Promise.all(clients.map(listedAt));
    }
    expect(await listedAt(leader)).toEqual([6, 6, 6]);
    const names = followers.map(({ name }) => name);
    lose(world, leader.name, names);
    for (const client of clients) void client.request('PUT', '/v1/agent/check/fail/service:web');
    await sleep(boundMs);
    const askedAtMs = world.clock.nowMs();
    expect(await Promise.all(clients.map(listedAt))).toEqual(clients.map(() => [0, 0, 0]));
    expect(world.clock.nowMs() - askedAtMs).toBeLessThan(1000);
  });
});

test('a follower that is cut from the leader sends its own writes through the other follower', async () => {
  await inDatacenter(async ({ world, sleep, leader, followers }) => {
    for (const follower of followers) {
      // This opens a connection to the leader, on which a write would be lost.
      requireOk(await follower.request('PUT', '/v1/kv/a', { body: 'old' }));
      const heal = world.partition([[leader.name], [follower.name]]);
      await sleep(1000);
      requireOk(await follower.request('PUT', '/v1/kv/a', { body: 'new', timeoutMs: 2000 }));
      expect((await follower.request('GET', KEY)).text).toBe('new');
      heal();
      await sleep(5000);
    }
  });
});

test.each([
  [3, 1],
  [5, 2],
])('reads and renewals take under 5 s if, of %i servers, %i freeze', async (serverCount, count) => {
  const play = async ({ world, sleep, clients, leader, followers }: Datacenter) => {
    const body = { TTL: '10s', Checks: [] };
    const ids = [];
    for (const client of clients) {
      const created = await client.request('PUT', '/v1/session/create', { body });
      ids.push(requireOk(created).json<{ ID: string }>().ID);
      await listedAt(client);
    }
    const renewals = ids.map((id) => `/v1/session/renew/${id}`);
    for (const { name } of [leader, ...followers].slice(0, count)) world.pause(name);
    for (let round = 0; round < 6; round += 1) {
      const askedAtMs = world.clock.nowMs();
      const renewing = clients.map((client, at) => client.request('PUT', renewals[at] ?? ''));
      await Promise.all([...clients.map(listedAt), ...renewing.map((one) => one.then(requireOk))]);
      expect(world.clock.nowMs() - askedAtMs).toBeLessThan(round === 0 ? 5000 : 2000);
      await sleep(4000);
    }
  };
  await inDatacenter(play, { serverCount });
});

test('a follower that restarts while it is cut from the leader passes its own callers on', async () => {
  const play = async ({ world, sleep, leader, followers: [follower] }: Datacenter) => {
    requireOk(await leader.request('PUT', '/v1/kv/a', { body: 'old' }));
    await sleep(3000);
    world.partition([[leader.name], [follower.name]]);
    world.crash(follower.name, { type: 'process' });
    requireOk(await leader.request('PUT', '/v1/kv/a', { body: 'new' }));
    world.restart(follower.name);
    while (follower.running === undefined) await sleep(100);
    await sleep(5000);
    expect((await follower.request('GET', `${KEY}&stale`)).text).toBe('new');
    requireOk(await follower.request('PUT', '/v1/kv/a', { body: 'newer' }));
  };
  await inDatacenter(play, { clientCount: 0 });
});

test('a global write at a former leader outlasts a long election', async () => {
  const play = async ({ world, sleep, leader, followers }: Datacenter) => {
    const write = () => leader.request('PUT', '/v1/kv/global/a', { body: 'new' });
    requireOk(await write());
    const undos = [leader, ...followers].map(({ name }) => world.disk(name).stallSyncs());
    const writing = write();
    await sleep(4500);
    for (const undo of undos) undo();
    requireOk(await writing);
  };
  await inDatacenter(play, { datacenters: ['dc1', 'dc2'], clientCount: 0 });
});

test('an election of one round moves no waiting query', async () => {
  await inDatacenter(async (datacenter) => {
    const { world, sleep, clients, leader } = datacenter;
    requireOk(await leader.request('PUT', '/v1/kv/a', { body: 'old' }));
    const index = (await leader.request('GET', KEY)).headers['x-consul-index'];
    const waiting = clients.flatMap((client) =>
      ['', '&stale'].map((way) => client.request('GET', `${KEY}&index=${index}${way}`)),
    );
    await sleep(3000);
    // A client agent must dial another server before it can move a query there.
    const dials = () => Promise.all(clients.map((client) => counterAt(client, 'rpc_pool_dials')));
    const before = await dials();
    expect(before).not.toContain(0);
    // After a cut, TCP would keep the old leader behind for so long that its callers may look around.
    world.pause(leader.name);
    await sleep(900);
    world.resume(leader.name);
    await sleep(5000);
    expect((await rolesIn(datacenter)).leader).not.toBe(leader);
    requireOk(await leader.request('PUT', '/v1/kv/a', { body: 'new' }));
    for (const answer of waiting) expect((await answer).text).toBe('new');
    expect(await dials()).toEqual(before);
  });
});

test('if no server can serve, stale reads are answered at once, and queries wait', async () => {
  await inDatacenter(async ({ world, sleep, agents, clients, leader, followers }) => {
    requireOk(await leader.request('PUT', '/v1/kv/a', { body: 'old' }));
    const index = (await leader.request('GET', KEY)).headers['x-consul-index'];
    const waiting = clients.map((client) => client.request('GET', `${KEY}&index=${index}`));
    await sleep(100);
    const heal = world.partition([leader, ...followers].map(({ name }) => [name]));
    for (let round = 0; round < 8; round += 1) {
      await sleep(700);
      const askedAtMs = world.clock.nowMs();
      const reads = await Promise.all(agents.map((one) => one.request('GET', `${KEY}&stale`)));
      expect(reads.map(({ text }) => text)).toEqual(agents.map(() => 'old'));
      expect(world.clock.nowMs() - askedAtMs).toBeLessThan(100);
    }
    const refused = await clients[0]?.request('PUT', '/v1/kv/a', { body: 'lost' });
    expect([refused?.status, refused?.headers['x-konsul-error']]).toEqual([500, 'NO_LEADER']);
    heal();
    await sleep(5000);
    requireOk(await leader.request('PUT', '/v1/kv/a', { body: 'new' }));
    for (const answer of waiting) expect((await answer).text).toBe('new');
  });
});

test('a server that is behind says so, passes its own lookups on, and is unhealthy', async () => {
  await inDatacenter(async ({ world, sleep, leader, followers: [follower] }) => {
    const facts = async (): Promise<readonly unknown[]> => {
      const metrics = await follower.request('GET', '/v1/agent/metrics/prometheus');
      const health = await leader.request('GET', '/v1/operator/autopilot/health');
      return [
        /^konsul_server_serving\S* (\d)/m.exec(metrics.text)?.[1],
        health.json<{ Healthy: boolean }>().Healthy,
        (await follower.request('GET', `${KEY}&stale`)).text,
      ];
    };
    requireOk(await leader.request('PUT', '/v1/kv/a', { body: 'old' }));
    await sleep(3000);
    for (let count = 0; count < 3; count += 1) expect(await facts()).toEqual(['1', true, 'old']);
    const undo = world.disk(follower.name).stallSyncs();
    requireOk(await leader.request('PUT', '/v1/kv/a', { body: 'new' }));
    await sleep(5000);
    expect(await facts()).toEqual(['0', false, 'new']);
    undo();
    await sleep(5000);
    expect(await facts()).toEqual(['1', true, 'new']);
  });
});
