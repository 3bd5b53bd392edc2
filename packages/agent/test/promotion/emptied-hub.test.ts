import type * as api from '@konsul/client/api';
import { describe, expect, test } from 'vitest';
import { isIsolated } from '../../src/features/links/isolation/table.js';
import type { FederationOptions } from '../../src/testing/index.js';
import { inFederation } from '../federation/simulated-calls.js';
import { hostAt } from '../support/agent-commands.js';
import { withBackup } from './backup-commands.js';
import { type Elected, electedOf, VOTER } from './elected-federation.js';
import { destroy } from './emptied-datacenters.js';

/** The emptied hub has no address of dc2, and must wait for its dials. Some seeds need 110 s. */
const LISTED_MS = 180_000;

/** Backs dc1 up, deletes a management token, writes a newer key, and erases the disks of dc1. */
async function loseHub(scenario: Elected) {
  const { federation, dc1, dc2, status, until } = scenario;
  const Policies = [{ Name: 'global-management' }];
  const token = await dc1.ok<api.AclToken>('PUT acl/token', { Policies });
  const { bytes } = await dc1.ask('GET snapshot');
  await dc1.ok(`DELETE acl/token/${token.AccessorID}`);
  await dc1.ok('PUT kv/global/newer', 'of the federation');
  await scenario.inSync();
  const run = (at: string, line: string) =>
    Object.assign(hostAt(federation.agent(at)), {
      env: { KONSUL_HTTP_TOKEN: federation.token },
      pause: federation.sleep,
    }).run(...line.split(' '));
  return {
    ...scenario,
    run,
    bytes,
    start: await destroy(scenario, 'dc1'),
    explain: async () => JSON.parse((await run('dc1', 'explain -format=json')).stdout),
    untilBootstrapped: () => until(async () => (await status('dc1'))?.Role === 'primary'),
    untilListed: () => until(async () => (await status('dc1'))?.Reason === 'data-lost', LISTED_MS),
    async restore() {
      const line = 'backup restore -recover -yes dc1.tgz';
      const { code, stdout, stderr } = await withBackup(federation, { at: 'dc1', bytes, line });
      expect(code, stderr).toBe(0);
      return stdout + stderr;
    },
    async expectReturn() {
      await until(async () => (await run('dc1', 'cluster reconcile -yes')).code === 0);
      expect((await dc1.key('global/newer'))?.value).toBe('of the federation');
      expect((await dc1.as(token.SecretID).ask('GET acl/tokens')).status).toBe(403);
      for (const at of [dc1, dc2]) await at.ok('PUT kv/global/again', at.name);
    },
  };
}

function withLostHub(
  options: Partial<FederationOptions>,
  play: (scenario: Awaited<ReturnType<typeof loseHub>>) => Promise<void>,
) {
  return inFederation({ topology: 'hub', ...options }, async (plain) => {
    const scenario = electedOf(plain);
    if (options.config !== undefined) await scenario.untilVoters('dc1', 'dc2', 'dc3');
    await play(await loseHub(scenario));
  });
}

