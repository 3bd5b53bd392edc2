import { expect, test } from 'vitest';
import { inFederation } from '../federation/simulated-calls.js';

const limited = (isServer: boolean, limits: string): object => ({
  datacenters: ['dc1'],
  clientCount: 2,
  acl: false,
  config: (agent: { isServer: boolean }) =>
    agent.isServer === isServer ? `limits { ${limits} }` : '',
});

test.each([
  ['server', limited(true, 'request_limits { mode = "enforcing", read_rate = 2 }'), 'dc1-client2'],
  ['client agent', limited(false, 'rpc_rate = 5, rpc_max_burst = 50'), 'dc1-client1'],
])('cached reads above the limit of a %s refuse no renewal', async (_, options, reader) => {
  await inFederation(options, async ({ federation, dc1 }) => {
    await dc1.ok('PUT kv/a', 'value');
    const { ID } = await dc1.ok<{ ID: string }>('PUT session/create', { TTL: '10s' });
    const refusals = new Set<string | undefined>();
    for (let count = 1; count <= 400; count += 1) {
      const read = federation.agent(reader).request('GET', '/v1/kv/a');
      void read.then(
        ({ status, headers }) => status === 429 && refusals.add(headers['retry-after']),
      );
      await federation.sleep(50);
      if (count % 40 !== 0) continue;
      const startedAtMs = federation.world.clock.nowMs();
      await dc1.ok(`PUT session/renew/${ID}`);
      expect(federation.world.clock.nowMs() - startedAtMs).toBeLessThan(50);
    }
    expect([...refusals]).toEqual(['1']);
  });
});

test("a lock is released although the leader's limit refuses the first attempt", async () => {
  const options = limited(true, 'request_limits { mode = "enforcing", write_rate = 1 }');
  await inFederation(options, async ({ federation, dc1 }) => {
    const server = federation.agent('dc1-server1');
    const lock = await server.createClient().lock('job');
    const put = () => server.request('PUT', '/v1/kv/a', { body: 'x' });
    while ((await put()).status === 200);
    expect(await put()).toMatchObject({ status: 503, headers: { 'retry-after': '1' } });
    await lock.release();
    expect(await dc1.ok('GET session/list')).toEqual([]);
  });
});
