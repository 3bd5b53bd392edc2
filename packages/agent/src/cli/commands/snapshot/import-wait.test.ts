import { expect, test } from 'vitest';
import { inFederation, type Scenario } from '../../../../test/federation/simulated-calls.js';
import { hostAt } from '../../../../test/support/agent-commands.js';
import { consulSnapshot } from '../../../../test/support/consul-snapshot.js';

const SNAPSHOT = consulSnapshot([
  [0, { Node: 'web-1', Address: '10.0.0.1', Service: { ID: 'web', Service: 'web' } }],
  [2, { Key: 'a', Value: 'x' }],
]);
const WAITS = {
  datacenters: ['dc1'],
  serverCount: 3,
  clientCount: 1,
  config: () => 'await_import = true',
};
const CALLS = [
  'GET health/service/web',
  'GET health/service/web?stale&index=1',
  'GET catalog/services',
  'GET kv/a',
  'GET query/web/execute',
  'GET connect/intentions',
  'PUT kv/a?cas=0',
  'PUT session/create',
];

function run({ federation }: Scenario, line: string) {
  const host = hostAt(federation.agent('dc1'));
  host.files['c.snap'] = SNAPSHOT;
  return host.run(...line.split(' '));
}

async function expectWaiting({ federation }: Scenario): Promise<void> {
  for (const agent of federation.agents) {
    for (const call of CALLS) {
      const [method = '', path] = call.split(' ');
      const { status, headers } = await agent.request(method, `/v1/${path}`, {
        token: federation.token,
      });
      expect([agent.name, call, status, headers['x-konsul-error']]).toEqual([
        agent.name,
        call,
        503,
        'AWAITING_IMPORT',
      ]);
    }
    expect(await agent.resolve('web.service.consul')).toMatchObject({ code: 'SERVFAIL' });
  }
}

test('a new datacenter gives no empty answers until its import, whatever restarts', () =>
  inFederation(WAITS, async (scenario) => {
    const { federation, dc1 } = scenario;
    await expectWaiting(scenario);
    for (const { name } of federation.agents) federation.world.crash(name);
    for (const { name } of federation.agents) federation.world.restart(name);
    await federation.sleep(30_000);
    await expectWaiting(scenario);
    expect((await run(scenario, 'snapshot import -dry-run c.snap')).code).toBe(0);
    await expectWaiting(scenario);
    expect((await run(scenario, 'snapshot import c.snap')).stdout).toContain('dc1 answers');
    expect(await dc1.ok('GET health/service/web')).toHaveLength(1);
    expect((await dc1.key('a'))?.value).toBe('x');
  }));

test('an operator can do without the import', () =>
  inFederation({ ...WAITS, serverCount: 1 }, async (scenario) => {
    expect((await run(scenario, 'migrate start-empty')).code).toBe(2);
    await expectWaiting(scenario);
    expect((await run(scenario, 'migrate start-empty -yes')).code).toBe(0);
    expect(await scenario.dc1.ok('GET health/service/web')).toEqual([]);
    expect((await run(scenario, 'migrate start-empty')).stdout).toBe('dc1 waits for no import.\n');
  }));

test('a prepared query gives no empty answer for a datacenter that waits', () =>
  inFederation(
    { config: ({ datacenter }) => `await_import = ${datacenter === 'dc2'}` },
    async ({ dc1 }) => {
      const Service = { Service: 'web', Failover: { Datacenters: ['dc2'] } };
      await dc1.ok('POST query', { Name: 'web', Service });
      expect((await dc1.ask('GET query/web/execute')).status).toBe(503);
    },
  ));
