import { request } from 'node:http';
import type { SessionEntry } from '@konsul/client/api';
import { streamSocket } from '@konsul/runtime/internal';
import type { SimulatedHost } from '@konsul/simulation';
import { expect, test } from 'vitest';
import type { AgentPlace, SimulatedAgent } from '../../src/testing/index.js';
import { inFederation, type Scenario } from '../federation/simulated-calls.js';
import { behindBalancer, callsOf, succeed } from './balanced-calls.js';
import { servedIds } from './heartbeat-fleet.js';
import { addTarget } from './simulated-target.js';

const THREE = { datacenters: ['dc1'], serverCount: 3, acl: false, config: behindBalancer };

/** The leader, followed by the other servers. */
async function byRole({
  federation,
  dc1,
}: Scenario): Promise<[SimulatedAgent, SimulatedAgent, SimulatedAgent]> {
  const address = (await dc1.ok<string>('GET status/leader')).split(':')[0];
  const rankOf = (server: SimulatedAgent): number => (server.address === address ? 0 : 1);
  const [leader, first, second] = [...federation.agents].sort((a, b) => rankOf(a) - rankOf(b));
  return [leader!, first!, second!];
}

function cutOff({ federation }: Scenario, { name }: SimulatedAgent): () => void {
  const others = federation.namesIn('dc1').filter((one) => one !== name);
  const { world } = federation;
  const heals = [world.block([name], others), world.block(others, [name])];
  return () => {
    for (const heal of heals) heal();
  };
}

/** Sends a heartbeat on a connection that the caller wants to keep. @returns `STATUS CONNECTION`. */
function beatFrom({ network }: SimulatedHost, server: SimulatedAgent): Promise<string> {
  const to = { host: server.address, port: 8500 };
  return new Promise((resolve, reject) => {
    const sending = request({
      ...to,
      method: 'PUT',
      path: '/v1/agent/check/pass/service:web',
      headers: { connection: 'keep-alive' },
      createConnection: () => streamSocket(network.stream(0).connect(to, { timeoutMs: 5000 })),
    });
    sending.on('error', reject).on('response', ({ statusCode, headers }) => {
      resolve(`${statusCode} ${headers.connection}`);
      sending.destroy();
    });
    sending.end();
  });
}

test("a server that is cut off is not ready, and closes the load balancer's connections", async () => {
  await inFederation(THREE, async (scene) => {
    const { federation } = scene;
    const balancer = await new Promise<SimulatedHost>((resolve) => {
      federation.world.addNode('balancer', resolve, { address: '10.0.0.2' });
    });
    const [, follower] = await byRole(scene);
    const web = { Name: 'web', Address: '10.7.0.1', Check: { TTL: '1h' } };
    await succeed(callsOf(federation), 'PUT service/register', web);
    expect(await beatFrom(balancer, follower)).toBe('200 keep-alive');
    cutOff(scene, follower);
    await federation.sleep(15_000);
    expect((await follower.request('GET', '/v1/status/ready')).status).toBe(503);
    expect(await beatFrom(balancer, follower)).toBe('500 close');
  });
});

test('a server that is cut off fails a heartbeat early, and one in an election lets it wait', async () => {
  await inFederation(THREE, async (scene) => {
    const { federation } = scene;
    const [leader, follower] = await byRole(scene);
    const web = { Name: 'web', Address: '10.7.0.1', Check: { TTL: '1h' } };
    await succeed(callsOf(federation), 'PUT service/register', web);
    const beatWithin = (ms: number): Promise<unknown> =>
      Promise.race([
        follower.request('PUT', '/v1/agent/check/pass/service:web').then(({ status }) => status),
        federation.sleep(ms).then(() => 'waits'),
      ]);
    const heal = cutOff(scene, follower);
    // Vault's check expires 6 s after a heartbeat was due, and Vault pauses a second before it repeats one.
    expect(await beatWithin(4500)).toBe(500);
    expect(await beatWithin(100)).toBe(500);
    heal();
    await federation.sleep(15_000);
    federation.world.crash(leader.name);
    expect(await beatWithin(7000)).toBe(200);
  });
});

test('a lock with a TTL outlasts the server that created its session', async () => {
  await inFederation(THREE, async (scene) => {
    const { federation } = scene;
    const [leader, follower] = await byRole(scene);
    const kept = [
      { TTL: '5m' },
      { TTL: '5m', Checks: [] },
      { TTL: '5m', NodeChecks: ['serfHealth'] },
    ];
    const ending = [{}, { TTL: '0s' }, { TTL: '5m', Node: follower.name }];
    const ids: string[] = [];
    for (const body of [...kept, ...ending]) {
      ids.push(
        (await follower.request('PUT', '/v1/session/create', { body })).json<{ ID: string }>().ID,
      );
    }
    expect((await follower.request('PUT', `/v1/kv/lock?acquire=${ids[0]}`)).json()).toBe(true);
    federation.world.crash(follower.name);
    await federation.sleep(40_000);
    const left = (await leader.request('GET', '/v1/session/list')).json<SessionEntry[]>();
    expect(left.map(({ ID }) => ID).sort()).toEqual(ids.slice(0, kept.length).sort());
    expect((await leader.request('GET', '/v1/kv/lock')).json()).toMatchObject([
      { Session: ids[0] },
    ]);
  });
});

