// A restored datacenter without a working primary judges tokens by what the other members know.
import type * as api from '@konsul/client/api';
import { expect, test } from 'vitest';
import { HUB, inSites, type Sites, SPOKE } from '../area-blocks/sites.js';
import { inFederation } from '../federation/simulated-calls.js';
import { withBackup } from './backup-commands.js';
import { electedOf, VOTER } from './elected-federation.js';

const MANAGER = { Policies: [{ Name: 'global-management' }] };
const SEEDS = Array.from({ length: Number(process.env['SIM_SEEDS'] ?? 1) }, (_, at) => at + 1);

const makeToken = ({ dc1 }: Sites): Promise<api.AclToken> => dc1.ok('PUT acl/token', MANAGER);

async function statusOf({ dc1 }: Sites, { SecretID = '' }: api.AclToken): Promise<number> {
  return (await dc1.as(SecretID).ask('GET operator/raft/configuration')).status;
}

function withVoters(seed: number, play: (sites: Sites) => Promise<void>): Promise<void> {
  const config = ({ datacenter }: { datacenter: string }): string =>
    `${VOTER}\n${datacenter === 'dc1' ? HUB : SPOKE}`;
  return inSites({ seed, config }, async (sites) => {
    await sites.untilMembers('dc1', 'dc2', 'dc3');
    await sites.untilVoters('dc1', 'dc2', 'dc3');
    await play(sites);
  });
}

async function restoreHub(sites: Sites, bytes: Uint8Array): Promise<void> {
  await sites.rebuild('dc1-server1');
  await sites.until(async () => (await sites.dc1.ask('PUT kv/local', 'x')).status === 200);
  const line = 'backup restore -recover -yes dc1.tgz';
  expect(await withBackup(sites.federation, { at: 'dc1', bytes, line })).toMatchObject({ code: 0 });
}

test.each(SEEDS)('it refuses a token that was deleted after its backup (seed %i)', (seed) =>
  withVoters(seed, async (sites) => {
    const { federation, dc1, until } = sites;
    const [deleted, kept] = [await makeToken(sites), await makeToken(sites)];
    const { bytes } = await dc1.ask('GET snapshot');
    const newer = await makeToken(sites);
    await dc1.ok(`DELETE acl/token/${deleted.AccessorID}`);
    await sites.inSync();
    const restart = sites.crash('dc3');
    await restoreHub(sites, bytes);
    await until(async () => (await statusOf(sites, deleted)) === 403);
    const expectJudged = async (): Promise<void> => {
      const statuses = [deleted, kept, newer].map((token) => statusOf(sites, token));
      expect(await Promise.all(statuses)).toEqual([403, 200, 200]);
    };
    await expectJudged();
    expect((await dc1.as(deleted.SecretID ?? '').ask('GET snapshot')).status).toBe(403);

    const heal = sites.cutOff('dc1');
    await sites.restart('dc1-server1');
    await sites.leaderOf('dc1');
    await federation.sleep(30_000);
    await expectJudged();
    expect(await sites.status('dc1')).not.toMatchObject({ State: 'open' });

    heal();
    restart();
    await until(async () => {
      expect(await statusOf(sites, deleted)).not.toBe(200);
      return (await sites.status('dc1'))?.State === 'level';
    }, 180_000);
    await expectJudged();
  }),
);

test('a member that is older than the backup changes no token', () =>
  withVoters(1, async (sites) => {
    const { federation, dc1 } = sites;
    const undeleted = await makeToken(sites);
    await dc1.ok(`DELETE acl/token/${undeleted.AccessorID}`);
    const deleted = await makeToken(sites);
    await sites.inSync();
    const restart = sites.crash('dc2');
    const { AccessorID, SecretID } = undeleted;
    await dc1.ok('PUT acl/token', { AccessorID, SecretID, ...MANAGER });
    await dc1.ok(`DELETE acl/token/${deleted.AccessorID}`);
    const { bytes } = await dc1.ask('GET snapshot');
    sites.crash('dc1', 'dc3');
    restart();
    await restoreHub(sites, bytes);
    await sites.until(async () => (await dc1.ask('GET catalog/nodes?dc=dc2')).status === 200);
    await federation.sleep(10_000);
    expect(await statusOf(sites, undeleted)).toBe(200);
    expect(await statusOf(sites, deleted)).toBe(403);
  }));

test('a restored secondary asks another one while the primary is down', () =>
  inFederation({ datacenters: ['dc1', 'dc2', 'dc3'] }, async (scenario) => {
    const { federation, dc1, dc2, until, inSync } = scenario;
    const deleted = await dc1.ok<api.AclToken>('PUT acl/token', MANAGER);
    await inSync();
    const { bytes } = await dc2.ask('GET snapshot');
    await dc1.ok(`DELETE acl/token/${deleted.AccessorID}`);
    await federation.sleep(2000);
    const restart = electedOf(scenario).crash('dc1');
    const line = 'backup restore -yes dc1.tgz';
    expect(await withBackup(federation, { at: 'dc2', bytes, line })).toMatchObject({ code: 0 });
    const isRefused = async (): Promise<boolean> =>
      (await dc2.as(deleted.SecretID ?? '').ask('GET operator/raft/configuration')).status === 403;
    await until(isRefused);
    electedOf(scenario).crash('dc2')();
    await federation.sleep(30_000);
    expect(await isRefused()).toBe(true);
    await dc2.ok('GET operator/raft/configuration');
    restart();
    await federation.sleep(30_000);
    expect(await isRefused()).toBe(true);
  }));
