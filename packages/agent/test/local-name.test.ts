import { expect, test } from 'vitest';
import { DatacenterCalls, inFederation } from './federation/simulated-calls.js';
import { hostAt } from './support/agent-commands.js';

test('the name local keeps meaning a datacenter that is gone, also after a restart', () =>
  inFederation({ datacenters: ['dc1', 'local'], acl: false, clientCount: 1 }, async (scenario) => {
    const { dc1, federation, until } = scenario;
    const server = new DatacenterCalls(federation, 'dc1-server1');
    const expectRefusal = async () => {
      for (const agent of [dc1, server]) {
        expect((await agent.ask('DELETE kv/app/?recurse&dc=local')).status).toBe(500);
        const node = { Datacenter: 'local', Node: 'dc1-client1' };
        expect((await agent.ask('PUT catalog/deregister', node)).status).toBe(500);
      }
      expect(await dc1.key('app/a')).toMatchObject({ value: 'own' });
      const answer = await federation.agent('dc1').resolve('consul.service.local.consul');
      expect(JSON.stringify(answer)).not.toContain('10.1.0.1');
      expect(await dc1.ok('GET catalog/datacenters')).toEqual(['dc1']);
    };
    await dc1.ok('PUT kv/app/a', 'own');
    const host = hostAt(federation.agent('dc1'));
    await host.run('snapshot', 'save', '-datacenter=local', 'a.snap');
    await federation.agent('local-server1').running?.leave();
    await federation.sleep(2_000);
    await expectRefusal();

    const { Epoch } = await dc1.ok<{ Epoch: number }>('GET operator/federation');
    await dc1.ok(`PUT operator/federation/remove?name=local&epoch=${Epoch}`);
    federation.world.crash('dc1-server1', { type: 'power' });
    federation.world.restart('dc1-server1');
    await until(async () => (await dc1.ask('GET kv/app/a')).status === 200);
    await expectRefusal();

    const plan = await host.run(
      ...'backup restore -dry-run -datacenter=local -file=a.snap'.split(' '),
    );
    expect(plan.stderr).toContain('No path to datacenter');
    expect(plan.stderr).not.toContain('the target is "dc1"');
  }));
