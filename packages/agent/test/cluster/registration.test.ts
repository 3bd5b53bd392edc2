import { beforeAll, expect, test } from 'vitest';
import { eventually } from '../../../../test-support/eventually.js';
import { type AgentProcess, clusterOfThisFile, leaderKnownBy } from './cluster-harness.js';

const SERVICE_COUNT = 20;

const cluster = await clusterOfThisFile();
const [server] = cluster.servers(['127.0.3.171']) as [AgentProcess];
const client = cluster.client('127.0.3.172', [server]);

beforeAll(async () => {
  await Promise.all([server.start(), client.start()]);
  await leaderKnownBy(client);
  // Wait until the catalogue has the client. The client then knows its server, too.
  await eventually(() => client.get(`/v1/catalog/node/${client.name}`));
  await eventually(async () => {
    const nodes = await server.get<unknown[]>('/v1/catalog/nodes');
    expect(nodes).toHaveLength(2);
  });
});

interface Instance {
  readonly Checks: readonly { readonly CheckID: string; readonly Status: string }[];
}

const instancesOf = (name: string): Promise<readonly Instance[]> =>
  server.get(`/v1/health/service/${name}`);

test('a change is in the catalogue at once, also when another agent is asked', async () => {
  const names = Array.from({ length: SERVICE_COUNT }, (_, index) => `web-${index}`);
  const found = names.map(async (Name) => {
    await client.put('/v1/agent/service/register', { Name, Check: { TTL: '1m' } });
    const registered = (await instancesOf(Name)).length;
    await client.put(`/v1/agent/check/pass/service:${Name}`);
    const [instance] = await instancesOf(Name);
    const check = instance?.Checks.find(({ CheckID }) => CheckID === `service:${Name}`);
    await client.put(`/v1/agent/service/deregister/${Name}`);
    return [registered, check?.Status, (await instancesOf(Name)).length];
  });
  expect(await Promise.all(found)).toEqual(names.map(() => [1, 'passing', 0]));
});

test('without any server a registration is accepted, and reaches the catalogue later', async () => {
  await server.kill();
  await client.put('/v1/agent/service/register', { Name: 'late' });
  expect(Object.keys(await client.get('/v1/agent/services'))).toEqual(['late']);
  await server.start();
  await eventually(async () => expect(await instancesOf('late')).toHaveLength(1), 60_000);
});
