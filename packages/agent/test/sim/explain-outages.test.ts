// `explain` and the first page of the web interface name an outage for as long as it lasts.
import type * as api from '@konsul/client/api';
import { expect, test } from 'vitest';
import {
  type DatacenterCalls,
  inFederation,
  type Scenario,
} from '../federation/simulated-calls.js';
import { hostAt } from '../support/agent-commands.js';

/** By default, autopilot keeps as many servers as `bootstrap_expect` names. */
const THREE = {
  datacenters: ['dc1'],
  serverCount: 3,
  config: () => 'autopilot { min_quorum = 1 }',
};
const LOST = 'dc1-server3';
/** Gossip notices a crash, and autopilot removes the server, within this time. */
const REMOVAL_MS = 60_000;

const explain = (at: DatacenterCalls, name = ''): Promise<api.Explanation> =>
  at.ok(`GET internal/explain/${name}`);
const causesOf = async (at: DatacenterCalls, name = ''): Promise<string[]> =>
  (await explain(at, name)).Causes.map(({ Cause, Subject }) => `${Subject}: ${Cause}`);
const now = (at: DatacenterCalls): Promise<api.UiNow> => at.ok('GET internal/ui/now');

async function crashWithService({ federation }: Scenario): Promise<void> {
  const body = { Name: 'billing', Port: 80 };
  await federation.agent(LOST).request('PUT', '/v1/agent/service/register', { body });
  await federation.sleep(15_000);
  federation.world.crash(LOST);
  await federation.sleep(REMOVAL_MS);
}

test('a secondary without a leader is named at the primary, and no transfer is blamed', () =>
  inFederation({ serverCount: 3 }, async ({ federation, dc1, until }) => {
    const stopped = federation.namesIn('dc2').slice(1);
    for (const name of stopped) federation.world.crash(name);
    await federation.sleep(30_000);
    expect(await causesOf(dc1)).toContain('dc2: no-leader');

    await dc1.ok('PUT connect/intentions/exact?source=web&destination=db', { Action: 'deny' });
    await federation.sleep(10_000);
    for (const name of ['', 'dc2']) {
      const causes = await causesOf(dc1, name);
      expect(causes).toEqual(expect.arrayContaining(['dc2: no-leader', 'dc2: permissions-behind']));
      expect(JSON.stringify(await explain(dc1, name))).not.toMatch(/transfer|behind other/);
    }
    expect((await explain(dc1)).Verdicts?.[0]?.Title).toContain('but dc2 has no leader');

    for (const name of stopped) federation.world.restart(name);
    await until(async () => (await causesOf(dc1)).length === 0);
  }));

test('one lost secondary of several is a fault of the primary only once permissions wait for it', () =>
  inFederation(
    { datacenters: ['dc1', 'dc2', 'dc3'], serverCount: 2 },
    async ({ federation, dc1 }) => {
      federation.world.crash('dc3-server2');
      await federation.sleep(30_000);
      expect((await causesOf(dc1)).join()).not.toContain('dc3');
      await dc1.ok('PUT acl/policy', { Name: 'late' });
      await federation.sleep(10_000);
      const { Causes } = await explain(dc1);
      expect(Causes.filter(({ Subject }) => Subject === 'dc3')).toMatchObject([
        { Cause: 'no-leader' },
        { Cause: 'permissions-behind', Cure: 'Fix the causes that are listed before this one.' },
      ]);
    },
  ));

test('a crashed server is named after autopilot has removed it, until it returns', () =>
  inFederation(THREE, async (scenario) => {
    const { federation, dc1, until } = scenario;
    await crashWithService(scenario);
    const view = await now(dc1);
    expect(view.Raft.Value?.Servers).toHaveLength(2);
    expect(view.LostServers).toMatchObject([{ Name: LOST, Services: ['billing'] }]);
    expect(view.Verdict.Steps[0]?.Text).toContain(`Start ${LOST} again`);
    for (const name of ['', LOST, 'Billing']) {
      const causes = await causesOf(dc1, name);
      expect(causes).toContain(`${LOST}: server-lost`);
      expect(causes.join()).not.toMatch(/node-left|unknown/);
    }

    await dc1.ok('PUT acl/policy', { Name: 'nodes', Rules: 'node_prefix "" { policy = "read" }' });
    const tokenWith = async (Policies: readonly object[]): Promise<DatacenterCalls> =>
      dc1.as((await dc1.ok<api.AclToken>('PUT acl/token', { Policies })).SecretID);
    expect((await now(await tokenWith([{ Name: 'nodes' }]))).LostServers).toMatchObject([
      { Name: LOST, Services: [] },
    ]);
    expect((await now(await tokenWith([]))).LostServers).toEqual([]);

    federation.world.restart(LOST);
    await until(async () => (await causesOf(dc1)).length === 0);
    expect((await now(dc1)).LostServers).toEqual([]);
  }));

test('the loss of one of five servers is a warning, also for the next leader', () =>
  inFederation({ ...THREE, serverCount: 5 }, async (scenario) => {
    const { federation, dc1 } = scenario;
    await crashWithService(scenario);
    await dc1.ok('POST operator/raft/transfer-leader');
    await federation.sleep(20_000);
    const { Verdict } = await dc1.ok<api.UiServers>('GET internal/ui/servers');
    expect(Verdict).toMatchObject({ Status: 'warning', Detail: expect.stringContaining(LOST) });
    expect(await causesOf(dc1)).toEqual([`${LOST}: server-lost`]);
  }));

test('a server that leaves, or that an operator removes, is not reported as lost', () =>
  inFederation({ ...THREE, serverCount: 5 }, async ({ federation, dc1, until }) => {
    await federation.sleep(15_000);
    await hostAt(federation.agent('dc1-server5')).run('leave');
    await dc1.ok('PUT operator/autopilot/configuration', { CleanupDeadServers: false });
    federation.world.crash(LOST);
    await until(async () => (await now(dc1)).Members?.Value?.FailedCount === 1);
    expect((await now(dc1)).LostServers).toEqual([]);
    await dc1.ok(`PUT agent/force-leave/${LOST}`);
    await federation.sleep(REMOVAL_MS);
    const view = await now(dc1);
    expect([view.Raft.Value?.Servers.length, view.LostServers]).toEqual([3, []]);
  }));

test('a replaced server is reported only while a service has no other instance', () =>
  inFederation({ ...THREE, serverCount: 4 }, async (scenario) => {
    const { federation, dc1, until } = scenario;
    const spare = 'dc1-server4';
    await federation.sleep(15_000);
    await hostAt(federation.agent(spare)).run('leave');
    await federation.sleep(15_000);
    if (federation.world.isRunning(spare)) federation.world.crash(spare);
    await crashWithService(scenario);
    federation.world.restart(spare);
    await until(async () => (await now(dc1)).Raft.Value?.Servers.length === 3);
    expect((await now(dc1)).LostServers).toMatchObject([{ Name: LOST, Replaced: true }]);
    await dc1.ok('PUT agent/service/register', { Name: 'billing', Port: 80 });
    await until(async () => (await now(dc1)).LostServers?.length === 0);
  }));
