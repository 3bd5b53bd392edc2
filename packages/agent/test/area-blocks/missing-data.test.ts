// A datacenter that may lack global data must not say that the data does not exist.
import type * as api from '@konsul/client/api';
import { describe, expect, test } from 'vitest';
import type { DatacenterCalls } from '../federation/simulated-calls.js';
import { withBackup } from '../promotion/backup-commands.js';
import { HUB, inSites, type Sites, SPOKE } from './sites.js';

const ID = '55555555-0000-4000-8000-000000000001';
const SECRET = '55555555-0000-4000-8000-000000000002';
const ITEMS = [
  'kv/global/a',
  'kv/global/a?stale',
  'acl/policy/name/reader',
  'acl/role/name/readers',
  `acl/token/${ID}`,
  'config/service-defaults/web',
  'config/service-resolver/web',
];
const LISTS = [
  'kv/global/?recurse',
  'kv/global/?keys',
  'acl/policies',
  'acl/roles',
  'acl/tokens',
  'config/service-defaults',
  'connect/intentions',
];

async function fill(at: DatacenterCalls): Promise<void> {
  await at.ok('PUT kv/global/a', 'x');
  await at.ok('PUT acl/policy', { Name: 'reader', Rules: 'acl = "read"' });
  await at.ok('PUT acl/role', { Name: 'readers' });
  const Policies = [{ Name: 'reader' }];
  await at.ok('PUT acl/token', { AccessorID: ID, SecretID: SECRET, Policies });
  await at.ok('PUT config', { Kind: 'service-defaults', Name: 'web', Protocol: 'http' });
  await at.ok('PUT config', { Kind: 'service-resolver', Name: 'web', ConnectTimeout: '3s' });
}

async function expectStatus(
  at: DatacenterCalls,
  paths: readonly string[],
  status: number,
): Promise<void> {
  const seen = await Promise.all(
    paths.map(async (path) => [path, (await at.ask(`GET ${path}`)).status]),
  );
  expect(seen).toEqual(paths.map((path) => [path, status]));
}

async function expectLocalWork({ dc1, federation, until }: Sites): Promise<void> {
  await until(async () => (await dc1.ask('PUT kv/local', 'x')).status === 200);
  await dc1.ok('PUT agent/service/register', { Name: 'web', Port: 80 });
  const local = await dc1.ok<api.AclToken>('PUT acl/token', { Local: true });
  const served = [
    'kv/local',
    'kv/?keys',
    'acl/token/self',
    `acl/token/${local.AccessorID}`,
    'acl/policy/name/global-management',
    'acl/templated-policies',
    'config/service-resolver',
    'peerings',
    'internal/explain/dc1',
  ];
  await expectStatus(dc1, served, 200);
  await expectStatus(dc1, ['kv/other'], 404);
  const lookUp = () => federation.agent('dc1').resolve('web.service.consul');
  await until(async () => (await lookUp()).answers.length === 1);
}

describe('an emptied hub', () => {
  test.each([1, 3])('answers 503 for global data until it has that data (%i servers)', (count) =>
    inSites({ serverCount: count }, async (sites) => {
      const { federation, dc1, until } = sites;
      await sites.untilMembers('dc1', 'dc2', 'dc3');
      const { bytes } = await dc1.ask('GET snapshot');
      await fill(dc1);
      await sites.inSync();
      const everywhere = async (paths: readonly string[], status: number): Promise<void> => {
        for (const name of federation.namesIn('dc1'))
          await expectStatus(sites.at(name), paths, status);
      };
      let heal = sites.cutOff('dc1');
      await sites.rebuild(...federation.namesIn('dc1'));
      await sites.leaderOf('dc1');
      await expectLocalWork(sites);
      await everywhere([...ITEMS, ...LISTS], 503);

      heal();
      await until(
        async () => (await dc1.ask('GET kv/global/a')).text.includes('it has lost'),
        5000,
      );
      await everywhere([...ITEMS, ...LISTS], 503);
      await expectLocalWork(sites);
      // Terraform takes "ACL not found" to mean that the token it asked for is gone.
      const refused = await dc1.as(SECRET).ask(`GET acl/token/${ID}`);
      expect(refused.headers['x-konsul-error']).toBe('GLOBAL_DATA_MISSING');
      expect(refused.text).toContain('whose data it has lost');

      heal = sites.cutOff('dc1');
      const line = 'backup restore -recover -yes dc1.tgz';
      expect(await withBackup(federation, { at: 'dc1', bytes, line })).toMatchObject({ code: 0 });
      await everywhere(ITEMS, 503);
      await everywhere(['acl/policies'], 200);

      heal();
      await until(async () => (await dc1.ask('GET kv/global/a')).status === 200, 180_000);
      await everywhere([...ITEMS, ...LISTS], 200);
      await everywhere(['kv/global/none', 'config/service-defaults/none'], 404);
    }),
  );

  test('ends the answers that it gave before it knew of its loss', () =>
    inSites(
      {
        datacenters: ['dc1', 'dc2'],
        config: ({ datacenter }) =>
          datacenter === 'dc1' ? `primary_datacenter = ""\n${HUB}` : SPOKE,
      },
      async (sites) => {
        const { dc1, until } = sites;
        await until(async () => (await dc1.ask('GET kv/a')).status === 404);
        await sites.run('dc1', 'datacenter federate -primary=dc1 -yes');
        await sites.untilMembers('dc1', 'dc2');
        const heal = sites.cutOff('dc1');
        await sites.rebuild('dc1-server1');
        await sites.federation.sleep(60_000);
        await expectStatus(dc1, ['kv/global/a'], 404);
        await expectStatus(dc1, ['kv/global/a'], 404);
        const waiting = dc1.ask('GET kv/global/a?index=1000&wait=90s');
        heal();
        expect((await waiting).status).toBe(503);
        await expectStatus(dc1, ['kv/global/a'], 503);
      },
    ));
});

test('an emptied spoke answers 503 until it has joined again', () =>
  inSites({ acl: false }, async (sites) => {
    const { dc1, dc2, until } = sites;
    await sites.untilMembers('dc1', 'dc2', 'dc3');
    await dc1.ok('PUT kv/global/a', 'x');
    const heal = sites.cutOff('dc2');
    await sites.rebuild('dc2-server1');
    await sites.leaderOf('dc2');
    await expectStatus(dc2, ['kv/global/a', 'kv/global/?keys', 'connect/intentions'], 503);
    heal();
    await until(async () => {
      const { status } = await dc2.ask('GET kv/global/a');
      expect(status).not.toBe(404);
      return status === 200;
    }, 180_000);
  }));

test.each(['', 'dc1'])('a lone datacenter knows what it lacks (primary_datacenter "%s")', (name) =>
  inSites(
    { datacenters: ['dc1'], config: () => `primary_datacenter = "${name}"` },
    async (sites) => {
      await expectLocalWork(sites);
      await expectStatus(sites.dc1, ['kv/global/a', 'config/service-defaults/web'], 404);
      await expectStatus(sites.dc1, ['acl/tokens', 'connect/intentions'], 200);
    },
  ),
);