test('outside of callers, a session with a TTL depends on the server', async () => {
  const config = (): string => 'agentless { callers = ["10.9.0.0/24"] }';
  await inFederation({ datacenters: ['dc1'], acl: false, config }, async ({ dc1 }) => {
    await dc1.ok('PUT session/create', { TTL: '5m' });
    expect(await dc1.ok('GET session/list')).toMatchObject([{ NodeChecks: ['serfHealth'] }]);
  });
});

test('no registration fails because of an election', async () => {
  await inFederation(THREE, async (scene) => {
    const { federation, dc1 } = scene;
    const servers = await byRole(scene);
    const statuses: Promise<number>[] = [];
    let heal = (): void => undefined;
    for (let at = 0; at < 60; at += 1) {
      if (at === 6) heal = cutOff(scene, servers[0]);
      if (at === 46) heal();
      const body = { ID: `web-${at}`, Name: 'web', Address: '10.7.0.1' };
      const sent = servers[at % 3]!.request('PUT', '/v1/agent/service/register', { body });
      statuses.push(sent.then(({ status }) => status));
      await federation.sleep(100);
    }
    expect(await Promise.all(statuses)).toEqual(Array(60).fill(200));
    expect(await servedIds(dc1, 'web')).toHaveLength(60);
  });
});

test('no deregistration is lost in an election', async () => {
  await inFederation(THREE, async (scene) => {
    const { federation, dc1 } = scene;
    const servers = await byRole(scene);
    for (const { name } of servers) {
      const body = { ID: name, Name: 'web', Address: '10.7.0.1' };
      await succeed(callsOf(federation), 'PUT service/register', body);
    }
    const heal = cutOff(scene, servers[0]);
    const sent = servers.map((one) =>
      one.request('PUT', `/v1/agent/service/deregister/${one.name}`),
    );
    await federation.sleep(4000);
    heal();
    // A repetition gets 404 if the first attempt was applied after all.
    for (const { status } of await Promise.all(sent)) expect([200, 404]).toContain(status);
    expect(await servedIds(dc1, 'web')).toEqual([]);
  });
});

test('a session with a TTL keeps the checks that it names', async () => {
  await inFederation({ ...THREE, serverCount: 1 }, async ({ dc1 }) => {
    const Check = { CheckID: 'disk', Name: 'disk', Status: 'passing' };
    await dc1.ok('PUT catalog/register', { Node: 'dc1-server1', SkipNodeUpdate: true, Check });
    for (const [body, NodeChecks] of [
      [{ NodeChecks: ['serfHealth', 'disk'] }, ['serfHealth', 'disk']],
      [{ ServiceChecks: [{ ID: 'disk' }] }, ['serfHealth']],
    ]) {
      const { ID } = await dc1.ok<SessionEntry>('PUT session/create', { TTL: '5m', ...body });
      expect.soft(await dc1.ok(`GET session/info/${ID}`)).toMatchObject([{ NodeChecks }]);
    }
  });
});

test('a leader without the block takes the probed instances of the others, within their targets', async () => {
  const config = (place: AgentPlace): string =>
    place.name === 'dc1-server1' ? '' : behindBalancer(place);
  await inFederation({ ...THREE, config }, async (scene) => {
    const { federation, dc1, until } = scene;
    await until(async () => {
      const [leader] = await byRole(scene);
      if (leader.name === 'dc1-server1') return true;
      await dc1.ask('POST operator/raft/transfer-leader');
      return false;
    });
    const target = addTarget(federation.world, '10.7.0.1');
    const register = async (Address: string): Promise<string> => {
      const body = { Name: 'web', Address, Check: { TCP: 'localhost:80', Interval: '5s' } };
      const server = federation.agent('dc1-server2');
      const { status, text } = await server.request('PUT', '/v1/agent/service/register', { body });
      return `${status} ${text}`;
    };
    expect(await register('10.8.0.1')).toMatch(/^400 .*is not in agentless.check_targets/);
    expect(await register('10.7.0.1')).toBe('200 ');
    await until(async () => (await servedIds(dc1, 'web')).length === 1);
    federation.world.crash('10.7.0.1');
    await until(async () => (await servedIds(dc1, 'web')).length === 0);
    expect(target.connectionCount).toBeGreaterThan(0);
  });
});
