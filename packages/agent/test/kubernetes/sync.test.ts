import type * as api from '@konsul/client/api';
import { expect, test } from 'vitest';
import { AgentError } from '../../src/errors.js';
import { type KubernetesWorld, kubernetesWorld } from './kubernetes-world.js';

const SYNC = 'sync kubernetes -all -name={name}';

/** The instances of the sync's node. The address of one that is not ready begins with `!`. */
async function catalogue({ call }: KubernetesWorld): Promise<readonly string[]> {
  const node = await call<api.CatalogNode | null>('GET catalog/node/k8s-sync');
  const checks = await call<readonly api.HealthCheck[]>('GET health/node/k8s-sync');
  const passing = checks.filter(({ Status }) => Status === 'passing').map((one) => one.ServiceID);
  return Object.values(node?.Services ?? {})
    .map(({ ID, Service, Address }) => `${Service} ${passing.includes(ID) ? '' : '!'}${Address}`)
    .sort();
}

test('the catalogue follows Kubernetes through changes, an outage, 410 Gone and a restart', async () => {
  const world = await kubernetesWorld();
  const { kubernetes, start } = world;
  const shows = (...lines: string[]) => expect.poll(() => catalogue(world)).toEqual(lines);
  kubernetes.putService('web', ['10.0.0.1', '!10.0.0.2']);
  kubernetes.putService('db', ['10.0.0.3']);
  const { host, ended } = start(SYNC);
  await shows('db 10.0.0.3', 'web !10.0.0.2', 'web 10.0.0.1');

  kubernetes.cutWatches();
  kubernetes.putService('web', ['10.0.0.2']);
  await shows('db 10.0.0.3', 'web 10.0.0.2');
  expect(kubernetes.requests.filter((url) => !url.includes('watch='))).toHaveLength(2);

  kubernetes.intercept = () => [503, { message: 'etcd is away' }];
  kubernetes.cutWatches();
  await expect.poll(() => host.err).toContain('answers 503 etcd is away; trying again');
  kubernetes.remove('services', 'db');
  kubernetes.putService('cache', ['10.0.0.4']);
  kubernetes.compact();
  expect(await catalogue(world)).toEqual(['db 10.0.0.3', 'web 10.0.0.2']);
  kubernetes.intercept = () => undefined;
  await shows('cache 10.0.0.4', 'web 10.0.0.2');

  host.signal('SIGTERM');
  expect((await ended).code).toBe(0);
  kubernetes.remove('endpointslices', 'cache-1');
  const again = start(SYNC).host;
  await expect.poll(() => again.out).toBe('Instances: 0 written, 1 removed\n');
});

test('nothing is removed until every page of both lists has been read', async () => {
  const world = await kubernetesWorld();
  const { kubernetes, start } = world;
  for (let at = 0; at < 130; at += 1) kubernetes.putService(`web${at}`, [`10.0.0.${at}`]);
  expect((await start(`${SYNC} -once`).ended).stdout).toBe('Instances: 130 written, 0 removed\n');
  const failures: readonly (readonly [RegExp, number, unknown])[] = [
    [/endpointslices.*continue/, 500, {}],
    [/services/, 403, { message: 'forbidden' }],
    [/services/, 200, {}],
  ];
  for (const [pattern, ...answer] of failures) {
    kubernetes.intercept = (url) => (pattern.test(url) ? answer : undefined);
    expect((await start(`${SYNC} -once`).ended).code).toBe(1);
    const { host, skipPause } = start(SYNC);
    await expect.poll(() => host.err).toContain('trying again');
    await expect.poll(skipPause).toBe(true);
    kubernetes.intercept = () => undefined;
    await expect.poll(() => host.out).toBe('Instances: 0 written, 0 removed\n');
    host.signal('SIGTERM');
  }
});

test.each([' -once', ''])(
  'a list continues after the pause that a 429 asks for%s',
  async (flag) => {
    const { kubernetes, start } = await kubernetesWorld();
    for (let at = 0; at < 130; at += 1) kubernetes.putService(`web${at}`, []);
    let count = 0;
    kubernetes.intercept = (url) =>
      /services.*continue/.test(url) && ++count <= 2
        ? [429, {}, { 'Retry-After': '7' }]
        : undefined;
    const { host, pausesMs } = start(`${SYNC}${flag}`);
    await expect.poll(() => host.out).toContain('Instances:');
    expect(pausesMs.filter((one) => one === 7000)).toHaveLength(2);
    expect(kubernetes.requests.filter((url) => url.endsWith('services?limit=100'))).toHaveLength(1);
  },
);

