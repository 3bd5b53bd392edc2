// Mirrors in whole agents on virtual time, by the commands that operators type.
import type * as api from '@konsul/client/api';
import { beforeAll, expect, test } from 'vitest';
import { hostAt } from '../../../../test/support/agent-commands.js';
import { type SimulatedFederation, simulateFederation } from '../../../testing/index.js';

const READER = '7c1f3b1e-52a8-4c0f-9a52-6f2f0c7d9e10';
const LOCAL = '0e6d5c43-8a3b-4f57-b1c9-3d8e2a6f7b21';
const PATTERN = ['-from=Shop-*', '-to=sites/{datacenter}'];
let federation: SimulatedFederation;

const konsul = (...argv: string[]) => hostAt(federation.agent('hub')).run(...argv);

async function must(datacenter: string, line: string, body?: unknown) {
  const [method = '', path = ''] = line.split(' ');
  const answer = await federation.agent(datacenter).request(method, `/v1/${path}`, { body });
  expect(answer.status, answer.text).toBe(200);
  return answer;
}

const mirrors = async () => (await must('hub', 'GET mirror')).json<api.Mirror[]>();
const copyOf = async (source: string) =>
  (await mirrors())[0]?.Copies.find(({ Datacenter }) => Datacenter === source);

/** A test that begins with keys at the shops, and without a mirror. */
function scene(title: string, play: () => Promise<void>): void {
  test(title, () =>
    federation.run(async () => {
      for (const { ID } of await mirrors()) await must('hub', `DELETE mirror/${ID}?delete-keys`);
      await must('hub', 'DELETE kv/sites/?recurse');
      for (const shop of ['shop-1', 'shop-2']) await must(shop, 'PUT kv/out/stock', shop);
      await play();
    }),
  );
}

async function create(...flags: string[]) {
  const result = await konsul('mirror', 'create', ...flags, `-from-token=${READER}`, 'out');
  await federation.sleep(1500);
  return result;
}

beforeAll(async () => {
  const datacenters = ['hub', 'shop-1', 'shop-2'];
  federation = await simulateFederation({ seed: 1, datacenters, topology: 'hub' });
  await federation.run(async () => {
    const Rules = 'key_prefix "out/" { policy = "read" } key "out/secret/a" { policy = "read" }';
    await must('hub', 'PUT acl/policy', { Name: 'out', Rules });
    const Policies = [{ Name: 'out' }];
    await must('hub', 'PUT acl/token', { SecretID: READER, Policies });
    await must('hub', 'PUT acl/token', { SecretID: LOCAL, Policies, Local: true });
    await federation.sleep(500);
  });
});

scene('a hub gathers its shops, shows their age, and never shows the token', async () => {
  const created = await create(...PATTERN);
  expect(created.stdout).toMatch(
    /^Created mirror \S+, from out\/ in Shop-\* to sites\/\{datacenter\}\/\nReadable: shop-1 \(1 key\), shop-2 \(1 key\)\n$/,
  );
  const { headers } = await must('hub', 'GET kv/sites/shop-1/stock');
  const watched = must('hub', `GET kv/sites/shop-1/stock?raw&index=${headers['x-consul-index']}`);
  await must('shop-1', 'PUT kv/out/stock', 'changed');
  expect((await watched).text).toBe('changed');
  const { stdout } = await konsul('mirror', 'list');
  expect(stdout).toMatch(/sites\/shop-2\/ +shop-2 +current +1 +\ds/);
  expect(stdout + JSON.stringify(await mirrors())).not.toContain(READER);
  expect((await konsul('kv', 'put', 'sites/shop-1/stock', '0')).stderr).toMatch(
    /400.*read-only: mirror/,
  );
  expect((await create(...PATTERN)).stderr).toContain('with this source and destination exists');
  await federation.sleep(5000);
  expect((await konsul('explain')).stdout).toMatch(
    /Checked: 2 copies of mirrors, of which 2 are current: .* confirmed \d+ s ago/,
  );
  const metrics = (await must('hub', 'GET agent/metrics')).text;
  expect(metrics).toMatch(/mirror\.age_seconds[^}]*shop-2/);
  expect((await konsul('mirror', 'delete', 'sites/{datacenter}/')).stdout).toContain(
    'Its keys stay',
  );
  expect((await must('hub', 'GET kv/sites/?keys')).json()).toEqual([
    'sites/shop-1/stock',
    'sites/shop-2/stock',
  ]);
  expect((await create(...PATTERN)).stderr).toContain('"sites/shop-1/" is not empty');
});

scene('a token that no source accepts is refused, with the permission that it lacks', async () => {
  const failure = async (...argv: string[]) =>
    (await konsul('mirror', 'create', ...PATTERN, ...argv)).stderr;
  expect(await failure(`-from-token=${READER}`, 'other/')).toMatch(
    /could not read "other\/" in "shop-1" and 1 more: .*lacks permission 'key:read' on "other\/"/,
  );
  expect(await failure('out/')).toContain('has no token; give it one with -from-token-file');
  expect(await failure(`-from-token=${LOCAL}`, 'out/')).toContain(
    "The mirror's token is a local one",
  );
  expect(await failure('-max-bytes=much', 'out/')).toContain('such as 500kB or 10MiB, got "much"');
  expect(await mirrors()).toEqual([]);
});

