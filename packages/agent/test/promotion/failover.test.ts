import type * as api from '@konsul/client/api';
import { describe, expect, test } from 'vitest';
import { inFederation } from '../federation/simulated-calls.js';
import {
  ASYNCHRONOUS_VOTER,
  type Elected,
  electedOf,
  VOTER,
  WITNESS,
  withElections,
} from './elected-federation.js';

const promote = async ({ at, status }: Elected, name: string, without = 'silent') =>
  at(name).ask(
    `PUT operator/federation/promote?epoch=${(await status(name))?.Epoch}&without=${without}`,
  );

describe('automatic failover', () => {
  test.each(['wan', 'areas'] as const)(
    'replaces a lost primary, which then follows (%s)',
    (topology) =>
      withElections(
        { topology },
        async ({ dc1, dc2, at, crash, primaryOf, status, until, untilVoters }) => {
          expect((await status('dc1'))?.Election?.FailureTolerance).toBe(1);
          await dc1.ok('PUT kv/global/a?durable', 'before');
          const restart = crash('dc1');
          const primary = await primaryOf('dc2', 'dc3');
          expect((await at(primary).key('global/a'))?.value).toBe('before');
          expect((await status(primary))?.Election?.FailureTolerance).toBe(0);
          await dc2.ok('PUT kv/global/a?durable', 'after');
          restart();
          await untilVoters('dc1', 'dc2', 'dc3');
          await until(async () => (await dc1.key('global/a'))?.value === 'after');
          expect(await status('dc1')).toMatchObject({ Primary: primary, SetAside: 0 });
        },
      ),
  );

  test('closes a primary that is cut off before another opens, and lists its lost writes', () =>
    withElections(
      { config: () => ASYNCHRONOUS_VOTER },
      async ({ dc1, cutOff, primaryOf, status, until }) => {
        const heal = cutOff('dc1');
        await dc1.ok('PUT kv/global/lost', 'x');
        expect((await status('dc1'))?.Unheld).toMatchObject({
          Items: expect.any(Number),
          Lacking: ['dc2', 'dc3'],
        });
        await primaryOf('dc2', 'dc3');
        expect(await status('dc1')).toMatchObject({ State: 'closed', Reason: 'no-majority' });
        const refused = await dc1.ask('PUT kv/global/late', 'x');
        expect(refused.headers['x-konsul-error']).toBe('NOT_READY');
        expect(refused.text).toContain('majority of the voting datacenters');
        heal();
        await until(async () => (await status('dc1'))?.State === 'level');
        const listed = await dc1.ok<api.SetAsideItem[]>('GET operator/federation/set-aside');
        expect(listed.map(({ Key }) => Key)).toEqual(['global/lost']);
      },
    ));

  test('keeps the primary and its epoch through elections among its servers', () =>
    withElections(
      { serverCount: 3, clientCount: 1 },
      async ({ federation, dc1, dc2, status, untilVoters }) => {
        const { world } = federation;
        const before = await status('dc1');
        for (const fault of ['crash', 'pause', 'crash', 'pause'] as const) {
          const address = await dc1.ok<string>('GET status/leader');
          const leader =
            federation.agents.find((one) => address.startsWith(`${one.address}:`))?.name ?? '';
          world[fault](leader);
          await federation.sleep(8_000);
          world[fault === 'crash' ? 'restart' : 'resume'](leader);
          await federation.sleep(4_000);
          await untilVoters('dc1', 'dc2', 'dc3');
          await dc2.ok('PUT kv/global/a?durable', fault);
        }
        expect(await status('dc1')).toMatchObject({ Primary: 'dc1', Epoch: before?.Epoch });
      },
    ));

  test('takes the data that only a witness holds, and never makes the witness the primary', () =>
    withElections(
      { config: ({ datacenter }) => (datacenter === 'dc3' ? WITNESS : VOTER) },
      async (elected) => {
        const { dc1, dc2, crash, cutOff, primaryOf, status } = elected;
        const refused = await promote(elected, 'dc3');
        expect(refused.text).toContain('no witness');
        const heal = cutOff('dc2');
        await dc1.ok('PUT kv/global/a?durable', 'x');
        crash('dc1');
        heal();
        expect(await primaryOf('dc2', 'dc3')).toBe('dc2');
        expect((await dc2.key('global/a'))?.value).toBe('x');
        expect((await status('dc2'))?.Epoch).toBe(2);
      },
    ));

  test('elects through a hub', () =>
    withElections({ topology: 'hub' }, async (elected) => {
      expect((await promote(elected, 'dc2')).json()).toMatchObject({
        Primary: 'dc2',
        State: 'open',
      });
      await elected.untilVoters('dc1', 'dc2', 'dc3');
      await elected.dc3.ok('PUT kv/global/a?durable', 'x');
      elected.crash('dc2');
      await elected.primaryOf('dc1', 'dc3');
      await elected.dc3.ok('PUT kv/global/b?durable', 'x');
    }));

  test('delays locks on global keys after a failover, but not after a switch', () =>
    withElections({}, async (elected) => {
      const { federation, at, crash, primaryOf } = elected;
      const lock = async (name: string, key: string): Promise<boolean> => {
        const { ID } = await at(name).ok<{ ID: string }>('PUT session/create', {});
        return at(name).ok<boolean>(`PUT kv/${key}?acquire=${ID}`, 'x');
      };
      await promote(elected, 'dc2');
      expect(await lock('dc2', 'global/lock')).toBe(true);
      crash('dc2');
      const primary = await primaryOf('dc1', 'dc3');
      expect([await lock(primary, 'global/lock'), await lock(primary, 'local')]).toEqual([
        false,
        true,
      ]);
      await federation.sleep(61_000);
      expect(await lock(primary, 'global/lock')).toBe(true);
    }));

  test('goes on without a majority only at the operator’s word, and resumes when it is back', () =>
    withElections({}, async (elected) => {
      const { dc1, dc3, crash, status, until, untilVoters } = elected;
      const restart = crash('dc1', 'dc2');
      expect((await promote(elected, 'dc3')).text).toContain('-without=majority');
      expect((await promote(elected, 'dc3', 'majority')).json()).toMatchObject({ Primary: 'dc3' });
      expect((await promote(elected, 'dc3')).json()).toMatchObject({ State: 'open' });
      await dc3.ok('PUT kv/global/a', 'alone');
      restart();
      await until(async () => (await status('dc1'))?.Primary === 'dc3');
      await untilVoters('dc1', 'dc2', 'dc3');
      expect((await dc1.key('global/a'))?.value).toBe('alone');
    }));

  test('gives a restored datacenter a new vote', () =>
    withElections({}, async ({ federation, dc1, dc2, crash, primaryOf, at, untilVoters }) => {
      const { bytes } = await dc2.ask('GET snapshot');
      await dc1.ok('PUT kv/global/a?durable', 'x');
      await dc2.ok('PUT snapshot', bytes);
      await federation.sleep(10_000);
      await untilVoters('dc1', 'dc2', 'dc3');
      crash('dc1');
      expect((await at(await primaryOf('dc2', 'dc3')).key('global/a'))?.value).toBe('x');
    }));

  test('ends when a removal leaves two datacenters, and refuses a removal that loses the majority', () =>
    withElections({}, async ({ federation, dc1, crash, status, until }) => {
      crash('dc3');
      await federation.sleep(5_000);
      const remove = async (name: string) =>
        dc1.ask(
          `PUT operator/federation/remove?name=${name}&epoch=${(await status('dc1'))?.Epoch}`,
        );
      expect((await remove('dc2')).text).toContain('needs a majority');
      expect((await remove('dc3')).status).toBe(200);
      await until(async () => (await status('dc2'))?.Election === undefined);
      crash('dc2');
      await federation.sleep(10_000);
      await dc1.ok('PUT kv/global/a', 'x');
    }));

  test('gives the votes within seconds, also if nobody writes', () =>
    inFederation({ datacenters: ['dc1', 'dc2', 'dc3'] }, async (scenario) => {
      const { federation, inSync } = scenario;
      await federation.sleep(10_000);
      // Each secondary then begins a pull that waits 20 s for the next write.
      await inSync();
      for (const { running } of federation.agents) {
        const { config } = running ?? expect.fail();
        const globalData = { ...config.globalData, automaticFailover: true };
        await running?.reload({
          ...config,
          globalData,
          settings: { ...config.settings, globalData },
        });
      }
      await federation.sleep(8_000);
      expect((await electedOf(scenario).status('dc1'))?.Election?.FailureTolerance).toBe(1);
    }));

  test('does not count a datacenter outside the federation as ready to vote', () =>
    inFederation({ config: () => VOTER }, async (scenario) => {
      const { status } = electedOf(scenario);
      await scenario.dc1.ok('PUT operator/federation/remove?name=dc2&epoch=1');
      await scenario.until(async () => (await status('dc2'))?.Role === 'none');
      expect((await status('dc2'))?.Offering).toBeUndefined();
    }));

  test('stays off while only two datacenters offer a vote', () =>
    inFederation(
      {
        datacenters: ['dc1', 'dc2', 'dc3'],
        config: ({ datacenter }) => (datacenter === 'dc3' ? '' : VOTER),
      },
      async (scenario) => {
        await scenario.federation.sleep(10_000);
        const status = await electedOf(scenario).status('dc1');
        expect([status?.Election, status?.Offering]).toEqual([undefined, ['dc1', 'dc2']]);
      },
    ));
});

