import { expect, test } from 'vitest';
import {
  type ApiAnswer,
  type FederationOptions,
  type SimulatedAgent,
  type SimulatedFederation,
  simulateFederation,
} from '../../src/testing/index.js';
import { counterAt, createReader, type Roles, requireOk, rolesIn } from './datacenter.js';

const KEY = '/v1/kv/a?raw';

async function inDatacenter(
  options: Partial<FederationOptions>,
  play: (federation: SimulatedFederation, roles: Roles) => Promise<void>,
): Promise<void> {
  const federation = await simulateFederation({
    ...{ seed: 1, datacenters: ['dc1'], serverCount: 3 },
    ...options,
  });
  await federation.run(async () => await play(federation, await rolesIn(federation)));
}

async function put(agent: SimulatedAgent, body: string): Promise<void> {
  requireOk(await agent.request('PUT', '/v1/kv/a', { body }));
}

/** Starts a blocking query for the key, and lets it arrive. `more` ends its URL. */
async function watch(
  { sleep }: SimulatedFederation,
  agent: SimulatedAgent,
  more: string,
): Promise<{ readonly answer: Promise<ApiAnswer> }> {
  const index = (await agent.request('GET', KEY)).headers['x-consul-index'];
  const answer = agent.request('GET', `${KEY}&index=${index}&${more}`);
  await sleep(100);
  return { answer };
}

/** With `near`, an agent does not cache the answer, so the query itself waits at the server. */
const WAYS_TO_WAIT = ['wait=20s', 'wait=20s&near=_agent'];

test('followers and read replicas answer with new data, new rights and the headers of the leader', async () => {
  const config: FederationOptions['config'] = ({ isServer }) =>
    isServer ? '' : 'server = true\nread_replica = true';
  await inDatacenter({ clientCount: 1, config }, async (federation, { leader, followers }) => {
    const replica = federation.agent('dc1-client1');
    // The entries reach this server late, as they would reach a distant one.
    const latency = { type: 'uniform', minMs: 5, maxMs: 40 } as const;
    federation.world.degrade({ latency }, { from: [leader.name], to: [replica.name] });
    for (const server of [followers[0], replica]) {
      for (const value of ['1', '2', '3', '4']) {
        const { AccessorID, SecretID: token } = await createReader(leader);
        await put(leader, value);
        for (let count = 0; count < 3; count += 1) {
          expect(await server.request('GET', KEY, { token })).toMatchObject({
            text: value,
            headers: {
              'x-consul-lastcontact': '0',
              'x-consul-knownleader': 'true',
            },
          });
        }
        requireOk(await leader.request('DELETE', `/v1/acl/token/${AccessorID}`));
        expect((await server.request('GET', KEY, { token })).status).toBe(403);
      }
      const { headers } = await server.request('GET', '/v1/catalog/nodes');
      expect(headers['x-consul-effective-consistency']).toBe('leader');
      const count = await counterAt(server, 'rpc_reads_at_follower');
      expect(count).toBeGreaterThanOrEqual(12);
      requireOk(await server.request('GET', `${KEY}&consistent`));
      expect(await counterAt(server, 'rpc_reads_at_follower')).toBe(count);
    }
  });
});

test('the reads of client agents spread over all servers', async () => {
  // Each client agent picks one server at random. With 12, one seed in 40 leaves a server out.
  await inDatacenter({ clientCount: 24 }, async (federation, { leader, followers }) => {
    await put(leader, '1');
    const clients = federation.agents.filter(({ isServer }) => !isServer);
    const counts = (): Promise<number[]> =>
      Promise.all(followers.map((one) => counterAt(one, 'rpc_reads_at_follower')));
    const before = await counts();
    for (const client of clients) {
      for (let count = 0; count < 10; count += 1) requireOk(await client.request('GET', KEY));
    }
    const added = (await counts()).map((count, at) => count - (before[at] ?? 0));
    const atLeader = 10 * clients.length - added.reduce((sum, count) => sum + count);
    for (const count of [atLeader, ...added]) expect(count).toBeGreaterThanOrEqual(10);
  });
});

test('a follower with a full disk passes reads and waiting queries on, and answers again later', async () => {
  await inDatacenter({}, async (federation, { leader, followers: [follower] }) => {
    const { world, sleep } = federation;
    await put(leader, '1');
    const waiting = [];
    for (const way of WAYS_TO_WAIT) waiting.push(await watch(federation, follower, way));
    const disk = world.disk(follower.name);
    const undo = disk.inject({ operation: 'write', code: 'ENOSPC', pathPart: 'wal' });
    await put(leader, '2');
    const writtenAtMs = world.clock.nowMs();
    for (const { answer } of waiting) expect((await answer).text).toBe('2');
    for (const value of ['3', '4', '5', '6', '7', '8', '9']) {
      await put(leader, value);
      expect((await follower.request('GET', KEY)).text).toBe(value);
    }
    expect(world.clock.nowMs() - writtenAtMs).toBeLessThan(2000);
    expect(await counterAt(follower, 'rpc_reads_passed_on')).toBeGreaterThanOrEqual(7);
    undo();
    await sleep(15_000);
    const count = await counterAt(follower, 'rpc_reads_at_follower');
    expect((await follower.request('GET', KEY)).text).toBe('9');
    expect(await counterAt(follower, 'rpc_reads_at_follower')).toBeGreaterThan(count);
  });
});

