import { expect, test } from 'vitest';
import { inFederation } from './simulated-calls.js';

const options = {
  datacenters: ['dc1'],
  serverCount: 1,
  clientCount: 0,
  acl: true,
  // A slow disk lengthens the time between the election and the first tokens.
  world: { disk: { syncLatency: { type: 'uniform', minMs: 100, maxMs: 101 } } },
} as const;

test('requests right after the first election wait for the first tokens', () =>
  inFederation(options, async ({ federation, dc1 }) => {
    const { world } = federation;
    world.crash('dc1-server1');
    const disk = world.disk('dc1-server1');
    for (const name of await disk.list('/data/raft/wal'))
      await disk.remove(`/data/raft/wal/${name}`);
    world.restart('dc1-server1');
    while (!(await dc1.ok('GET status/leader').catch(() => ''))) await federation.sleep(5);
    const answers = await Promise.all([
      dc1.ask('GET agent/self'),
      dc1.ask('PUT agent/service/register', { Name: 'web' }),
      dc1.ask('GET catalog/nodes?stale'),
      dc1.ask('GET acl/token/self'),
      dc1.ask('GET operator/raft/configuration?stale'),
      dc1.ask('GET operator/regions'),
      dc1.ask('PUT kv/a', 'x'),
    ]);
    expect(answers.map(({ status }) => status)).toEqual(answers.map(() => 200));
  }));
