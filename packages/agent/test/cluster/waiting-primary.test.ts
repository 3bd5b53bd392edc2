import { beforeAll, expect, test } from 'vitest';
import { eventually } from '../../../../test/support/eventually.js';
import { type AgentProcess, clusterOfThisFile } from './cluster-harness.js';
import { foundFederation, untilInSync } from './federation-steps.js';

interface DatacenterStatus {
  readonly Primary: string;
  readonly State: string;
  readonly Reason: string;
  readonly SetAside: number;
}

const cluster = await clusterOfThisFile();
const hosts = ['127.0.31.1', '127.0.31.2'] as const;
const [first, second] = hosts.map((host, at) =>
  cluster.agent({
    name: `dc${at + 1}-server`,
    host,
    flags: ['-server', '-bootstrap-expect=1', `-datacenter=dc${at + 1}`],
    config: {
      primary_datacenter: 'dc1',
      retry_join_wan: hosts.filter((other) => other !== host),
      retry_interval_wan: '1s',
      gossip_wan: { probe_interval: '1s', probe_timeout: '500ms', suspicion_mult: 4 },
    },
  }),
) as [AgentProcess, AgentProcess];

const status = (agent: AgentProcess): Promise<DatacenterStatus> =>
  agent.get<DatacenterStatus>('/v1/operator/federation');
const expectValue = (agent: AgentProcess, key: string, value: string): Promise<void> =>
  eventually(async () => expect((await agent.http(`/v1/kv/global/${key}?raw`)).text).toBe(value));

beforeAll(async () => {
  await Promise.all(cluster.agents.map((agent) => agent.start()));
  await foundFederation(first);
  await untilInSync(second);
});

test('a restored primary that waits for a dead datacenter continues with -force, and loses nothing', async () => {
  await first.put('/v1/kv/global/early', 'saved');
  const saved = await first.commandIn(cluster.directory, 'backup', 'create', 'dc1.tgz');
  expect(saved).toMatchObject({ exitCode: 0 });
  await first.put('/v1/kv/global/late', 'not saved');
  await expectValue(second, 'late', 'not saved');
  await second.kill();
  const restored = await first.commandIn(cluster.directory, 'backup', 'restore', '-yes', 'dc1.tgz');
  expect(restored).toMatchObject({ exitCode: 0 });
  await eventually(async () =>
    expect(await status(first)).toMatchObject({ State: 'closed', Reason: 'restored' }),
  );

  const planned = await first.command('cluster', 'reconcile');
  expect(planned).toMatchObject({ exitCode: 2, stderr: '' });
  expect(planned.stdout).toMatch(/^dc1 takes no global writes: it waits for dc2\./m);
  expect(await status(first)).toMatchObject({ State: 'closed' });

  const forced = await first.command('cluster', 'reconcile', '-force');
  expect(forced.stdout).toMatch(/^All datacenters that answer are in sync with dc1\.$/m);
  // The exit code is 1 because one datacenter could not be asked.
  expect(forced).toMatchObject({ exitCode: 1, stderr: '' });
  expect(await status(first)).toMatchObject({ Primary: 'dc1', State: 'open' });
  expect(await first.put('/v1/kv/global/next', 'forced')).toBe('true');

  await second.start();
  for (const agent of cluster.agents) {
    await expectValue(agent, 'early', 'saved');
    await expectValue(agent, 'late', 'not saved');
    await expectValue(agent, 'next', 'forced');
  }
  const whole = await first.command('cluster', 'reconcile', '-force');
  expect(whole).toMatchObject({ exitCode: 0, stderr: '' });
  expect(await status(second)).toMatchObject({ State: 'level', SetAside: 0 });
});
