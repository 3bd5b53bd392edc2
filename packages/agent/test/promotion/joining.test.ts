// A datacenter whose primary_datacenter names another one, and that has not joined yet.
import type * as api from '@konsul/client/api';
import { expect, test } from 'vitest';
import type { FederationOptions } from '../../src/testing/index.js';
import type { DatacenterCalls } from '../federation/simulated-calls.js';
import { withoutFederation } from './emptied-datacenters.js';

const LOCK = 'PUT global/lock/global/cron?acquire=aaaaaaaa-0000-4000-8000-000000000000';
const WAITS = { status: 500, text: expect.stringContaining('it has yet to join "dc1"') };

/** Each file names the other datacenter, so dc1 founds no federation until an operator does. */
const idlePrimary: FederationOptions['config'] = ({ datacenter }) =>
  datacenter === 'dc1' ? 'primary_datacenter = "dc2"' : 'connect { enabled = true }';

async function causesAt(calls: DatacenterCalls): Promise<Record<string, string>> {
  const { Causes } = await calls.ok<api.Explanation>('GET internal/explain/');
  return Object.fromEntries(Causes.map(({ Cause, Evidence }) => [Cause, Evidence.join()]));
}

async function lockBySession(calls: DatacenterCalls): Promise<unknown> {
  const { ID } = await calls.ok<{ ID: string }>('PUT session/create', { Checks: [] });
  return await calls.ask(`PUT kv/global/cron?acquire=${ID}`);
}

test('locks, writes and certificates wait for the join, and explain says why', () =>
  withoutFederation({ config: idlePrimary }, async ({ federation, dc1, dc2, until, status }) => {
    await federation.sleep(11_000);
    const answers = await Promise.all([
      dc2.ask(LOCK),
      dc2.ask('GET global/lock/global/cron'),
      lockBySession(dc2),
      dc2.ask('PUT kv/global/a', 'x'),
      dc2.ask('PUT config', { Kind: 'service-defaults', Name: 'web' }),
    ]);
    expect(answers).toMatchObject(answers.map(() => WAITS));
    expect((await dc2.ask('GET agent/connect/ca/leaf/web')).text).toContain('has yet to join');
    await dc2.ok('PUT kv/local', 'x');
    expect(await causesAt(dc2)).toMatchObject({
      'not-federated': expect.stringMatching(/dc1.*not bootstrapped a federation/),
    });

    await dc1.ok('PUT operator/federation/found');
    await until(async () => (await status('dc2'))?.State === 'level');
    expect(await dc2.ok(LOCK)).toMatchObject({ Held: true });
    await dc2.ok('PUT kv/global/a', 'x');
    expect(await causesAt(dc2)).not.toHaveProperty('not-federated');
  }));

/** Only the file of dc2 names the primary. */
const namedBySecondary: FederationOptions['config'] = ({ datacenter }) =>
  datacenter === 'dc1' ? 'primary_datacenter = ""' : '';

test('without access control, no datacenter makes another one found a federation', () =>
  withoutFederation({ config: namedBySecondary }, async ({ federation, dc2, status }) => {
    await dc2.ask('PUT operator/federation/join?name=dc1');
    await federation.sleep(30_000);
    expect(await status('dc1')).toMatchObject({ Role: 'none' });
  }));

test('a primary without the setting founds the federation when a secondary asks to join', () => {
  const config = namedBySecondary;
  return withoutFederation({ acl: true, config }, async ({ federation, dc1, dc2, status }) => {
    await federation.sleep(30_000);
    expect(await status('dc2')).toMatchObject({ State: 'level', Primary: 'dc1' });
    await dc2.ok('PUT kv/global/a', 'x');
    expect(await dc1.ok('GET kv/global/a')).toHaveLength(1);
  });
});

test('an area counts as a link before it works', () =>
  withoutFederation({ topology: 'areas', config: idlePrimary }, async ({ dc2 }) => {
    await dc2.ok('POST operator/area', { PeerDatacenter: 'dc1' });
    expect(await dc2.ask('PUT kv/global/a', 'x')).toMatchObject(WAITS);
  }));

test('without any link only locks wait, and with data of its own they wait for an operator', () => {
  const lines: string[] = [];
  const onLog: FederationOptions['onLog'] = (_, line) => void lines.push(line);
  const options = { topology: 'areas', config: idlePrimary, onLog } as const;
  return withoutFederation(options, async ({ federation, dc1, dc2, cutOff, until }) => {
    const heal = cutOff('dc2');
    expect(await dc2.ask(LOCK)).toMatchObject(WAITS);
    expect(await lockBySession(dc2)).toMatchObject(WAITS);
    expect(await causesAt(dc2)).toHaveProperty('not-federated');
    await dc2.ok('PUT kv/global/a', 'x');
    expect(lines.filter((line) => line.includes('to which no link is configured'))).toHaveLength(1);

    const { ID } = await dc2.ok<{ ID: string }>('PUT session/create', { Checks: [] });
    const inTxn = (Verb: string): Promise<unknown> =>
      dc2.ask('PUT txn', [{ KV: { Verb, Key: 'global/a', Session: ID } }]);
    expect(await dc2.ask(LOCK)).toMatchObject(WAITS);
    expect((await dc2.ask(LOCK)).text).toMatch(/datacenter federate", or remove the setting/);
    expect(await lockBySession(dc2)).toMatchObject(WAITS);
    expect(await inTxn('lock')).toMatchObject(WAITS);
    // Releases reach the store, which finds no holder.
    expect(await dc2.ok(`PUT kv/global/a?release=${ID}`)).toBe(false);
    expect(await inTxn('unlock')).toMatchObject({ status: 409 });
    expect(await dc2.ok(`PUT kv/cron?acquire=${ID}`)).toBe(true);
    expect(await causesAt(dc2)).toEqual({});

    heal();
    const RetryJoin = [federation.agent('dc1').address];
    await dc1.ok('POST operator/area', { PeerDatacenter: 'dc2' });
    await dc2.ok('POST operator/area', { PeerDatacenter: 'dc1', RetryJoin });
    await until(async () => 'own-global-data' in (await causesAt(dc2)));
    await dc2.ok('PUT kv/global/b', 'x');
    expect(await lockBySession(dc2)).toMatchObject(WAITS);
  });
});
