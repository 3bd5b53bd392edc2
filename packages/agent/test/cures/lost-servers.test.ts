import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { simulateFederation } from '../../src/testing/index.js';
import { hostAt } from '../support/agent-commands.js';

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