test('a watch waits as a 429 asks, and a single run gives up in the end', async () => {
  const { kubernetes, start } = await kubernetesWorld();
  const busy = [429, {}, { 'Retry-After': '30' }] as const;
  kubernetes.intercept = (url) => (url.includes('watch') ? busy : undefined);
  const { pausesMs } = start(SYNC);
  await expect.poll(() => pausesMs.some((one) => one > 30_000 && one < 40_000)).toBe(true);
  kubernetes.intercept = () => busy;
  const { code, stderr } = await start(`${SYNC} -once`).ended;
  expect([code, stderr]).toEqual([1, expect.stringContaining('answers 429')]);
});

test('a comparison repairs the changes of others, and leaves their own instances', async () => {
  const world = await kubernetesWorld();
  const { kubernetes, start, call } = world;
  kubernetes.putService('web', ['10.0.0.1']);
  const { host, skipPause } = start(SYNC);
  await expect.poll(() => host.out).toContain('1 written');
  await call('PUT catalog/deregister', { Node: 'k8s-sync' });
  const Service = { Service: 'other', Address: '10.0.0.9' };
  await call('PUT catalog/register', { Node: 'k8s-sync', Address: '127.0.0.1', Service });
  await expect.poll(skipPause).toBe(true);
  await expect.poll(() => catalogue(world)).toEqual(['other !10.0.0.9', 'web 10.0.0.1']);
  host.signal('SIGTERM');
  const blind = await start('sync kubernetes -purge -token=anonymous').ended;
  expect([blind.code, blind.stderr]).toEqual([1, expect.stringContaining('Instances may remain')]);
  expect((await start('sync kubernetes -purge').ended).code).toBe(0);
  expect(await catalogue(world)).toEqual(['other !10.0.0.9']);
});

test('an instance whose write lost its answer is removed when its pod is gone', async () => {
  const world = await kubernetesWorld();
  const { host } = world.start(SYNC);
  await expect.poll(() => host.out).toContain('0 written');
  const send = host.http;
  const lose: typeof send = async (request) => {
    await send(request);
    host.http = send;
    world.kubernetes.remove('services', 'web');
    world.kubernetes.putService('db', ['10.0.0.2']);
    throw new AgentError('UNREACHABLE', 'the answer is lost');
  };
  host.http = lose;
  world.kubernetes.putService('web', ['10.0.0.1']);
  await expect.poll(() => host.err).toContain('the answer is lost');
  await expect.poll(() => catalogue(world)).toEqual(['db 10.0.0.2']);
});

test('a Service that the catalogue refuses holds up no other, and keeps no old instance', async () => {
  const world = await kubernetesWorld();
  const { kubernetes, start, call } = world;
  const Rules = `node "k8s-sync" { policy = "write" } service_prefix "" { policy = "write" }
    service "vault" { policy = "read" }`;
  await call('PUT acl/policy', { Name: 'sync', Rules });
  const token = await call<api.AclToken>('PUT acl/token', { Policies: [{ Name: 'sync' }] });
  const once = () => start(`${SYNC} -once -token=${token.SecretID}`).ended;
  kubernetes.putService('web', ['10.0.0.1']);
  expect((await once()).code).toBe(0);
  const annotations = { 'consul.hashicorp.com/service-name': 'vault' };
  kubernetes.putService('web', ['10.0.0.1'], { annotations });
  kubernetes.putService('anywhere', ['0.0.0.0']);
  kubernetes.putService('db', ['10.0.0.2']);
  const { code, stdout, stderr } = await once();
  expect([code, stdout]).toEqual([1, 'Instances: 1 written, 1 removed, 2 refused\n']);
  expect(stderr).toContain('Service default/web: the catalog refuses it: Permission denied');
  expect(await catalogue(world)).toEqual(['db 10.0.0.2']);

  const { host, skipPause } = start(`${SYNC} -token=${token.SecretID}`);
  await expect.poll(() => host.out).toContain('2 refused');
  await call(`PUT acl/token/${token.AccessorID}`, { Policies: [{ Name: 'global-management' }] });
  await expect.poll(skipPause).toBe(true);
  await expect.poll(() => catalogue(world)).toEqual(['db 10.0.0.2', 'vault 10.0.0.1']);
});

test("only the named namespaces are read, and an agent's node is refused", async () => {
  const world = await kubernetesWorld();
  const { kubernetes, start, call } = world;
  for (const namespace of ['a', 'b', 'c'])
    kubernetes.putService('web', ['10.0.0.1'], { namespace });
  await start('sync kubernetes -all -once -k8s-namespace=a,b').ended;
  expect(await catalogue(world)).toEqual(['web-a 10.0.0.1', 'web-b 10.0.0.1']);
  expect(kubernetes.requests.filter((url) => !/namespaces\/[ab]\//.test(url))).toEqual([]);
  const [member] = await call<readonly { Name: string }[]>('GET agent/members');
  const { code, stderr } = await start(`${SYNC} -node=${member?.Name}`).ended;
  expect([code, stderr]).toEqual([1, expect.stringContaining('belongs to an agent')]);
});
