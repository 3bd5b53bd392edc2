import type * as api from '@konsul/client/api';
import { expect, test } from 'vitest';
import type { SimulatedAgent } from '../../src/testing/index.js';
import { inFederation, type Scenario } from '../federation/simulated-calls.js';
import { addSecondCluster } from '../support/second-cluster.js';
import { cure, type Typed, type } from './operator.js';

const PAIR = { seed: 1, topology: 'areas', datacenters: ['dc1', 'dc2'], acl: false } as const;
const HUB = { ...PAIR, topology: 'hub', datacenters: ['dc1', 'dc2', 'dc3'] } as const;
const BOTH = /at 10\.2\.0\.1:8300 is admitted; .*at 10\.200\.0\.1:8300 is a duplicate/;

/** Starts a second site with the name dc2, and links it with the datacenter of that number. */
async function secondSite(
  { federation, until }: Scenario,
  peer = 1,
  number = 1,
): Promise<SimulatedAgent> {
  const hcl = 'primary_datacenter = ""';
  const site = await addSecondCluster(federation, PAIR, { datacenter: 'dc2', hcl, number });
  await federation.sleep(2000);
  const body = { PeerDatacenter: `dc${peer}`, RetryJoin: [`10.${peer}.0.1`] };
  await until(
    async () => (await site.request('POST', '/v1/operator/area', { body })).status === 200,
  );
  return site;
}

async function clustersAt(agent: SimulatedAgent): Promise<api.DatacenterCluster[]> {
  const all = (await agent.request('GET', '/v1/operator/clusters')).json<api.DatacenterCluster[]>();
  return all.filter(({ Datacenter }) => Datacenter === 'dc2');
}

function untilShown({ until }: Scenario, agent: SimulatedAgent, statuses: string): Promise<void> {
  return until(async () => (await clustersAt(agent)).map((one) => one.Status).join() === statuses);
}

async function causesAt(agent: SimulatedAgent, name: string) {
  const answer = await agent.request('GET', `/v1/internal/explain/${name}`);
  return answer.json<api.Explanation>().Causes;
}

async function admitOriginal({ federation }: Scenario): Promise<Typed> {
  const [original] = await clustersAt(federation.agent('dc1'));
  const values = { DATACENTER: 'DC2', CLUSTER: original?.ID ?? '' };
  const command = 'konsul datacenter admit DATACENTER CLUSTER';
  return { command, at: 'dc1', values, more: ['-yes'] };
}

test('each side names a second site and the first, and none advises deleting data', () =>
  inFederation(PAIR, async (scenario) => {
    const { federation, dc1 } = scenario;
    const backup = (await dc1.ask('GET snapshot')).bytes;
    const site = await secondSite(scenario);
    await untilShown(scenario, site, 'admitted,duplicate');
    await dc1.ok('PUT snapshot', backup);
    await federation.sleep(2000);
    for (const [agent, name, cause] of [
      [site, 'dc1', 'name-conflict'],
      [site, 'dc2', 'datacenter-shut-out'],
      [federation.agent('dc1'), 'dc2', 'duplicate-datacenter'],
      [federation.agent('dc2'), 'dc2', 'duplicate-datacenter'],
    ] as const) {
      const causes = await causesAt(agent, name);
      expect(causes.find(({ Cause }) => Cause === cause)?.Evidence.join(), cause).toMatch(BOTH);
      expect(JSON.stringify(causes)).not.toContain('empty its data');
    }
    expect((await site.request('PUT', '/v1/kv/global/a')).text).toMatch(BOTH);
    expect((await dc1.ask('PUT operator/clusters/admit?name=dc2&cluster=typo')).status).toBe(404);
    const listing = await type(scenario, { command: 'konsul datacenter clusters', at: 'dc1' });
    expect(listing).toMatch(/dc2 +\w{16} +duplicate +10\.200\.0\.1:8300/);
    await cure(scenario, {
      cause: 'duplicate-datacenter',
      at: 'dc1',
      name: 'dc2',
      steps: [await admitOriginal(scenario)],
      finish: async (printed) => expect(printed).toContain('Confirmed by: dc2.'),
    });
  }));

test.each([
  { cause: 'duplicate-datacenter', at: 'dc1' },
  { cause: 'datacenter-shut-out', at: 'dc2' },
])('an original that returns after its replacement is admitted: $cause', ({ cause, at }) =>
  inFederation(PAIR, async (scenario) => {
    const { world, agent, sleep } = scenario.federation;
    world.crash('dc2-server1');
    await secondSite(scenario);
    await untilShown(scenario, agent('dc1'), 'replaced,admitted');
    world.restart('dc2-server1');
    await sleep(10_000);
    await untilShown(scenario, agent('dc2'), 'replaced,admitted');
    expect(JSON.stringify(await causesAt(agent('dc2'), 'dc2'))).not.toContain('promote');
    await cure(scenario, { cause, at, name: 'dc2', steps: [await admitOriginal(scenario)] });
  }),
);

