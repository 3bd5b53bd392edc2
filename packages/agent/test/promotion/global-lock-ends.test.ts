// How locks on global keys end when a majority, a membership or a state is lost.
import type * as api from '@konsul/client/api';
import { describe, expect, test } from 'vitest';
import { LOCK_FLAGS } from '../../src/features/data/kv/global-lock-table.js';
import {
  type DatacenterCalls,
  inFederation,
  startScenario,
} from '../federation/simulated-calls.js';
import { spareServer } from '../life-cycle/spare-servers.js';
import { VOTER, WITNESS, withElections } from './elected-federation.js';

const KEY = 'global/cron';
const [A, B] = ['a', 'b'].map((digit) => `${digit.repeat(8)}-0000-4000-8000-000000000000`);

async function isHeld(dc: DatacenterCalls, query: string): Promise<boolean> {
  return (await dc.ok<api.GlobalLockTerm>(`PUT global/lock/${KEY}?${query}`)).Held;
}

/** Locks keys with one new session. @returns a function that tells whether it can be renewed. */
async function lockBySession(
  dc: DatacenterCalls,
  ...keys: readonly string[]
): Promise<() => Promise<boolean>> {
  const { ID } = await dc.ok<{ ID: string }>('PUT session/create', { Checks: [] });
  for (const key of keys) {
    expect(await dc.ok(`PUT kv/${key}?acquire=${ID}&flags=${LOCK_FLAGS}`, '')).toBe(true);
  }
  return async () => (await dc.ask(`PUT session/renew/${ID}`)).status === 200;
}

describe('a session whose holder cannot read its global key consistently', () => {
  test('ends in a primary that is cut off, unless it holds a local key too', () =>
    withElections({}, async ({ federation, dc1, cutOff }) => {
      const renewals = [
        await lockBySession(dc1, KEY, 'global/second'),
        await lockBySession(dc1, 'global/third', 'local'),
      ];
      cutOff('dc1');
      await federation.sleep(15_000);
      expect(await Promise.all(renewals.map((renew) => renew()))).toEqual([false, true]);
      expect((await dc1.ask(`GET kv/${KEY}?consistent`)).status).toBe(500);
    }));

  test('with Behavior=delete has its key deleted everywhere once the primary is back', () =>
    withElections({}, async ({ federation, dc1, dc2, cutOff, primaryOf, until }) => {
      const body = { Checks: [], Behavior: 'delete' };
      const { ID } = await dc1.ok<{ ID: string }>('PUT session/create', body);
      expect(await dc1.ok(`PUT kv/${KEY}?acquire=${ID}`, 'x')).toBe(true);
      await until(async () => (await dc2.key(KEY)) !== undefined);
      const heal = cutOff('dc1');
      await primaryOf('dc2', 'dc3');
      await federation.sleep(15_000);
      expect((await dc1.ask(`PUT session/renew/${ID}`)).status).toBe(404);
      heal();
      await until(async () => ((await dc1.key(KEY)) ?? (await dc2.key(KEY))) === undefined);
    }));

  test('ends in a former primary that is cut off after it has heard of its successor', () =>
    withElections({}, async ({ federation, dc1, cutOff, status, until }) => {
      const renew = await lockBySession(dc1, KEY);
      await dc1.ok(`PUT operator/federation/switch?name=dc2&epoch=${(await status('dc1'))?.Epoch}`);
      await until(async () => (await status('dc1'))?.Primary === 'dc2');
      cutOff('dc1');
      await federation.sleep(15_000);
      expect(await renew()).toBe(false);
    }));
});

describe('a global lock', () => {
  test('waits for the lock delay in a primary that has regained its majority', () =>
    withElections(
      { config: ({ datacenter }) => (datacenter === 'dc1' ? VOTER : WITNESS) },
      async ({ federation, dc1, crash, primaryOf, until }) => {
        await dc1.ok(`PUT global/lock/global/other?acquire=${B}`);
        await lockBySession(dc1, KEY, 'local');
        const restart = crash('dc2', 'dc3');
        await federation.sleep(16_000);
        restart();
        await primaryOf('dc1');
        expect(await isHeld(dc1, `acquire=${A}`)).toBe(false);
        expect(await dc1.ok(`PUT global/lock/global/new?acquire=${A}`)).toMatchObject({
          Held: true,
        });
        await until(() => isHeld(dc1, `acquire=${A}`));
      },
    ));

  test('passes to a session in a datacenter that was removed, once its holder has stopped', () =>
    inFederation({ acl: false }, async ({ federation, dc1, dc2, inSync, until }) => {
      await using client = federation.agent('dc2').createClient();
      const first = await client.lock(KEY);
      await inSync();
      await dc1.ok('PUT operator/federation/remove?name=dc2&epoch=1');
      await until(async () => (await dc2.ask(`GET global/lock/${KEY}`)).status === 400);
      const second = await Promise.race([client.lock(KEY), federation.sleep(15_000)]);
      expect([first.signal.aborted, second?.signal.aborted]).toEqual([true, false]);
    }));

  test('ends in a copy of its datacenter that stays outside the federation', async () => {
    let backup: Uint8Array = new Uint8Array(0);
    await inFederation({ datacenters: ['dc1'], acl: false }, async ({ dc1 }) => {
      await isHeld(dc1, `acquire=${A}`);
      backup = (await dc1.ask('GET snapshot')).bytes;
    });
    const scenario = await startScenario({ datacenters: ['dc1'], acl: false });
    // A datacenter that names another primary would grant no lock before it has joined.
    const hcl = 'primary_datacenter = ""';
    const spare = { name: 'copy', datacenter: 'dc2', address: '10.9.0.1', hcl, acl: false };
    const start = await spareServer(scenario, spare);
    await scenario.federation.run(async () => {
      const copy = await start();
      await copy.ok('PUT snapshot?recover', backup);
      expect((await copy.ask(`GET global/lock/${KEY}`)).status).toBe(400);
      await scenario.federation.sleep(11_000);
      await lockBySession(copy, KEY);
    });
  });

  test('refuses its holder another TTL, other flags or another value', () =>
    inFederation({ datacenters: ['dc1'] }, async ({ dc1 }) => {
      const acquire = (query: string, value = 'first') =>
        dc1.ask(`PUT global/lock/${KEY}?acquire=${A}&${query}`, value);
      const { text } = await acquire('ttl=10s');
      expect(await acquire('ttl=10s')).toMatchObject({ status: 200, text });
      expect((await acquire('ttl=1m')).text).toContain('a ttl of 10000ms, not 60000ms');
      expect((await acquire('flags=1')).text).toContain(`the flags ${LOCK_FLAGS}, not 1`);
      expect((await acquire('ttl=10s', 'second')).text).toContain('another value');
    }));

  test.each(['has', 'lacks'])(
    'passes on at its release, after two restores of a backup that %s it',
    (how) =>
      inFederation({ datacenters: ['dc1'] }, async ({ dc1 }) => {
        const before = await dc1.ask('GET snapshot');
        await isHeld(dc1, `acquire=${A}&ttl=24h`);
        const { bytes } = how === 'has' ? await dc1.ask('GET snapshot') : before;
        for (const _ of [1, 2]) {
          await dc1.ok('PUT snapshot', bytes);
          await isHeld(dc1, `release=${B}`);
          expect(await isHeld(dc1, `acquire=${B}`)).toBe(false);
        }
        await isHeld(dc1, `release=${A}`);
        expect(await isHeld(dc1, `acquire=${B}`)).toBe(true);
      }),
  );
});
