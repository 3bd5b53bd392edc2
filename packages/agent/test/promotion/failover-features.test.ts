import type * as api from '@konsul/client/api';
import { describe, expect, test } from 'vitest';
import type { DatacenterCalls } from '../federation/simulated-calls.js';
import {
  ASYNCHRONOUS_VOTER,
  type Elected,
  VOTER,
  WITNESS,
  withElections,
} from './elected-federation.js';

async function lock(datacenter: DatacenterCalls, key: string): Promise<boolean> {
  const { ID } = await datacenter.ok<{ ID: string }>('PUT session/create', {});
  return datacenter.ok<boolean>(`PUT kv/${key}?acquire=${ID}`, 'x');
}

async function isLocked(datacenter: DatacenterCalls, key: string): Promise<boolean> {
  const [pair] = await datacenter.ok<{ Session?: string }[]>(`GET kv/${key}`);
  return pair?.Session !== undefined;
}

async function beginSwitch({ at, status }: Elected, from: string, to: string): Promise<void> {
  const epoch = (await status(from))?.Epoch;
  await at(from).ok(`PUT operator/federation/switch?name=${to}&epoch=${epoch}`);
}

function startRollout(datacenter: DatacenterCalls): Promise<unknown> {
  return datacenter.ok('PUT rollout', {
    ID: 'r',
    Changes: [{ Key: 'global/app', Value: btoa('new') }],
    Waves: [['dc1']],
    Hold: '10m',
  });
}

describe('a lock on a global key', () => {
  test('ends in a primary that is cut off, before its successor grants it', () =>
    withElections({}, async ({ federation, dc1, at, cutOff, primaryOf }) => {
      expect([await lock(dc1, 'global/lock'), await lock(dc1, 'local')]).toEqual([true, true]);
      cutOff('dc1');
      const primary = await primaryOf('dc2', 'dc3');
      await federation.sleep(20_000);
      expect(await lock(at(primary), 'global/lock')).toBe(false);
      expect(await isLocked(dc1, 'global/lock')).toBe(false);
      expect(await isLocked(dc1, 'local')).toBe(true);
    }));

  test('outlasts a short loss of the majority, and is delayed after a long one', () =>
    withElections(
      { config: ({ datacenter }) => (datacenter === 'dc1' ? VOTER : WITNESS) },
      async ({ federation, dc1, crash, primaryOf }) => {
        const loseMajority = async (durationMs: number): Promise<void> => {
          const restart = crash('dc2', 'dc3');
          await federation.sleep(durationMs);
          restart();
          await primaryOf('dc1');
        };
        await lock(dc1, 'global/lock');
        await loseMajority(4_500);
        expect(await isLocked(dc1, 'global/lock')).toBe(true);
        await loseMajority(25_000);
        expect(await isLocked(dc1, 'global/lock')).toBe(false);
        expect(await lock(dc1, 'global/lock')).toBe(false);
      },
    ));

  test('stays delayed if a switch follows the failover', () =>
    withElections({}, async (elected) => {
      const { federation, at, cutOff, primaryOf } = elected;
      cutOff('dc1');
      const winner = await primaryOf('dc2', 'dc3');
      const other = winner === 'dc2' ? 'dc3' : 'dc2';
      await federation.sleep(1_000);
      await beginSwitch(elected, winner, other);
      expect(await lock(at(await primaryOf(other)), 'global/lock')).toBe(false);
    }));

  test('is delayed after a failover that interrupts a switch', () =>
    withElections(
      {
        config: ({ datacenter }) => (datacenter === 'dc3' ? WITNESS : VOTER),
        latency: { type: 'uniform', minMs: 100, maxMs: 101 },
      },
      async (elected) => {
        const { federation, dc2, primaryOf } = elected;
        // The request for the proof arrives, but the proof does not.
        await beginSwitch(elected, 'dc1', 'dc2');
        await federation.sleep(150);
        elected.cutOff('dc1');
        await primaryOf('dc2');
        expect(await lock(dc2, 'global/lock')).toBe(false);
      },
    ));
});

test('a former primary that brings a revocation can restore the majority', () =>
  withElections(
    { config: () => ASYNCHRONOUS_VOTER },
    async ({ federation, dc1, at, crash, cutOff, primaryOf, until }) => {
      const token = await dc1.ok<api.AclToken>('PUT acl/token?durable', {});
      const heal = cutOff('dc1');
      await dc1.ask(`DELETE acl/token/${token.AccessorID}`);
      const primary = at(await primaryOf('dc2', 'dc3'));
      crash(primary.name === 'dc2' ? 'dc3' : 'dc2');
      await primary.ok('PUT kv/global/a', 'unheld');
      await federation.sleep(6_000);
      heal();
      await until(async () => (await dc1.key('global/a')) !== undefined);
      await primary.ok('PUT kv/global/b?durable', 'x');
      expect((await primary.as(token.SecretID).ask('GET acl/token/self')).status).toBe(403);
    },
  ));

test('a primary that is cut off takes a rollout back, since it would not hear of an abort', () =>
  withElections({}, async ({ dc1, cutOff, until }) => {
    await dc1.ok('PUT kv/global/app', 'old');
    await startRollout(dc1);
    await until(async () => (await dc1.key('global/app'))?.value === 'new');
    cutOff('dc1');
    await until(async () => (await dc1.key('global/app'))?.value === 'old');
  }));

test('an undo and the abort of a rollout are durable, since they can deny a call', () =>
  withElections({ config: () => ASYNCHRONOUS_VOTER }, async ({ dc1, dc2 }) => {
    const durability = async (line: string) => {
      const { status, text, headers } = await dc2.ask(line);
      expect(status, text).toBe(200);
      return headers['x-konsul-durable'];
    };
    const intention = 'connect/intentions/exact?source=web&destination=db';
    await dc2.ok(`PUT ${intention}`, { Action: 'deny' });
    await dc2.ok(`PUT ${intention}`, { Action: 'allow' });
    expect
      .soft(await durability('PUT global/undo/config-entry/service-intentions/db'))
      .toBe('true');
    await startRollout(dc1);
    expect(await durability('PUT rollout/r/abort')).toBe('true');
  }));

test('set-aside items are written back durably on request', () =>
  withElections(
    { config: () => ASYNCHRONOUS_VOTER },
    async ({ dc1, cutOff, primaryOf, status, until }) => {
      const heal = cutOff('dc1');
      await dc1.ok('PUT kv/global/lost', 'x');
      await primaryOf('dc2', 'dc3');
      heal();
      await until(async () => (await status('dc1'))?.State === 'level');
      const items = await dc1.ok<api.SetAsideItem[]>('GET operator/federation/set-aside');
      const names = items.map(({ Index, Key }) => ({ Index, Key }));
      const { text, headers } = await dc1.ask('PUT operator/federation/set-aside?durable', names);
      expect([text, headers['x-konsul-durable']]).toEqual([
        expect.stringContaining('written'),
        'true',
      ]);
    },
  ));