test('an original that was down while an erased copy took its place is admitted: name-conflict', () =>
  inFederation(PAIR, async (scenario) => {
    const { world, agent, sleep } = scenario.federation;
    world.crash('dc2-server1');
    const site = await secondSite(scenario);
    await untilShown(scenario, agent('dc1'), 'replaced,admitted');
    world.crash(site.name);
    await sleep(90_000);
    world.restart('dc2-server1');
    await sleep(15_000);
    const steps = [await admitOriginal(scenario)];
    await cure(scenario, { cause: 'name-conflict', at: 'dc1', name: 'dc2', steps });
  }));

test('a primary that is shut out advises -isolated before admit, and no removal of its members', () =>
  inFederation(PAIR, async ({ federation, dc1, until }) => {
    const { world, agent, sleep } = federation;
    const backup = (await dc1.ask('GET snapshot')).bytes;
    const copy = await addSecondCluster(federation, PAIR, { datacenter: 'dc1' });
    await sleep(2000);
    await until(
      async () =>
        (await copy.request('PUT', '/v1/snapshot?recover', { body: backup })).status === 200,
    );
    await sleep(70_000);
    const refusal = await copy.request('PUT', '/v1/kv/global/a');
    expect(refusal.text).toMatch(/-isolated.*datacenter admit.*shuts out the admitted one/);
    const causes = await causesAt(copy, 'dc1');
    expect(causes.map(({ Cause }) => Cause)).toContain('datacenter-shut-out');
    const { text } = await copy.request('GET', '/v1/operator/federation');
    const checks = await copy.request('GET', '/v1/agent/checks');
    expect(JSON.stringify(causes) + text + checks.text).not.toContain('datacenter remove');

    // The alert ends with its cause.
    expect(JSON.stringify(await causesAt(agent('dc2'), 'dc1'))).toContain('duplicate-datacenter');
    world.crash(copy.name);
    await sleep(120_000);
    for (const at of ['dc1', 'dc2']) expect(await causesAt(agent(at), 'dc1'), at).toEqual([]);
  }));

test('a client agent without servers calls another datacenter again once a duplicate has stopped', () => {
  const options = { ...PAIR, topology: 'wan', clientCount: 1 } as const;
  return inFederation(options, async ({ federation, dc2, until }) => {
    const { world, agent, sleep } = federation;
    await dc2.ok('PUT kv/k?dc=dc1', 'v');
    const copy = await addSecondCluster(federation, options, { datacenter: 'dc2' });
    await sleep(60_000);
    expect((await clustersAt(agent('dc1'))).at(-1)?.Status).toBe('duplicate');
    world.crash('dc2-server1');
    expect((await dc2.ask('GET kv/k?dc=dc1')).status).toBe(500);
    world.crash(copy.name);
    await sleep(45_000);
    await until(async () => (await dc2.ask('GET kv/k?dc=dc1')).status === 200);
  });
});

test('a spoke knows the other members also if its hub relays nothing', () =>
  inFederation(PAIR, async (scenario) => {
    const { federation, dc1, until } = scenario;
    const dc3 = await addSecondCluster(federation, PAIR, { datacenter: 'dc3' });
    await dc1.ok('POST operator/area', { PeerDatacenter: 'dc3' });
    await federation.sleep(2000);
    const body = { PeerDatacenter: 'dc1', RetryJoin: ['10.1.0.1'] };
    await dc3.request('POST', '/v1/operator/area', { body });
    await until(async () => (await clustersAt(dc3)).length === 1);
    expect((await dc3.request('GET', '/v1/kv/a?dc=dc2')).status).not.toBe(404);
  }));

test("a staging that stands alone does not take the primary's name during its outage", () => {
  const options = { ...PAIR, topology: 'wan' } as const;
  return inFederation(options, async ({ federation, dc2, until }) => {
    const { world, agent, sleep, namesIn } = federation;
    const staging = await addSecondCluster(federation, options, { datacenter: 'dc1' });
    const heal = world.partition([[staging.name], namesIn('dc1', 'dc2')]);
    await sleep(60_000);
    world.crash('dc1-server1');
    await sleep(5000);
    heal();
    await sleep(45_000);
    expect(JSON.stringify(await causesAt(agent('dc2'), 'dc1'))).toContain('another federation');
    world.restart('dc1-server1');
    await until(async () => (await dc2.ask('PUT kv/global/a', 'real')).status === 200);
    expect((await staging.request('GET', '/v1/kv/global/a')).status).toBe(404);
  });
});

