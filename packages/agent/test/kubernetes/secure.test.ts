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

test('the setup says where a valid token belongs, and goes on once the servers know its token', async () => {
  const { start, call } = await kubernetesWorld();
  const SecretID = '77777777-0000-4000-8000-000000000002';
  const given = start(`secure kubernetes -token=${SecretID} -token-for=dns`);
  await expect.poll(() => given.pausesMs.length).toBeGreaterThan(0);
  await call('PUT acl/token', { SecretID, Policies: [{ Name: 'global-management' }] });
  const { code, stdout } = await given.ended;
  expect(code).toBe(0);
  expect(stdout).toContain('If the bootstrap token was deleted, give -token a valid');
  expect(stdout).not.toContain(SecretID);
});

test('the setup names the Secret whose bootstrap token the servers do not know', async () => {
  const { kubernetes, start, call } = await kubernetesWorld();
  const running = start('secure kubernetes -token-for=dns');
  await expect.poll(() => running.pausesMs.length).toBeGreaterThan(0);
  const SecretID = atob(kubernetes.get('secrets', 'konsul-first-token')?.data['token'] ?? '');
  await call('PUT acl/token', { SecretID, Policies: [{ Name: 'global-management' }] });
  expect((await running.ended).stdout).toContain(
    'write a valid management token to management_token in the Secret konsul-server-security',
  );
});

test('the setup protects the Secrets of an earlier release from Argo CD, and no others', async () => {
  const { kubernetes, start } = await kubernetesWorld();
  await start('secure kubernetes').ended;
  const secret = (name: string) => kubernetes.get('secrets', `konsul-${name}`);
  const made = secret('server-security');
  expect(JSON.stringify(made?.metadata)).toContain('Prune=false');
  expect(JSON.stringify(made?.metadata)).not.toContain('kubernetes.io/instance');
  const label = (name: string, labels: object) =>
    kubernetes.put('secrets', { ...secret(name), metadata: { name: `konsul-${name}`, labels } });
  const instance = { 'app.kubernetes.io/instance': 'konsul' };
  label('server-security', { ...instance, 'app.kubernetes.io/name': 'konsul' });
  label('client-security', instance);
  const foreign = secret('client-security');
  await start('secure kubernetes').ended;
  const metadata = { ...made?.metadata, resourceVersion: expect.any(String) };
  expect(secret('server-security')).toEqual({ ...made, metadata });
  expect(secret('client-security')).toEqual(foreign);
});

test.each([
  ['waits for its first pod', { claim: 0, pod: 1, phase: 'Pending', spec: {} }, 0],
  ['is older than the StatefulSet', { claim: -1, pod: 1, phase: 'Pending', spec: {} }, 1],
  ['has a running pod', { claim: 0, pod: 1, phase: 'Running', spec: {} }, 1],
  ['has had another pod', { claim: 0, pod: 600, phase: 'Pending', spec: {} }, 1],
  ['comes from a snapshot', { claim: 0, pod: 1, phase: 'Pending', spec: { dataSource: {} } }, 1],
])(
  'beside a claim that %s, the setup makes an authority only if it is empty',
  async (_, given, code) => {
    const { kubernetes, start } = await kubernetesWorld();
    const put = (kind: string, name: string, seconds: number, rest = {}) => {
      const creationTimestamp = new Date(1e12 + seconds * 1000).toISOString();
      kubernetes.put(kind, { metadata: { name, creationTimestamp }, ...rest });
    };
    put('statefulsets', 'konsul-server', 0);
    put('persistentvolumeclaims', 'data-konsul-server-other-0', -600);
    put('persistentvolumeclaims', 'data-konsul-server-0', given.claim, { spec: given.spec });
    put('pods', 'konsul-server-0', given.pod, { status: { phase: given.phase } });
    const result = await start('secure kubernetes').ended;
    expect(result.code).toBe(code);
    expect(result.stderr.includes('data-konsul-server-0 may hold data')).toBe(code === 1);
    expect(kubernetes.get('secrets', 'konsul-server-security') === undefined).toBe(code === 1);
  },
);

test('the setup for external servers makes no authority', async () => {
  const { kubernetes, start } = await kubernetesWorld();
  const { code, stderr } = await start('secure kubernetes -external-servers').ended;
  expect([code, stderr]).toEqual([1, expect.stringContaining('konsul-client-security is missing')]);
  expect(kubernetes.get('secrets', 'konsul-server-security')).toBeUndefined();
});

test("the sync's token gets the right to another node, and keeps its secret", async () => {
  const { agent, kubernetes, start } = await kubernetesWorld();
  const setup = `secure kubernetes -token=${agent.token} -token-for=sync`;
  await start(setup).ended;
  const token = atob(kubernetes.get('secrets', 'konsul-sync-token')?.data['token'] ?? '');
  kubernetes.putService('web', ['10.0.0.1']);
  const sync = () => start(`sync kubernetes -all -once -node=east -token=${token}`).ended;
  expect((await sync()).code).toBe(1);
  await start(`${setup} -sync-node=east`).ended;
  expect((await sync()).code).toBe(0);
});