test('explain, the map and the metrics say who votes and how many datacenters may be lost', () =>
  withElections({}, async ({ federation, dc1, dc2, crash, status, until }) => {
    const explained = await dc2.ok<api.Explanation>('GET internal/explain/');
    const whole = 'Voters: dc1, dc2, dc3. Global writes survive the loss of 1 datacenter.';
    expect([explained.Verdicts?.[0]?.Detail, explained.Causes]).toEqual([
      expect.stringContaining(whole),
      [],
    ]);
    crash('dc3');
    await until(async () => (await status('dc1'))?.Election?.FailureTolerance === 0);
    const { Causes } = await dc2.ok<api.Explanation>('GET internal/explain/');
    expect(Causes).toMatchObject([
      { Cause: 'no-spare-datacenter', Evidence: [expect.anything(), 'silent: dc3'] },
    ]);
    const all = await dc1.ok<api.UiDatacenter[]>('GET internal/ui/datacenters');
    const { GlobalData } = all.find(({ Datacenter }) => Datacenter === 'dc1') ?? expect.fail();
    expect(GlobalData.Value?.Failover?.[0]).toContain('dc3 (silent)');
    await federation.sleep(11_000);
    const { Gauges } = await dc1.ok<{ Gauges: { Name: string; Value: number }[] }>(
      'GET agent/metrics',
    );
    const gauge = (name: string) => Gauges.find(({ Name }) => Name.endsWith(name))?.Value;
    expect(['federation.voters', 'federation.failure_tolerance'].map(gauge)).toEqual([3, 0]);
  }));
