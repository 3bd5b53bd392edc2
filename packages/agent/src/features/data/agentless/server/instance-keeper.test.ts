import { expect, test } from 'vitest';
import { simulateFederation } from '../../../../testing/index.js';

test('an instance passes, expires, is hidden, and returns with its next heartbeat', async () => {
  const federation = await simulateFederation({
    seed: 1,
    datacenters: ['dc1'],
    serverCount: 1,
    config: () => 'agentless { callers = ["10.0.0.1/32"] }',
  });
  const server = federation.agent('dc1');
  const put = async (path: string, body?: unknown): Promise<number> =>
    (await server.request('PUT', `/v1/agent/${path}`, { body })).status;
  const statuses = async (): Promise<string[]> =>
    (await server.request('GET', '/v1/health/checks/web'))
      .json<{ Status: string }[]>()
      .map(({ Status }) => Status);
  await federation.run(async () => {
    const service = { Name: 'web', Address: '10.7.0.1', Check: { TTL: '5s' } };
    expect(await put('service/register', service)).toBe(200);
    expect(await put('check/pass/service:web')).toBe(200);
    await federation.sleep(10_500);
    expect(await statuses()).toEqual(['passing']);
    await federation.sleep(1000);
    expect(await statuses()).toEqual(['critical']);
    await federation.sleep(61_000);
    expect(await statuses()).toEqual([]);
    expect(await put('check/pass/service:web')).toBe(200);
    expect(await statuses()).toEqual(['passing']);
    expect(await put('service/deregister/web')).toBe(200);
    expect(await put('check/pass/service:web')).toBe(404);
  });
});
