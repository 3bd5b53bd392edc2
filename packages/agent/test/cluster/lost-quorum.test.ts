import { beforeAll, expect, test } from 'vitest';
import { eventually } from '../../../../test/support/eventually.js';
import {
  type AgentProcess,
  clusterOfThisFile,
  LASTING_LEADER,
  leaderKnownBy,
} from './cluster-harness.js';
import { askByDatagram } from './dns-client.js';
import { follow } from './runbook.js';

const cluster = await clusterOfThisFile();
const servers = cluster.servers(['127.0.6.41', '127.0.6.42', '127.0.6.43']);
const [survivor, second, third] = servers as [AgentProcess, AgentProcess, AgentProcess];
const replacement = cluster.agent({
  name: 'dc1-replacement',
  host: '127.0.6.44',
  flags: ['-server'],
  config: { ...LASTING_LEADER, retry_join: [survivor.host], retry_interval: '1s' },
});

beforeAll(async () => {
  await Promise.all(servers.map((server) => server.start()));
  await leaderKnownBy(survivor);
});

/** Checks that a datacenter without a leader still answers stale reads, DNS and `datacenter list`. */
async function answersWithoutLeader(agent: AgentProcess): Promise<void> {
  await eventually(async () => expect(await agent.get('/v1/status/leader')).toBe(''));
  const paths = ['kv/before?raw&stale', 'operator/autopilot/state', 'operator/federation'];
  for (const path of [...paths, 'snapshot?stale']) {
    const { status, headers } = await agent.http(`/v1/${path}`);
    expect([path, status, headers.get('x-consul-knownleader')]).toEqual([path, 200, 'false']);
    expect(Number(headers.get('x-consul-lastcontact'))).toBeGreaterThan(0);
  }
  const name = 'consul.service.consul';
  const { answers } = await askByDatagram({ host: agent.host, name, type: 'A' });
  expect(answers?.length).toBeGreaterThan(0);
  const { stdout } = await agent.command('datacenter', 'list');
  expect(stdout).toMatch(/^dc1 +none +leaderless .*No cluster leader; known as of \d+ s ago/m);
}

test('the survivor of three servers continues alone after a command, and accepts new servers', async () => {
  await eventually(() => survivor.put('/v1/kv/before', 'kept'));
  const early = await survivor.command('cluster', 'recover', '-yes');
  expect(early.exitCode).toBe(1);
  expect(early.stderr).toMatch(/Cannot recover, so nothing was changed/);
  await eventually(async () =>
    expect((await survivor.http('/v1/kv/before?raw&stale')).text).toBe('kept'),
  );
  // Make the survivor the leader first. That is the harder case, because a follower already records
  // when it last heard from a leader, and a leader does not.
  const { NodeID } = (await survivor.get<{ Config: { NodeID: string } }>('/v1/agent/self')).Config;
  await eventually(async () => {
    if ((await leaderKnownBy(survivor)).startsWith(survivor.host)) return;
    await survivor.put(`/v1/operator/raft/transfer-leader?id=${NodeID}`);
    throw new Error('another server leads');
  });
  await Promise.all([second.kill(), third.kill()]);
  await answersWithoutLeader(survivor);
  const planned = await eventually(async () => {
    const result = await survivor.command('cluster', 'recover');
    expect(result).toMatchObject({ exitCode: 2, stderr: '' });
    return result;
  });
  expect(planned.stdout).toMatch(
    /^These failed servers are removed from Raft: .*dc1-server-2.*dc1-server-3/m,
  );
  expect(planned.stdout).toContain('this server never received are lost');
  expect(planned.stdout).toMatch(/Nothing was changed/);
  expect(await survivor.get('/v1/status/leader')).toBe('');

  const [recovered] = await follow('Most servers of a datacenter are lost', [survivor]);
  expect(recovered?.stdout).toMatch(/There is a leader again: 127\.0\.6\.41:8300/);
  await eventually(() => survivor.put('/v1/kv/after', 'written'));
  expect((await survivor.http('/v1/kv/before?raw')).text).toBe('kept');

  await replacement.start();
  await eventually(async () => {
    const { Servers } = await survivor.get<{ Servers: { Node: string; Voter: boolean }[] }>(
      '/v1/operator/raft/configuration',
    );
    const voters = Servers.filter(({ Voter }) => Voter).map(({ Node }) => Node);
    expect(voters.sort()).toEqual(['dc1-replacement', 'dc1-server-1']);
  });
  // A new voter already has the entry on its disk, but applies it only after the leader's next message.
  await eventually(async () =>
    expect((await replacement.http('/v1/kv/after?raw&stale')).text).toBe('written'),
  );
});
