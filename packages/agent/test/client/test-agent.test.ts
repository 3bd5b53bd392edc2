import { Resolver } from 'node:dns/promises';
import { createServer } from 'node:http';
import { createClient } from '@konsul/client';
import { expect, onTestFinished, test } from 'vitest';
import { startTestAgent, type TestAgentOptions } from '../../src/testing/index.js';

async function started(options?: TestAgentOptions) {
  const agent = await startTestAgent(options);
  onTestFinished(() => agent.stop());
  return agent;
}

test('several test agents run side by side, and are ready at once', async () => {
  const agents = await Promise.all([started(), started(), started({ acl: true })]);
  for (const { client, address } of agents) {
    expect(await client.call('PUT /v1/session/create')).toHaveProperty('ID');
    expect(await client.kv.put('own', address, { cas: 0 })).toBe(true);
  }
});

test('with acl, only its token may write', async () => {
  const { address, env } = await started({ acl: true });
  const anonymous = createClient({ agent: address, env: {} });
  await expect(anonymous.kv.put('a', '')).rejects.toMatchObject({ code: 'DENIED' });
  expect(await createClient({ env }).kv.put('a', '')).toBe(true);
});

test('a server that is about to listen is registered, and found by DNS', async () => {
  const { client, dnsPort } = await started({ config: 'datacenter = "north"' });
  const server = createServer().listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await client.register({ name: 'orders', server });
  const resolver = new Resolver();
  resolver.setServers([`127.0.0.1:${dnsPort}`]);
  await expect
    .poll(() => resolver.resolveSrv('orders.service.north.consul'))
    .toMatchObject([{ port: (server.address() as { port: number }).port }]);
});

test('a wrong configuration is refused, and a stopped agent frees its port', async () => {
  await expect(startTestAgent({ config: 'colour = 1' })).rejects.toThrow(/colour/);
  const { address, stop } = await startTestAgent();
  await stop();
  await expect(createClient({ agent: address, env: {} }).kv.get('a')).rejects.toThrow(
    'ECONNREFUSED',
  );
});

test('a global lock is a session’s lock in a datacenter that stands alone', async () => {
  await using agent = await startTestAgent();
  const key = 'global/cron';
  const { client } = agent;
  const asking = client.call('GET /v1/global/lock/*key', { params: { key } });
  await expect(asking).rejects.toMatchObject({ code: 'NOT_FEDERATED' });
  await using lock = await client.lock(key);
  expect(lock.fencingToken).toBe((await client.kv.get(key))?.modifyIndex);
});
