import type * as api from '@konsul/client/api';
import { type SimulatedHost, World } from '@konsul/simulation';
import { expect, test } from 'vitest';
import { planFederation } from '../../src/testing/federation-options.js';
import { addAgent, type SimulatedAgent } from '../../src/testing/simulated-agent.js';
import { loadSimulatedConfig } from '../../src/testing/simulated-config.js';
import { VirtualTime } from '../../src/testing/virtual-time.js';
import { inFederation } from '../federation/simulated-calls.js';

const VOTER = 'global_data { automatic_failover = true }';

async function explain(agent: SimulatedAgent, name = '', token?: string) {
  const options = token === undefined ? {} : { token };
  const answer = await agent.request('GET', `/v1/internal/explain/${name}`, options);
  expect(answer.status, answer.text).toBe(200);
  return answer.json() as api.Explanation;
}

const namesOf = (found: readonly api.ExplanationCause[] = []) => found.map(({ Cause }) => Cause);

/**
 * The explanations of three new servers and a client, of which the third server has `hcl`.
 *
 * @param replacesSecond - whether the third server starts just after the second has crashed.
 */
async function explainNewDatacenter(hcl: string, replacesSecond = false) {
  const plan = planFederation({
    seed: 1,
    datacenters: ['dc1'],
    serverCount: 3,
    clientCount: 1,
    acl: false,
    config: ({ name }) => (name === 'dc1-server3' ? hcl : ''),
  });
  const configured = await Promise.all(
    plan.places.map(async (place) => ({ place, config: await loadSimulatedConfig(plan, place) })),
  );
  const world = new World({ seed: 1, warnsOfRealIo: false });
  const time = new VirtualTime(world);
  const caller = await new Promise<SimulatedHost>((resolve) => {
    world.addNode('caller', resolve, { address: '10.0.0.1' });
  });
  const agents = configured.map(({ place, config }) =>
    addAgent({ world, time, plan, caller }, place, config),
  );
  return await time.run(async () => {
    if (replacesSecond) {
      world.crash('dc1-server3');
      await time.sleep(5000);
      world.crash('dc1-server2');
      world.restart('dc1-server3');
    }
    await time.sleep(15_000);
    const running = agents.filter(({ name }) => world.isRunning(name));
    return await Promise.all(running.map((agent) => explain(agent)));
  });
}

test('new servers that expect 3, 3 and 5 are named', async () => {
  for (const found of await explainNewDatacenter('bootstrap_expect = 5')) {
    expect(found.Causes[0]).toMatchObject({
      Cause: 'bootstrap-differs',
      Evidence: [
        'bootstrap_expect is 5 at dc1-server3',
        'bootstrap_expect is 3 at dc1-server1, dc1-server2',
      ],
    });
    expect(found.Notes).toBeUndefined();
    expect(JSON.stringify(found)).not.toMatch(/cluster recover|Start (the missing )?servers/);
  }
});

test('two new servers with one name are not blamed on bootstrap_expect', async () => {
  for (const found of await explainNewDatacenter('node_name = "dc1-server2"')) {
    expect(found.Causes[0]).toMatchObject({
      Cause: 'server-name-shared',
      Evidence: ['the servers at 10.1.0.2:8301 and 10.1.0.3:8301 are both named dc1-server2'],
    });
    expect(namesOf(found.Causes)).toContain('no-leader');
    expect(JSON.stringify(found)).not.toMatch(/bootstrap_expect|cluster recover/);
  }
});

test('a new server that returns at another address shares its name with nobody', async () => {
  const all = await explainNewDatacenter('node_name = "dc1-server2"', true);
  expect(all).toHaveLength(3);
  for (const found of all) {
    expect(namesOf(found.Causes)).toContain('no-leader');
    expect(namesOf(found.Causes)).not.toContain('server-name-shared');
  }
});