test('a cluster that was down for 40 s does not take its name back from a silent recovery', () =>
  inFederation(PAIR, async (scenario) => {
    const { world, agent, sleep } = scenario.federation;
    await sleep(10_000);
    world.crash('dc2-server1');
    const site = await secondSite(scenario);
    await untilShown(scenario, agent('dc1'), 'replaced,admitted');
    world.crash(site.name);
    await sleep(20_000);
    world.restart('dc2-server1');
    await sleep(35_000);
    expect((await clustersAt(agent('dc1'))).map((one) => one.Status)).toEqual([
      'replaced',
      'admitted',
    ]);
  }));

test('a server without kept data that starts again and again makes no duplicate', () =>
  inFederation({ ...PAIR, topology: 'wan' }, async (scenario) => {
    const { world, agent, sleep } = scenario.federation;
    for (const upMs of [300, 700, 1000, 1400, 30_000]) {
      world.crash('dc2-server1');
      world.loseDisk('dc2-server1');
      world.restart('dc2-server1');
      await sleep(upMs);
    }
    const statuses = (await clustersAt(agent('dc1'))).map(({ Status }) => Status);
    expect(statuses.length).toBeGreaterThan(2);
    expect(statuses).toEqual([...statuses.slice(1).fill('replaced'), 'admitted']);
    expect(await causesAt(agent('dc1'), 'dc2')).toEqual([]);
  }));

test('a spoke refuses the name of a datacenter behind its hub, until that one is removed', () =>
  inFederation(HUB, async (scenario) => {
    const { federation, dc3, until } = scenario;
    const { world, agent, sleep } = federation;
    world.partition([['dc2-server1'], ['dc3-server1']]);
    await sleep(6000);
    await dc3.ok('POST operator/area', { PeerDatacenter: 'dc2' });
    const site = await secondSite(scenario, 3);
    await untilShown(scenario, agent('dc1'), 'admitted,duplicate');
    await dc3.ok('PUT kv/where?dc=dc2', 'first');
    expect((await scenario.dc2.key('where'))?.value).toBe('first');

    world.crash('dc2-server1');
    const values = { NAME: 'dc2' };
    await type(scenario, { command: 'datacenter remove NAME', at: 'dc1', values, more: ['-yes'] });
    await site.request('PUT', '/v1/kv/where', { body: 'second' });
    await until(async () => (await dc3.ask('GET kv/where?dc=dc2&raw')).text === 'second');
  }));

test("a spoke is not told that the hub's server cannot be joined while another spoke is down", () =>
  inFederation(PAIR, async ({ federation, dc1 }) => {
    await dc1.ok('POST operator/area', { PeerDatacenter: 'dc3', RetryJoin: ['10.3.0.1'] });
    await federation.sleep(25_000);
    expect((await causesAt(federation.agent('dc2'), 'dc1')).map(({ Text }) => Text)).toEqual([
      'one of the pools or areas on dc1-server1 cannot be joined',
    ]);
  }));

test('a check that a restart interrupts is finished, and deleting an area keeps its result', () =>
  inFederation({ ...PAIR, datacenters: ['dc1'] }, async (scenario) => {
    const { federation, dc1 } = scenario;
    const { world, agent, sleep } = federation;
    const link = () => dc1.ok<{ ID: string }>('POST operator/area', { PeerDatacenter: 'dc2' });
    const unused = await link();
    const first = await secondSite(scenario);
    await untilShown(scenario, agent('dc1'), 'admitted');
    await dc1.ok(`DELETE operator/area/${unused.ID}`);
    expect(await clustersAt(agent('dc1'))).toEqual([]);

    const { ID } = await link();
    await untilShown(scenario, agent('dc1'), 'admitted');
    world.crash(first.name);
    const second = await secondSite(scenario, 1, 2);
    await untilShown(scenario, agent('dc1'), 'admitted,checking');
    for (const name of [second.name, 'dc1-server1']) world.crash(name);
    for (const name of [first.name, 'dc1-server1']) world.restart(name);
    await sleep(2000);
    await untilShown(scenario, agent('dc1'), 'admitted,duplicate');
    await dc1.ok(`DELETE operator/area/${ID}`);
    expect(await clustersAt(agent('dc1'))).toHaveLength(2);
  }));
