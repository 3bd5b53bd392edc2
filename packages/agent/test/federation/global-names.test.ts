import type { RecordType } from 'dns-packet';
import { expect, test } from 'vitest';
import { eventually } from '../../../../test-support/eventually.js';
import { askByStream } from '../cluster/dns-client.js';
import { start, stopAgentsAfterEach, type TestAgent } from './agents.js';

stopAgentsAfterEach();

const HOSTS = ['127.0.79.1', '127.0.79.2', '127.0.79.3'] as const;
const NAME = 'web.service.global.consul';

async function answersOf({ host }: TestAgent, type: RecordType): Promise<readonly unknown[]> {
  const { answers = [] } = await askByStream({ host, name: NAME, type });
  return answers.map((answer) => ('data' in answer ? answer.data : undefined));
}

test('a global name leads to all datacenters, own instances first, and drops lost ones', async () => {
  const datacenters = ['dc1', 'dc2', 'dc3'];
  const servers = await Promise.all(
    HOSTS.map((host, at) => start({ host, datacenter: datacenters[at] ?? '' })),
  );
  const [here, second, third] = servers as [TestAgent, TestAgent, TestAgent];
  const client = await start({
    host: '127.0.79.4',
    isClient: true,
    hcl: `retry_join = ["${here.host}"]`,
  });
  for (const other of [second, third]) await here.put(`/v1/agent/join/${other.host}?wan=1`);
  for (const server of servers) {
    const service = { Name: 'web', Port: 80 };
    expect(await server.put('/v1/agent/service/register', service)).toMatchObject({ status: 200 });
  }
  await eventually(async () => {
    for (const agent of [here, client]) {
      const [first, ...others] = await answersOf(agent, 'A');
      expect([first, ...others.sort()]).toEqual(HOSTS);
    }
  });
  // Answers leave out a datacenter that is silent for a moment, so poll these, too.
  await eventually(async () => {
    const records = (await answersOf(here, 'SRV')) as { priority: number; target: string }[];
    expect(records.map(({ priority }) => priority)).toEqual([1, 2, 3]);
    const found = await here.get<{ Node: { Datacenter: string } }[]>(
      '/v1/health/service/web?dc=*&passing',
    );
    expect(found.map(({ Node }) => Node.Datacenter).sort()).toEqual(datacenters);
  });

  await third.stop();
  await eventually(async () => expect(await answersOf(client, 'A')).toEqual(HOSTS.slice(0, 2)));
  await second.stop();
  await eventually(async () => expect(await answersOf(client, 'A')).toEqual(HOSTS.slice(0, 1)));
});
