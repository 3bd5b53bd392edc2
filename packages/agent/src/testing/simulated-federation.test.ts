import { describe, expect, test } from 'vitest';
import { type FederationOptions, simulateFederation } from './index.js';

const ONE = { seed: 1, datacenters: ['dc1'] };

test.each(['wan', 'areas', 'hub'] as const)(
  'datacenters linked by %s share global data, and answer for each other over HTTP and DNS',
  async (topology) => {
    const { run, agent, sleep } = await simulateFederation({ seed: 1, topology, clientCount: 1 });
    await run(async () => {
      const service = { Name: 'web', Port: 80 };
      await agent('dc3').request('PUT', '/v1/agent/service/register', { body: service });
      await agent('dc3').request('PUT', '/v1/kv/global/a', { body: 'x' });
      await sleep(500);
      expect((await agent('dc2').request('GET', '/v1/kv/global/a?raw')).text).toBe('x');
      expect((await agent('dc2').fetch('/v1/kv/global/a')).status).toBe(403);
      const far = await agent('dc2').request('GET', '/v1/catalog/service/web?dc=dc3');
      expect(far.json()).toMatchObject([{ Node: 'dc3-client1' }]);
      expect(far.headers['x-konsul-route']).toBe(topology === 'hub' ? 'dc1 dc3' : 'dc3');
      expect(await agent('dc2').resolve('web.service.dc3.consul')).toMatchObject({
        code: 'NOERROR',
        answers: [{ type: 'A', data: '10.3.1.1' }],
      });
    });
  },
);

test('a seed gives the same trace again, with ids, a backup, a restore and a power failure', async () => {
  const traceOf = async (seed: number): Promise<string> => {
    const { run, agent, world, sleep } = await simulateFederation({
      seed,
      datacenters: ['a', 'b'],
    });
    await run(async () => {
      const ask = agent('b').request;
      await ask('PUT', '/v1/acl/token', { body: {} });
      await ask('PUT', '/v1/kv/k', { body: 'saved' });
      const { bytes } = await ask('GET', '/v1/snapshot');
      await ask('PUT', '/v1/kv/k', { body: 'later' });
      expect((await ask('PUT', '/v1/snapshot', { body: bytes })).status).toBe(200);
      world.crash('b-server1');
      world.restart('b-server1');
      await sleep(2000);
      expect((await ask('GET', '/v1/kv/k?raw')).text).toBe('saved');
    });
    return world.traceHash();
  };
  const first = await traceOf(1);
  expect(await traceOf(1)).toBe(first);
  expect(await traceOf(2)).not.toBe(first);
});

test('explanations, automatic backups and a recovery use nothing of the real machine', async () => {
  const lines: string[] = [];
  const { run, agent, world, sleep } = await simulateFederation({
    seed: 1,
    datacenters: ['dc1', 'dc2'],
    serverCount: 2,
    config: () => 'backup { interval = "1m" }',
    onLog: (_, line) => lines.push(line),
  });
  await run(async () => {
    const ask = agent('dc2-server1').request;
    await sleep(3000);
    expect(await world.disk('dc2-server1').list('/data/backups')).toHaveLength(1);
    world.crash('dc2-server2');
    await sleep(10_000);
    expect((await ask('GET', '/v1/internal/explain/datacenter/dc2')).text).toMatch(
      /10.2.0.2 does not answer/,
    );
    expect((await ask('PUT', '/v1/operator/raft/recover')).status).toBe(200);
    await sleep(5000);
    expect((await ask('PUT', '/v1/kv/a')).text).toBe('true');
  });
  expect(lines.filter((line) => line.includes('belongs to the machine'))).toEqual([]);
});

describe('a request', () => {
  test('says whether it may have arrived', async () => {
    const { run, agent, world } = await simulateFederation(ONE);
    const ask = () => agent('dc1').request('PUT', '/v1/kv/a', { timeoutMs: 1000 });
    world.pause('dc1-server1');
    await expect(run(ask)).rejects.toMatchObject({ code: 'ETIMEDOUT' });
    world.crash('dc1-server1', { type: 'process' });
    await expect(run(ask)).rejects.toMatchObject({ code: 'ECONNREFUSED' });
  });

  test('carries large bodies in both directions', async () => {
    const { run, agent } = await simulateFederation({ ...ONE, acl: false });
    const body = Buffer.alloc(500_000, 'abc');
    await run(async () => {
      await agent('dc1').fetch(new Request('http://any/v1/kv/a', { method: 'PUT', body }));
      const answer = await agent('dc1').fetch('http://any/v1/kv/a?raw');
      expect(body.equals(new Uint8Array(await answer.arrayBuffer()))).toBe(true);
    });
  });

  test('ends when its signal is aborted', async () => {
    const { run, agent, sleep } = await simulateFederation({ ...ONE, acl: false });
    const controller = new AbortController();
    void sleep(1000).then(() => controller.abort());
    const waiting = () => agent('dc1').fetch('/v1/kv/a?index=99999', { signal: controller.signal });
    await expect(run(waiting, 2000)).rejects.toMatchObject({ name: 'AbortError' });
  });
});

describe('an agent', () => {
  test('that has left stays down', async () => {
    const { run, agent, sleep } = await simulateFederation({ ...ONE, clientCount: 1 });
    await run(async () => {
      expect((await agent('dc1').request('PUT', '/v1/agent/leave')).status).toBe(200);
      await sleep(10_000);
    });
    expect(agent('dc1').exits).toMatchObject([{ exitCode: 0 }]);
    expect(agent('dc1').running).toBeUndefined();
  });

  test('that cannot start is started again until it can', async () => {
    const { run, agent, world, sleep } = await simulateFederation(ONE);
    const repair = world.disk('dc1-server1').inject({ operation: 'read', code: 'EIO' });
    world.crash('dc1-server1');
    world.restart('dc1-server1');
    await run(() => sleep(3000));
    expect(agent('dc1').exits[1]).toMatchObject({
      exitCode: 1,
      reason: expect.stringMatching(/EIO/),
    });
    repair();
    await run(() => sleep(3000));
    expect(agent('dc1').running).toBeDefined();
  });
});

test.each([
  [{ servers: 3 }, /servers/],
  [{ serverCount: 0 }, /serverCount.*1.*9/],
  [{ datacenters: ['dc1', 'dc1'] }, /datacenters.*different names/],
  [{ config: () => 'no_such_key = 1' }, /no_such_key/],
])('the options %o are refused with the reason', async (options, reason) => {
  const starting = simulateFederation({ seed: 1, ...options } as FederationOptions);
  await expect(starting).rejects.toMatchObject({
    code: 'INVALID_CONFIG',
    message: expect.stringMatching(reason),
  });
});
