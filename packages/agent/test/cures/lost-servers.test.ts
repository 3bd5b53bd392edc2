import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { simulateFederation } from '../../src/testing/index.js';
import { hostAt } from '../support/agent-commands.js';
import { startEmpty } from './rebuild.js';

const page = readFileSync(new URL('../../../../docs/guides/disasters.md', import.meta.url), 'utf8');

test('the runbook lists the lost servers at a client agent that can judge no token', async () => {
  const [, config, command = ''] =
    /add `(acl \{.*?\})` to .*?run `konsul (members .*?)`/s.exec(page) ?? [];
  const federation = await simulateFederation({
    seed: 1,
    datacenters: ['dc1'],
    clientCount: 1,
    config: ({ isServer }) => (isServer ? undefined : config),
  });
  await federation.run(async () => {
    federation.world.crash('dc1-server1');
    await federation.sleep(60_000);
    const host = () => hostAt(federation.agent('dc1-client1'));
    expect((await host().run('members', '-token=other')).stderr).toContain('403');
    expect((await host().run(...command.split(' '))).stdout).toMatch(/server1 .* failed +server/);
  });
});

test('with ACLs, new servers that have started too early need a restart', async () => {
  const warnings: string[] = [];
  const federation = await simulateFederation({
    seed: 1,
    datacenters: ['dc1'],
    serverCount: 5,
    clientCount: 1,
    config: ({ isServer }) =>
      `acl { tokens { agent_recovery = "SECRET" } }\n${isServer ? 'bootstrap_expect = 3' : ''}`,
    onLog: (_, line) => void (line.includes('servers that do not answer') && warnings.push(line)),
  });
  const { world, agent, sleep } = federation;
  const servers = [1, 2, 3, 4, 5].map((number) => `dc1-server${number}`);
  const replaced = servers.slice(0, 3);
  const leader = async () =>
    (await agent('dc1-server1').request('GET', '/v1/status/leader')).json();
  await federation.run(async () => {
    for (const name of servers) world.crash(name);
    await startEmpty(federation, 'dc1-server1');
    await sleep(1000);
    // The client still lists the old servers as alive, and tells the new one.
    const joined = await hostAt(agent('dc1-client1')).run('join', '-token=SECRET', '10.1.0.1');
    expect(joined.stdout).toContain('Success');
    for (const name of replaced.slice(1)) await startEmpty(federation, name);
    await sleep(60_000);
    expect(await leader()).toBe('');
    for (const name of ['dc1-client1', 'dc1-server1']) {
      for (const token of ['SECRET', federation.token]) {
        const host = hostAt(agent(name));
        expect((await host.run('force-leave', `-token=${token}`, 'dc1-server5')).code).toBe(1);
      }
    }
    expect(warnings[0]).toContain('restart all new servers');
    expect(page).toContain('restart all new servers');
    for (const name of replaced) world.crash(name, { type: 'process' });
    for (const name of replaced) world.restart(name);
    await sleep(20_000);
    expect(await leader()).not.toBe('');
  });
});
