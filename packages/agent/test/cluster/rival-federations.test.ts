import { rm } from 'node:fs/promises';
import { beforeAll, expect, test } from 'vitest';
import { eventually } from '../../../../test-support/eventually.js';
import { type AgentProcess, clusterOfThisFile, leaderKnownBy } from './cluster-harness.js';

const FEDERATION = '/v1/operator/federation';
const firstHost = '127.0.50.1';

const cluster = await clusterOfThisFile();
const serverOf = (name: string, host: string, config: Readonly<Record<string, string>>) =>
  cluster.agent({
    name,
    host,
    flags: ['-server', '-bootstrap-expect=1', `-datacenter=${name}`],
    config: {
      ...config,
      ...(host === firstHost ? {} : { retry_join_wan: [firstHost], retry_interval_wan: '1s' }),
    },
  });
const first = serverOf('dc1', firstHost, { primary_datacenter: 'dc1' });
const second = serverOf('dc2', '127.0.50.2', { primary_datacenter: 'dc1' });
const misled = serverOf('dc3', '127.0.50.3', { primary_datacenter: 'dcl' });

/**
 * Creates a federation explicitly. Otherwise the primary would first wait to see whether a
 * federation already exists.
 */
async function found(agent: AgentProcess): Promise<void> {
  await leaderKnownBy(agent);
  await agent.put(`${FEDERATION}/found`);
}

beforeAll(async () => {
  await Promise.all(cluster.agents.map((agent) => agent.start()));
  await found(first);
  await eventually(async () => {
    expect(await second.get(FEDERATION)).toMatchObject({ State: 'level' });
  });
});

test('if primary_datacenter is misspelled, the message names the setting', async () => {
  const LastError = expect.stringMatching(/"dcl", which primary_datacenter names, cannot be found/);
  expect(await misled.get(FEDERATION)).toMatchObject({ Role: 'none', LastError });
  await eventually(async () =>
    expect(await misled.log()).toMatch(/\[WARN\].*"dcl", which primary/),
  );
});

test('a primary that lost its data and founded a new federation rejoins by the command that is shown', async () => {
  await second.put('/v1/kv/global/motd', 'hello');
  await first.kill();
  expect(await second.command('datacenter', 'promote', '-yes')).toMatchObject({ exitCode: 0 });
  await rm(first.dataDirectory, { recursive: true });
  await first.start();
  await found(first);
  await first.command('join', '-wan', second.host);

  const advice = /"datacenter federate -primary=dc2" at dc1/;
  await eventually(async () => {
    const { exitCode, stdout } = await first.command('cluster', 'reconcile', '-yes');
    expect(exitCode).toBe(1);
    expect(stdout).toMatch(advice);
  });
  for (const agent of [first, second]) {
    expect((await agent.command('datacenter', 'list')).stdout).toMatch(advice);
  }
  const joined = await first.command('datacenter', 'federate', '-primary=dc2', '-yes');
  expect(joined).toMatchObject({ exitCode: 0, stderr: '' });
  await eventually(async () => {
    expect(await first.command('cluster', 'reconcile', '-yes')).toMatchObject({ exitCode: 0 });
  });
  expect((await first.http('/v1/kv/global/motd?raw')).text).toBe('hello');
});