test.each([1000, 30_000])(
  'a leader whose disk stalls for %i ms never shows less than a follower has shown',
  async (stallMs) => {
    await inDatacenter({}, async ({ world, sleep }, { leader, followers: [follower] }) => {
      await put(leader, 'old');
      for (let count = 0; count < 3; count += 1) await leader.request('GET', KEY);
      const undo = world.disk(leader.name).stallSyncs();
      const writing = leader.request('PUT', '/v1/kv/a', { body: 'new' });
      await sleep(100);
      expect((await follower.request('GET', KEY)).text).toBe('new');
      expect((await leader.request('GET', `${KEY}&stale`)).text).toBe('old');
      const reads = ['', '&near=_agent', '&consistent'].map((way) =>
        leader.request('GET', KEY + way),
      );
      await sleep(stallMs);
      undo();
      expect((await Promise.all(reads)).map(({ text }) => text)).toEqual(['new', 'new', 'new']);
      await writing;
    });
  },
);

test('a leader whose disk stalls ends the reads of callers that have left', async () => {
  await inDatacenter({}, async ({ world, sleep }, { leader }) => {
    const endedReads = async (): Promise<number> => {
      const { text } = await leader.request('GET', '/v1/agent/metrics/prometheus');
      return Number(/^konsul_api_http\S*_count\{.*GET.*kv.*\} (\d+)/m.exec(text)?.[1]);
    };
    await put(leader, 'old');
    for (let count = 0; count < 3; count += 1) await leader.request('GET', KEY);
    const before = await endedReads();
    const undo = world.disk(leader.name).stallSyncs();
    const writing = leader.request('PUT', '/v1/kv/a', { body: 'new' });
    await sleep(100);
    const reads = [KEY, '/v1/kv/b', `${KEY}&consistent`].map((path) =>
      leader.request('GET', path, { timeoutMs: 200 }),
    );
    await Promise.allSettled(reads);
    await sleep(100);
    expect((await endedReads()) - before).toBe(3);
    undo();
    await writing;
  });
});

test('a query at a server that is cut off never ends with old data, and goes on after a short cut', async () => {
  await inDatacenter({}, async (federation, { leader, followers: [follower] }) => {
    const others = federation.namesIn('dc1').filter((name) => name !== follower.name);
    for (const cutMs of [5000, 50_000]) {
      await put(leader, 'old');
      const waiting = [];
      for (const way of WAYS_TO_WAIT) waiting.push(await watch(federation, follower, way));
      const heal = federation.world.partition([[follower.name], others]);
      await put(leader, 'new');
      await federation.sleep(cutMs);
      heal();
      // The error has a prefix if the server has tried the others, and then its own port.
      const noLeader = expect.stringMatching(/^(rpc error making call: )?No cluster leader$/);
      const expected = cutMs < 20_000 ? [200, 'new'] : [500, noLeader];
      for (const { answer } of waiting) {
        const { status, text } = await answer;
        expect([status, text]).toEqual(expected);
      }
    }
  });
});

test('queries stay at their follower through a change of leader', async () => {
  await inDatacenter({}, async (federation, { leader, followers }) => {
    await put(leader, 'old');
    const waiting = [];
    for (const server of followers) {
      for (const way of WAYS_TO_WAIT) waiting.push(await watch(federation, server, way));
    }
    federation.world.pause(leader.name);
    await federation.sleep(3000);
    await put(followers[0], 'new');
    for (const { answer } of waiting) expect((await answer).text).toBe('new');
  });
});

test('a follower answers from a restored backup as soon as the restore is acknowledged', async () => {
  // The backup's indexes are far above those of the log that takes it.
  let backup: Uint8Array = new Uint8Array(0);
  await inDatacenter({ acl: false }, async (_, { leader }) => {
    for (let count = 0; count < 100; count += 1) await put(leader, 'saved');
    backup = requireOk(await leader.request('GET', '/v1/snapshot')).bytes;
  });
  await inDatacenter({ acl: false, seed: 2 }, async (federation, { leader, followers }) => {
    const [follower] = followers;
    for (const value of ['first', 'second']) {
      await put(leader, value);
      expect((await follower.request('GET', KEY)).text).toBe(value);
      const { answer } = await watch(federation, follower, 'wait=20s');
      requireOk(await leader.request('PUT', '/v1/snapshot?recover', { body: backup }));
      expect((await follower.request('GET', KEY)).text).toBe('saved');
      expect((await answer).text).toBe('saved');
    }
  });
});
