import type * as api from '@konsul/client/api';
import { expect, test } from 'vitest';
import { kubernetesWorld } from './kubernetes-world.js';

test('the setup keeps keys and valid tokens, and replaces a deleted token by a new one', async () => {
  const { agent, kubernetes, start, call } = await kubernetesWorld();
  const parts = ['dns', 'gateway', 'metrics', 'sync'].map((part) => `-token-for=${part}`);
  const run = () => start(`secure kubernetes -token=${agent.token} ${parts.join(' ')}`).ended;
  const file = (name: string, key: string) =>
    atob(kubernetes.get('secrets', `konsul-${name}`)?.data[key] ?? '');
  const security = (role: string) =>
    JSON.parse(file(`${role}-security`, `konsul-${role}-security.json`));
  const tokens = () => call<readonly api.AclTokenListEntry[]>('GET acl/tokens');

  expect((await run()).stdout.match(/Created the Secret/g)).toHaveLength(8);
  const server = security('server');
  expect(file('first-token', 'token')).toBe(server.management_token);
  expect(security('client')).not.toHaveProperty('management_token');
  const before = await tokens();
  expect((await run()).stdout).toBe('The Secrets in the namespace default are complete\n');
  expect(await tokens()).toEqual(before);

  const leaked = file('sync-token', 'token');
  const { AccessorID } = before.find(({ SecretID }) => SecretID === leaked) ?? {};
  await call(`DELETE acl/token/${AccessorID}`);
  kubernetes.remove('secrets', 'konsul-client-security');
  expect((await run()).stdout).toContain('Updated the Secret konsul-sync-token');
  const secrets = (await tokens()).map(({ SecretID }) => SecretID);
  expect(secrets).toContain(file('sync-token', 'token'));
  expect(secrets).not.toContain(leaked);
  expect(security('server')).toEqual(server);
  expect(security('client')).toMatchObject({ gossip_key: server.gossip_key, roots: server.roots });

  const isDnsLocal = async () =>
    (await tokens()).find(({ SecretID }) => file('dns-token', 'dns.hcl').includes(`${SecretID}`))
      ?.Local;
  expect(await isDnsLocal()).toBe(true);
  expect((await start('datacenter federate -primary=dc1 -yes').ended).code).toBe(0);
  await run();
  expect(await isDnsLocal()).toBe(false);

  kubernetes.remove('secrets', 'konsul-server-security');
  const { code, stderr } = await run();
  expect([code, stderr]).toEqual([1, expect.stringContaining('is missing; restore it')]);
});
