import type * as api from '@konsul/client/api';
import { describe, expect, test } from 'vitest';
import { inFederation, kvOperation, WRITE_PATHS } from '../federation/simulated-calls.js';
import { ASYNCHRONOUS_VOTER, electedOf, WITNESS, withElections } from './elected-federation.js';

const datacenters = ['dc1', 'dc2', 'dc3'];

describe('a durable write', () => {
  test.each(WRITE_PATHS)('is answered once a majority of the members holds it (%s)', (path) =>
    inFederation({ datacenters, path, clientCount: 1 }, async (scenario) => {
      const { dc1, dc2, cutOff } = electedOf(scenario);
      cutOff('dc3');
      const { ID } = await dc1.ok<{ ID: string }>('PUT session/create', {});
      for (const [from, line, body] of [
        [dc1, 'PUT kv/global/a?durable', 'x'],
        [dc2, 'PUT kv/global/a?durable&cas=0', 'x'],
        [dc2, 'PUT txn?durable', [kvOperation('set', 'global/b')]],
        [dc2, 'PUT kv/global/c?durable&dc=dc1', 'x'],
        [dc1, `PUT kv/global/lock?durable&acquire=${ID}`, 'x'],
        [dc1, `PUT kv/global/lock?durable&release=${ID}`, 'x'],
        [dc2, 'PUT acl/policy?durable', { Name: 'durable' }],
      ] as const) {
        const { status, headers } = await from.ask(line, body);
        expect([line, status, headers['x-konsul-durable']]).toEqual([line, 200, 'true']);
      }
      expect((await dc2.key('global/lock'))?.value).toBe('x');

      cutOff('dc2');
      await dc1.ok('PUT kv/global/d', 'default');
      const { headers, text } = await dc1.ask('PUT kv/global/e?durable', 'x');
      expect(headers['x-konsul-error']).toBe('NOT_DURABLE');
      expect(text).toMatch(/has taken effect.*has not reached dc2, dc3/);
      expect((await dc1.key('global/e'))?.value).toBe('x');
    }),
  );

  test('is refused for local data, and reported as not durable where it has no effect', () =>
    inFederation({}, async ({ dc1 }) => {
      expect((await dc1.ask('PUT kv/local?durable', 'x')).text).toContain(
        'only writes of global data',
      );
      expect(await dc1.key('local')).toBeUndefined();
      const { headers } = await dc1.ask('PUT agent/service/register?durable', { Name: 'web' });
      expect(headers['x-konsul-durable']).toBe('false');
    }));

  test('is every write of every datacenter, if the primary’s setting says so', () =>
    inFederation(
      {
        config: ({ datacenter }) =>
          datacenter === 'dc1' ? 'global_data { durable_writes = true }' : '',
      },
      async ({ dc2 }) => {
        expect((await dc2.ask('PUT kv/global/a', 'x')).headers['x-konsul-durable']).toBe('true');
      },
    ));

  test('is every deletion of a token and every denial, with automatic failover and durable_writes = false', () =>
    withElections(
      { config: () => ASYNCHRONOUS_VOTER },
      async ({ dc1, dc2, cutOff, federation }) => {
        const intention = (name: string): string =>
          `connect/intentions/exact?source=web&destination=${name}`;
        const entry = {
          Kind: 'service-intentions',
          Name: 'c',
          Sources: [{ Name: '*', Action: 'deny' }],
        };
        const durability = async (line: string, body?: object) =>
          (await dc2.ask(line, body)).headers['x-konsul-durable'];
        expect(await durability(`PUT ${intention('a')}`, { Action: 'allow' })).toBeUndefined();
        expect(await durability(`DELETE ${intention('a')}`)).toBe('true');
        expect(await durability(`PUT ${intention('b')}`, { Action: 'deny' })).toBe('true');
        expect(await durability('PUT config', entry)).toBe('true');
        expect(await durability('PUT acl/policy', { Name: 'p' })).toBe('true');

        const token = await dc1.ok<{ AccessorID: string; SecretID: string }>('PUT acl/token', {});
        cutOff('dc1');
        const deletion = dc1.ask(`DELETE acl/token/${token.AccessorID}`);
        await federation.sleep(500);
        expect((await dc1.as(token.SecretID).ask('GET acl/token/self')).status).toBe(403);
        expect((await deletion).headers['x-konsul-error']).toBe('NOT_DURABLE');
      },
    ));
});

test('the client’s option rejects unless the agent confirms that the write is durable', () =>
  inFederation({}, async ({ federation }) => {
    const konsul = federation.agent('dc2').createClient({ token: federation.token });
    expect(await konsul.kv.put('global/a', 'x', { durable: true })).toBe(true);
    expect((await konsul.kv.get('global/a', { durable: true }))?.text).toBe('x');
    const read = { body: [{ KV: { Verb: 'get', Key: 'global/a' } }], durable: true } as const;
    expect((await konsul.call('PUT /v1/txn', read)).Results).toHaveLength(1);
    const registration = konsul.call('PUT /v1/agent/service/register', {
      body: { Name: 'web' },
      durable: true,
    });
    await expect(registration).rejects.toMatchObject({ code: 'NOT_DURABLE' });
  }));

test.each([
  ['a voter', ASYNCHRONOUS_VOTER, ['dc2', 'dc3']],
  ['the former primary', WITNESS, ['dc1']],
])('lost writes do not return over durable ones when %s wins the next election', (_, third, able) =>
  withElections(
    { config: ({ datacenter }) => (datacenter === 'dc3' ? third : ASYNCHRONOUS_VOTER) },
    async ({ federation, dc1, at, crash, cutOff, primaryOf, until }) => {
      await dc1.ok('PUT kv/global/flag?durable', 'on');
      await dc1.ok('PUT kv/global/kept?durable', 'x');
      const heal = cutOff('dc1');
      await dc1.ok('PUT kv/global/flag', 'off');
      await dc1.ok('PUT kv/global/app/a', 'x');
      await dc1.ok('DELETE kv/global/kept');
      await dc1.ask('PUT acl/policy', { Name: 'ops' });
      const second = at(await primaryOf('dc2', 'dc3'));
      await second.ok('PUT kv/global/flag?durable', 'on');
      await second.ok('DELETE kv/global/app/?recurse&durable');
      const { ID } = await second.ok<api.AclPolicy>('PUT acl/policy?durable', { Name: 'ops' });
      crash(second.name);
      heal();
      await federation.sleep(1_000);
      const last = await primaryOf('dc1', 'dc2', 'dc3');
      expect(last).toBe(able.find((name) => name !== second.name));
      await at(last).ok('PUT kv/global/later?durable', 'x');
      await until(async () => (await dc1.key('global/later')) !== undefined);
      for (const datacenter of [at(last), dc1]) {
        const keys = await datacenter.ok('GET kv/global/?keys');
        expect(keys).toEqual(['global/flag', 'global/kept', 'global/later']);
        expect((await datacenter.key('global/flag'))?.value).toBe('on');
        expect(await datacenter.ok('GET acl/policy/name/ops')).toMatchObject({ ID });
      }
      const listed = await dc1.ok<api.SetAsideItem[]>('GET operator/federation/set-aside');
      expect(listed.map(({ Key }) => Key)).toEqual(
        expect.arrayContaining(['global/app/a', 'global/flag', 'global/kept']),
      );
    },
  ),
);
