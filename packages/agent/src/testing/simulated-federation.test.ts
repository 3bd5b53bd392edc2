import { beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest';
import {
  type FederationOptions,
  type SimulatedAgent,
  type SimulatedFederation,
  simulateFederation,
} from './index.js';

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

  test('that is malformed gets the answer that the agent sends just before it closes', async () => {
    const { run, agent } = await simulateFederation(ONE);
    const answer = await run(() => agent('dc1').request('NOMETHOD', '/v1/kv/a'));
    expect(answer.status).toBe(400);
  });

  test('by fetch is reset when its agent returns from a power failure', async () => {
    const { run, agent, sleep, world } = await simulateFederation({ ...ONE, acl: false });
    const fail = async () => {
      await sleep(100);
      world.crash('dc1-server1');
      await sleep(1000);
      world.restart('dc1-server1');
    };
    const waiting = () => Promise.all([agent('dc1').fetch('/v1/kv/a?index=99999'), fail()]);
    await expect(run(waiting, 2000)).rejects.toMatchObject({ code: 'ECONNRESET' });
  });

  test('ends when its signal is aborted', async () => {
    const { run, agent, sleep } = await simulateFederation({ ...ONE, acl: false });
    const controller = new AbortController();
    void sleep(1000).then(() => controller.abort());
    const waiting = () => agent('dc1').fetch('/v1/kv/a?index=99999', { signal: controller.signal });
    await expect(run(waiting, 2000)).rejects.toMatchObject({ name: 'AbortError' });
  });
});

describe('a mistake of a test', () => {
  let federation: SimulatedFederation;
  beforeAll(async () => {
    federation = await simulateFederation({ ...ONE, config: () => undefined });
  });
  const server = () => federation.agent('dc1');

  test.each<[RegExp, () => Promise<unknown>]>([
    [/path must be a string that begins with/, () => server().request('GET', 'v1/kv/a')],
    [/Name/, () => server().request('PUT', '/v1/kv/a', { Name: 'web' } as never)],
    [/record type.*SVR/, () => server().resolve('consul.service.consul', 'SVR')],
    [/duration of sleep/, () => federation.sleep('500' as never)],
    [/argument of run/, () => federation.run(Promise.resolve() as never)],
    [/Date.now belongs to the machine/, async () => Date.now()],
    [
      /setTimeout belongs to the machine/,
      async () => {
        await (await server().fetch('/v1/status/leader')).json();
        setTimeout(() => undefined);
      },
    ],
  ])('is named: %s', async (reason, work) => {
    await expect(federation.run(work)).rejects.toThrow(reason);
  });

  test('is not hidden by the management token', async () => {
    const headers = { Authorization: 'Bearer unknown' };
    const answer = await federation.run(() => server().request('PUT', '/v1/kv/a', { headers }));
    expect(answer.status).toBe(403);
  });

  test('is not a path that fetch would escape', async () => {
    await federation.run(async () => {
      await server().request('PUT', '/v1/kv/menu/crème brûlée');
      const keys = await server().request('GET', '/v1/kv/menu?keys');
      expect(keys.json()).toEqual(['menu/crème brûlée']);
    });
  });

  test('gets a warning if it waits outside of run', async () => {
    const answer = server().request('GET', '/v1/status/leader');
    const emit = vi.spyOn(process, 'emitWarning');
    onTestFinished(() => emit.mockRestore());
    const warning = await new Promise((resolve) => emit.mockImplementation(resolve));
    expect(warning).toMatch(/GET \/v1\/status\/leader .* inside federation.run/);
    expect((await federation.run(() => answer)).status).toBe(200);
  });
});

describe('an agent', () => {
  test.each<[string, (agent: SimulatedAgent) => Promise<unknown> | undefined]>([
    ['over HTTP', ({ request }) => request('PUT', '/v1/agent/leave')],
    ['by a call', ({ running }) => running?.leave()],
  ])('that has left %s stays down', async (_, leave) => {
    const { run, agent, sleep } = await simulateFederation({ ...ONE, clientCount: 1 });
    await run(async () => {
      await leave(agent('dc1'));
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
  [{ datacenters: Array.from({ length: 256 }, (_, at) => `dc${at}`) }, /datacenters.*1 to 255/],
  [{ config: () => 'no_such_key = 1' }, /no_such_key/],
])('the options %o are refused with the reason', async (options, reason) => {
  const starting = simulateFederation({ seed: 1, ...options } as FederationOptions);
  await expect(starting).rejects.toMatchObject({
    code: 'INVALID_CONFIG',
    message: expect.stringMatching(reason),
  });
});
