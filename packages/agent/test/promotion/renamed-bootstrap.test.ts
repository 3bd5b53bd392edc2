// The files of dc1 name the bootstrap token, and those of the other datacenters do not.
import type * as api from '@konsul/client/api';
import { expect, test } from 'vitest';
import { tokenTable } from '../../src/features/access/acl/table.js';
import { treeOf } from '../../src/store/state.js';
import {
  type DatacenterCalls,
  inFederation,
  type Scenario,
} from '../federation/simulated-calls.js';
import { withElections } from './elected-federation.js';

const MANAGER = { Policies: [{ Name: 'global-management' }] };
const OTHER_FILES =
  'acl { tokens { initial_management = "77777777-0000-4000-8000-000000000009" } }';
const RETURNING_VOTER = 'global_data { automatic_failover = true, return_home_after = "1m" }';
/** Three rounds of the leader's upkeep. */
const UPKEEP_MS = 35_000;

/** Renames the bootstrap token. @returns its path, and the secret of another management token. */
async function rename({ dc1, inSync }: Scenario): Promise<{ path: string; secret: string }> {
  const { AccessorID } = await dc1.ok<api.AclToken>('GET acl/token/self');
  const path = `acl/token/${AccessorID}`;
  await dc1.ok(`PUT ${path}`, { Description: 'ours', ...MANAGER });
  const { SecretID = '' } = await dc1.ok<api.AclToken>('PUT acl/token', MANAGER);
  await inSync();
  return { path, secret: SecretID };
}

async function expectNoRowsLeft(at: DatacenterCalls): Promise<void> {
  const rowCount = async (): Promise<number> => treeOf(await at.state(), tokenTable).size;
  const before = await rowCount();
  const { AccessorID } = await at.ok<api.AclToken>('PUT acl/token', MANAGER);
  expect(await at.ok(`DELETE acl/token/${AccessorID}`)).toBe(true);
  expect(await rowCount()).toBe(before);
}

test('a renamed bootstrap token stays deleted if a secondary deletes it', () =>
  inFederation(
    { config: ({ datacenter }) => (datacenter === 'dc1' ? '' : OTHER_FILES) },
    async (scenario) => {
      const { federation, dc1, dc2 } = scenario;
      const { path, secret } = await rename(scenario);
      expect(await dc2.as(secret).ok(`DELETE ${path}`)).toBe(true);
      await federation.sleep(UPKEEP_MS);
      for (const at of [dc1, dc2]) expect((await at.ask('GET acl/token/self')).status).toBe(403);
      await expectNoRowsLeft(dc2.as(secret));
    },
  ));

test.each(['elected', 'other'])(
  'it stays deleted if the %s datacenter deletes it while the home is down',
  (place) =>
    withElections(
      {
        config: ({ datacenter }) =>
          `${RETURNING_VOTER}\n${datacenter === 'dc1' ? '' : OTHER_FILES}`,
      },
      async (elected) => {
        const { federation, at, dc1, until } = elected;
        const { path, secret } = await rename(elected);
        const restart = elected.crash('dc1');
        const primary = await elected.primaryOf('dc2', 'dc3');
        const other = primary === 'dc2' ? 'dc3' : 'dc2';
        const manager = at(place === 'elected' ? primary : other).as(secret);
        expect(await manager.ok(`DELETE ${path}`)).toBe(true);
        await expectNoRowsLeft(manager);
        restart();
        await until(async () => {
          const status = await dc1
            .as(secret)
            .ask('GET operator/federation')
            .catch(() => undefined);
          return status?.status === 200 && status.json<api.FederationStatus>().State === 'open';
        }, 600_000);
        await federation.sleep(UPKEEP_MS);
        expect((await dc1.ask('GET acl/token/self')).status).toBe(403);
      },
    ),
);
