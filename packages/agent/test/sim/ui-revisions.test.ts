import type * as api from '@konsul/client/api';
import { expect, test } from 'vitest';
import { type DatacenterCalls, inFederation } from '../federation/simulated-calls.js';

async function revisionsAt(at: DatacenterCalls, kind: string): Promise<unknown[]> {
  const changes = await at.ok<api.UiChange[]>('GET internal/ui/changes');
  return changes
    .filter(({ Kind, Subject, Service }) => Kind === kind && /zoë|late/.test(Subject + Service))
    .map(({ Revision }) => Revision);
}

test('each change of global data names its revision, in every datacenter', () =>
  inFederation({}, async ({ federation, dc1, dc2, inSync }) => {
    await federation.sleep(10_000);
    const named = { Name: 'late', Description: 'late' };
    const policy = await dc1.ok<api.AclPolicy>('PUT acl/policy', named);
    const role = await dc1.ok<api.AclRole>('PUT acl/role', named);
    const token = await dc1.ok<api.AclToken>('PUT acl/token', { Description: 'late' });
    await dc1.ok('PUT config', { Kind: 'service-defaults', Name: 'late' });
    await dc1.ok('PUT kv/global/zo%C3%AB', 'a');
    await inSync();
    for (const path of [
      `acl/policy/${policy.ID}`,
      `acl/role/${role.ID}`,
      `acl/token/${token.AccessorID}`,
      'config/service-defaults/late',
      'kv/global/zo%C3%AB',
    ]) {
      await dc1.ok(`DELETE ${path}`);
    }
    await inSync();
    for (const at of [dc1, dc2]) {
      for (const kind of ['policy', 'role', 'token', 'entry', 'key'])
        expect(await revisionsAt(at, kind), `${at.name}: ${kind}`).toEqual([2, 1]);
    }
  }));

test('without a history, no change names a revision', () =>
  inFederation(
    { datacenters: ['dc1'], config: () => 'global_data { history = "off" }' },
    async ({ dc1 }) => {
      await dc1.ok('PUT kv/global/late', 'a');
      expect(await revisionsAt(dc1, 'key')).toEqual([undefined]);
    },
  ));