test('a client with another domain is a note, which names it only to those who may read it', () => {
  const config = ({ name }: { name: string }) => (name === 'dc1-client2' ? 'domain = "corp"' : '');
  return inFederation({ clientCount: 2, config }, async ({ federation, dc1 }) => {
    const at = federation.agent('dc1');
    expect(await explain(at)).toMatchObject({
      Headline: 'dc1 works, as far as was checked',
      Causes: [],
      Notes: [
        {
          Cause: 'settings-differ',
          Evidence: [
            'domain is corp at dc1-client2',
            'domain is consul at dc1-client1, dc1-server1',
          ],
        },
      ],
    });
    await dc1.ok('PUT acl/policy', { Name: 'operator', Rules: 'operator = "read"' });
    const { SecretID } = await dc1.ok<{ SecretID: string }>('PUT acl/token', {
      Policies: [{ Name: 'operator' }],
    });
    expect((await explain(at, '', SecretID)).Notes?.[0]?.Evidence[0]).toBe(
      'domain is corp at 1 agent',
    );
    expect((await explain(federation.agent('dc2'))).Notes).toBeUndefined();
    await federation.agent('dc1-client2').running?.leave();
    expect((await explain(at)).Notes).toBeUndefined();
  });
});

test('failover only at the secondaries is a note everywhere, until the primary has it too', async () => {
  const datacenters = ['dc1', 'dc2', 'dc3'];
  const fixed = `${VOTER}\nglobal_data { durable_writes = true }`;
  const plan = planFederation({ seed: 1, datacenters, config: () => fixed });
  const [reloaded] = await Promise.all(plan.places.map((one) => loadSimulatedConfig(plan, one)));
  if (reloaded === undefined) throw new Error('the plan has no agent');
  const config = ({ datacenter }: { datacenter: string }) => (datacenter === 'dc1' ? '' : VOTER);
  await inFederation({ datacenters, config }, async ({ federation }) => {
    await federation.sleep(10_000);
    for (const agent of federation.agents) {
      const { Causes, Notes } = await explain(agent);
      expect(Causes).toEqual([]);
      expect(Notes).toMatchObject([
        {
          Cause: 'failover-off-at-primary',
          Evidence: [
            'global_data.automatic_failover is false at dc1',
            'global_data.automatic_failover is true at dc2, dc3',
            'the primary is dc1',
          ],
        },
      ]);
    }
    await federation.agent('dc1').running?.reload(async () => reloaded);
    await federation.sleep(15_000);
    for (const agent of federation.agents) {
      const { Causes, Notes } = await explain(agent);
      expect(Causes).toEqual([]);
      expect(Notes?.flatMap(({ Evidence }) => Evidence)).toEqual([
        'global_data.durable_writes is true at dc1',
        'global_data.durable_writes is unset at dc2, dc3',
      ]);
    }
  });
});

test.each([1, 3])('hanging disks at %i servers of the primary are named', (serverCount) =>
  inFederation({ serverCount }, async ({ federation, dc1, until }) => {
    const resumes = federation.namesIn('dc1').map((one) => federation.world.disk(one).stallSyncs());
    const writing = dc1.ask('PUT kv/a', 'b').catch(() => undefined);
    await federation.sleep(25_000);
    for (const agent of ['dc1', 'dc2'].map(federation.agent)) {
      const found = await explain(agent, 'dc1');
      expect(found.Causes[0]?.Cause).toBe('disk-stalled');
      expect(JSON.stringify(found)).not.toMatch(
        /cluster recover|Start servers|Restore the contact|reach each other/,
      );
    }
    for (const resume of resumes) resume();
    await writing;
    await federation.sleep(10_000);
    await until(async () => (await explain(federation.agent('dc1'))).Causes.length === 0);
  }),
);

test('a datacenter that takes calls works, even if it refuses further connections', () =>
  inFederation(
    { config: () => 'limits { rpc_max_conns_per_client = 1 }' },
    async ({ federation, dc2 }) => {
      await dc2.ok('PUT kv/a?dc=dc1', 'b');
      const found = await explain(federation.agent('dc2'), 'dc1');
      expect(found.Working).toBe(true);
      expect(found.Causes[0]?.Evidence[0]).toContain('limits.rpc_max_conns_per_client');
      expect(namesOf((await explain(federation.agent('dc2'))).Causes)).not.toContain(
        'primary-unreachable',
      );
    },
  ));