describe('a hub that is restored on empty disks', () => {
  test.each([
    ['hub', 0],
    ['hub', 20],
    ['wan', 0],
    ['wan', 20],
  ] as const)('returns to its federation (%s, after %d s)', (topology, seconds) =>
    withLostHub({ topology }, async ({ federation, start, restore, expectReturn }) => {
      await start();
      await federation.sleep(500 + 1000 * seconds);
      expect(await restore()).toContain("dc1 returns to the backup's federation");
      await expectReturn();
    }),
  );

  // The other datacenter dials every 30 s, so these starts cover its whole period.
  test.each([1, 2, 3, 4])(
    'returns right after its bootstrap, whenever it starts (seed %d)',
    (seed) =>
      withLostHub(
        { seed },
        async ({ federation, start, untilBootstrapped, restore, expectReturn }) => {
          await federation.sleep(37_000 * seed);
          await start();
          await untilBootstrapped();
          expect(await restore()).toContain("dc1 returns to the backup's federation");
          await expectReturn();
        },
      ),
  );

  test('returns to a federation that has elected another primary', () =>
    withLostHub(
      { topology: 'areas', datacenters: ['dc1', 'dc2', 'dc3'], config: () => VOTER },
      async (hub) => {
        await hub.start();
        await hub.untilBootstrapped();
        await hub.restore();
        await hub.expectReturn();
      },
    ));

  test('drops a waiting restore for a later one, and stays isolated', () =>
    withLostHub({}, async (hub) => {
      const { dc1, bytes } = hub;
      hub.crash('dc2');
      await hub.start();
      await hub.untilBootstrapped();
      const waiting = dc1.ask('PUT snapshot?recover', bytes);
      await hub.federation.sleep(3000);
      await dc1.ok('PUT snapshot/isolated', bytes);
      await dc1.ok('PUT kv/lab', 'x');
      expect(await waiting).toMatchObject({
        status: 400,
        text: expect.stringContaining('another restore has begun'),
      });
      expect(isIsolated(await dc1.state())).toBe(true);
      expect((await dc1.key('lab'))?.value).toBe('x');
    }));

  test('counts a dial at a follower, and names the writes that the restore drops', () =>
    withLostHub({ serverCount: 3 }, async (hub) => {
      const { federation, dc1 } = hub;
      const heal = hub.cutOff('dc1');
      await hub.start();
      await hub.untilBootstrapped();
      const address = await dc1.ok<string>('GET status/leader');
      const leader = `dc1-server${/(\d):/.exec(address)?.[1]}`;
      const unblock = federation.world.block(federation.namesIn('dc2'), [leader]);
      heal();
      await hub.until(async () =>
        /dialled by dc2/.test((await hub.status('dc1'))?.LastError ?? ''),
      );
      await dc1.ok('PUT kv/global/meanwhile', 'x');
      expect(await hub.restore()).toMatch(/global keys: 1 removed.*dc1 returns to/s);
      unblock();
      await hub.expectReturn();
    }));

  test.each(['hub', 'wan'] as const)(
    'works alone if nobody has dialled, and asks for another restore once a member calls (%s)',
    (topology) =>
      withLostHub({ topology }, async (hub) => {
        const heal = hub.cutOff('dc1');
        await hub.start();
        await hub.untilBootstrapped();
        expect(await hub.restore()).toMatch(/dc1 does not return .* \(dc2\) .* restore again/);
        await hub.dc1.ok('PUT kv/global/lab', 'x');
        heal();
        await hub.untilListed();
        await hub.federation.sleep(120_000);
        for (const at of ['dc1', 'dc2']) {
          expect(await hub.run(at, 'cluster reconcile -force')).toMatchObject({
            code: 1,
            stdout: expect.stringMatching(
              /dc2 lists dc1 .* restore the backup of dc1 with -recover, even if/,
            ),
          });
        }
        expect(await hub.dc1.ok('GET health/checks/konsul-global-data')).toMatchObject([
          { Status: 'critical' },
        ]);
        await hub.restore();
        await hub.expectReturn();
      }),
  );
});

describe('a hub that is emptied without a backup', () => {
  test('only warns of dials, and only while they last', () =>
    withLostHub({}, async (hub) => {
      await hub.start();
      await hub.untilBootstrapped();
      expect(await hub.status('dc1')).toMatchObject({
        State: 'open',
        LastError: expect.stringContaining('dialled by dc2'),
      });
      expect(await hub.explain()).toMatchObject({
        Causes: [],
        Notes: [{ Cause: 'dialled-without-area' }],
      });
      expect((await hub.run('dc1', 'cluster reconcile -yes')).stderr).toContain('dialled by dc2');
      hub.crash('dc2');
      await hub.federation.sleep(91_000);
      expect(await hub.status('dc1')).toMatchObject({ LastError: '' });
    }));

  test('reports the loss once it is linked, and sets its own writes aside when it joins', () =>
    withLostHub({}, async (hub) => {
      const { dc1, run } = hub;
      await hub.start();
      await hub.untilBootstrapped();
      for (const key of ['newer', 'own']) await dc1.ok(`PUT kv/global/${key}?durable`, 'alone');
      await dc1.ok('POST operator/area', { PeerDatacenter: 'dc2' });
      await hub.untilListed();
      expect((await hub.explain()).Causes[0]).toMatchObject({
        Cause: 'global-data-lost',
        Evidence: ['dc2 lists it as a member'],
      });
      expect(await run('dc2', 'datacenter promote -yes')).toMatchObject({ code: 0 });
      expect(await run('dc1', 'datacenter federate -primary=dc2 -yes')).toMatchObject({
        code: 0,
      });
      await hub.expectReturn();
      expect((await run('dc1', 'datacenter set-aside')).stdout).toMatch(
        /global\/newer.*global\/own/s,
      );
    }));
});