scene('defining a mirror needs the permission to write its destination', async () => {
  const Rules = `operator = "write" key_prefix "sites/" { policy = "write" }
    key_prefix "sites/shop-2/" { policy = "read" }`;
  await must('hub', 'PUT acl/policy', { Name: 'operator', Rules });
  const created = await must('hub', 'PUT acl/token', { Policies: [{ Name: 'operator' }] });
  const token = `-token=${created.json<api.AclToken>().SecretID}`;
  expect((await create(...PATTERN, token)).stderr).toContain(
    `lacks permission 'key:write' on "sites/"`,
  );
  await create(...PATTERN);
  expect((await konsul('mirror', 'delete', token, 'sites/shop-1')).stderr).toContain("'key:write'");
});

scene('a hidden key or an exceeded quota stops a copy, which keeps its keys', async () => {
  await create(...PATTERN, '-max-bytes=2 KiB');
  await must('shop-2', 'PUT kv/out/big', 'x'.repeat(3000));
  const { ID, Rules } = (await must('hub', 'GET acl/policy/name/out')).json<api.AclPolicy>();
  await federation.sleep(2000);
  expect([await copyOf('shop-1'), await copyOf('shop-2')]).toMatchObject([
    { State: 'current' },
    { State: 'too-large', Keys: 1 },
  ]);
  expect((await konsul('mirror', 'list')).stdout).toContain(
    'raise the quota: konsul mirror update -max-bytes=SIZE',
  );
  await konsul('mirror', 'update', '-max-bytes=1mb', 'sites/shop-2/');
  await federation.sleep(500);
  expect(await copyOf('shop-2')).toMatchObject({ State: 'current', Keys: 2 });
  await must('shop-2', 'DELETE kv/out/big');

  await must('hub', `PUT acl/policy/${ID}`, {
    Name: 'out',
    Rules: `${Rules} key "out/stock" { policy = "deny" }`,
  });
  await federation.sleep(1000);
  await must('shop-1', 'PUT kv/out/stock', 'hidden');
  await federation.sleep(6000);
  expect(await copyOf('shop-1')).toMatchObject({ State: 'denied', Keys: 1 });
  expect((await konsul('explain')).stdout).toMatch(/sites\/shop-1\/.*has stopped/s);
  expect((await konsul('mirror', 'accept', 'sites/shop-1/')).stderr).toContain('nothing to accept');
  await must('hub', `PUT acl/policy/${ID}`, { Name: 'out', Rules });
  await federation.sleep(500);
});

scene('a source that does not answer is named, and is copied when it does', async () => {
  const heal = federation.world.partition([
    federation.namesIn('hub'),
    federation.namesIn('shop-2'),
  ]);
  const { code, stdout, stderr } = await create(...PATTERN);
  expect([code, stdout, stderr]).toEqual([
    0,
    expect.stringContaining('Readable: shop-1 (1 key)\n'),
    expect.stringMatching(/^Not checked: shop-2: /),
  ]);
  expect(await copyOf('shop-2')).toMatchObject({ State: 'copying', Keys: 0 });
  heal();
  await federation.sleep(15_000);
  expect(await copyOf('shop-2')).toMatchObject({ State: 'current', Keys: 1 });
  await konsul('mirror', 'delete', 'sites/shop-2');
  expect(await copyOf('shop-2')).toMatchObject({ State: 'blocked' });
});

scene('a copy that is cut off keeps its age through a restart, and is reported', async () => {
  await create(...PATTERN);
  const [hub = ''] = federation.namesIn('hub');
  const heal = federation.world.partition([[hub], federation.namesIn('shop-2')]);
  const faults = async () => (await konsul('explain')).stdout.match(/sites\/shop-.*grows old/g);
  federation.world.crash(hub);
  federation.world.restart(hub);
  await federation.sleep(30_000);
  expect(await copyOf('shop-2')).toMatchObject({ State: 'current' });
  expect(await faults()).toBeNull();
  await federation.sleep(140_000);
  expect(await copyOf('shop-2')).toMatchObject({ State: 'unreachable', Keys: 1 });
  expect(await faults()).toEqual([expect.stringContaining('sites/shop-2/')]);
  heal();
  await federation.sleep(15_000);
});

scene('no mirror copies the keys of a region, not even inside it', async () => {
  const region = {
    Kind: 'region',
    Name: 'eu',
    Datacenters: ['hub', 'shop-1'],
    KeyPrefixes: ['out/eu/'],
  };
  await create('-from=shop-1', '-to=sites/{datacenter}/');
  await must('hub', 'PUT config', region);
  await federation.sleep(3000);
  await must('shop-1', 'PUT kv/out/eu/customer');
  await federation.sleep(2000);
  expect(await copyOf('shop-1')).toMatchObject({
    State: 'denied',
    Keys: 1,
    Reason: expect.stringContaining('keys of a region'),
  });
  await konsul('mirror', 'delete', 'sites/shop-1/');
  expect(await mirrors()).toEqual([]);
  await must('hub', 'DELETE config/region/eu');
  await must('shop-1', 'DELETE kv/out/eu/customer');
  await federation.sleep(3000);
});
