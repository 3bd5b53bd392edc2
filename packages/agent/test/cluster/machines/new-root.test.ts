import { copyFile, rename, rm } from 'node:fs/promises';
import { beforeAll, expect, test } from 'vitest';
import { eventually } from '../../../../../test/support/eventually.js';
import { fleetOfThisFile } from './fleet.js';
import { type LateAgent, startLateAgent } from './late-agent.js';

const fleet = await fleetOfThisFile(165);
const FILES = ['dc1-server', 'dc2-server', 'dc2-client', 'acme-server']
  .map((name) => `konsul-${name}.json`)
  .join(' ');
const finish = (flags = '') => fleet.konsul(`secure renew -finish ${flags}${FILES}`);
let hub: LateAgent;
let member: LateAgent;
let client: LateAgent;
let tenant: LateAgent;
let tenantToken = '';

function expectCallsToPass(): Promise<void> {
  return eventually(async () => {
    await fleet.call('PUT /v1/kv/a?dc=dc1', { at: 12 });
    await fleet.call('PUT /v1/kv/a?dc=dc2');
    await fleet.call('PUT /v1/kv/a?dc=acme', { token: tenantToken });
  });
}

async function restart(...agents: readonly LateAgent[]): Promise<void> {
  await Promise.all(agents.map((agent) => agent.restart()));
  await expectCallsToPass();
}

beforeAll(async () => {
  await fleet.init('-datacenter=dc1,dc2 -primary=dc1');
  await fleet.konsul('secure init -datacenter=acme');
  tenantToken = (await fleet.read('konsul-acme-server.json')).management_token;
  const wan = { retry_join_wan: [fleet.hostOf(1), fleet.hostOf(11)], retry_interval_wan: '1s' };
  const dc2 = { retry_join: [fleet.hostOf(11)] };
  [hub, member, client, tenant] = await Promise.all([
    startLateAgent(fleet, { name: 'hub', at: 1, file: 'konsul-dc1-server.json' }, wan),
    startLateAgent(
      fleet,
      { name: 'member', at: 11, file: 'konsul-dc2-server.json' },
      { ...wan, ...dc2 },
    ),
    startLateAgent(fleet, { name: 'web', at: 12, file: 'konsul-dc2-client.json' }, dc2),
    startLateAgent(
      fleet,
      { name: 'tenant', at: 21, file: 'konsul-acme-server.json' },
      { retry_join: [] },
    ),
  ]);
  const ofHub = { PeerDatacenter: 'acme', Tenant: true };
  const ofTenant = { PeerDatacenter: 'dc1', RetryJoin: [fleet.hostOf(1)] };
  await eventually(() => fleet.call('POST /v1/operator/area', { body: ofHub }));
  await eventually(() =>
    fleet.call('POST /v1/operator/area', { body: ofTenant, at: 21, token: tenantToken }),
  );
  await expectCallsToPass();
}, 120_000);

test('one datacenter renews its authority, and the others need no step', async () => {
  await fleet.konsul('secure renew konsul-dc2-server.json');
  await member.reload();
  await restart(member, client);
});

test('the former root is dropped only when no running agent needs it', {
  timeout: 240_000,
}, async () => {
  await fleet.konsul(`secure renew -new-root ${FILES}`);
  const written = await fleet.read('konsul-dc1-server.json');
  await hub.reload();
  // The connections from before the reload are still open.
  const refusal = String(await finish().catch((error: unknown) => error));
  expect(refusal).toContain('member of dc2: the certificate is below an old root');
  expect(refusal).toContain('tenant of acme: the certificate is below an old root');
  expect(refusal).toContain('web of dc2: the new root is not loaded');
  expect(refusal).not.toContain('hub of dc1');
  expect(await fleet.read('konsul-dc1-server.json')).toEqual(written);
  await restart(hub);

  await member.hand();
  await restart(member, tenant);
  await client.hand();
  await restart(client);
  await client.running.logs('this agent has a new certificate');
  await expect(finish()).rejects.toThrow(/cut off tenant of acme: [^;]*First give/);

  await tenant.reload();
  await copyFile(fleet.path('konsul-acme-server.json'), fleet.path('of-tenant.json'));
  await rename(fleet.path('konsul-root.json'), fleet.path('away'));
  const atTenant = await fleet.konsul(
    `secure renew -finish -token=${tenantToken} of-tenant.json`,
    21,
  );
  expect(atTenant).toContain('Agents that were checked and need no old root');
  await rename(fleet.path('away'), fleet.path('konsul-root.json'));
  const printed = await finish();
  expect(printed).toContain('need no old root: 4');
  expect(printed).toContain('Not checked: acme: its client agents');
  await hub.reload();
  await restart(hub);
  await Promise.all([member.hand(), client.hand(), tenant.hand()]);
  await restart(member, client, tenant);
});

test('-force drops a root that agents need, and names them', async () => {
  await rm(fleet.path('konsul-former-root.json'));
  await fleet.konsul(`secure renew -new-root ${FILES}`);
  expect(await finish('-force ')).toMatch(/because of -force.* hub of dc1/);
  expect((await fleet.read('konsul-dc1-server.json')).roots).toHaveLength(1);
});
