// `backup restore -global` against real agents on virtual time.
import { readFileSync } from 'node:fs';
import type * as api from '@konsul/client/api';
import { expect, test } from 'vitest';
import { SHARED_FLAGS, SINGLE_FLAGS } from '../../src/cli/commands/lock/lock-use.js';
import type { FakeHost } from '../../src/cli/testing/fake-host.js';
import { type DatacenterCalls, inFederation, WRITE_PATHS } from '../federation/simulated-calls.js';
import { withBackup } from './backup-commands.js';
import { type Elected, electedOf, withElections } from './elected-federation.js';

const ACCESSOR = '6a1253d2-1785-44fd-91c2-f8e78c745511';
const REVOKED = '7b1253d2-1785-44fd-91c2-f8e78c745522';
const ENTRIES = [
  { Kind: 'proxy-defaults', Name: 'global', Config: { protocol: 'http' } },
  { Kind: 'service-defaults', Name: 'web', Protocol: 'http' },
  { Kind: 'service-resolver', Name: 'web', Subsets: { v1: { Filter: 'Service.Meta.v == "1"' } } },
  // This one comes first in the backup, and needs the subsets of the former.
  { Kind: 'service-resolver', Name: 'old', Redirect: { Service: 'web', ServiceSubset: 'v1' } },
  { Kind: 'service-intentions', Name: 'web', Sources: [{ Name: 'edge', Action: 'allow' }] },
  { Kind: 'region', Name: 'all', Datacenters: ['dc*'], KeyPrefixes: ['private/'] },
];
const LISTS = [
  'kv/global/?recurse',
  'acl/policies',
  'acl/roles',
  'acl/tokens',
  'query',
  'rollout-prefixes',
  ...new Set(ENTRIES.map(({ Kind }) => `config/${Kind}`)),
];

async function globalData(calls: DatacenterCalls): Promise<unknown[]> {
  const withoutIndexes = (name: string, value: unknown) =>
    /^(Create|Modify)Index$/.test(name) ? undefined : value;
  const lists = [];
  for (const path of LISTS) {
    const list = JSON.parse((await calls.ask(`GET ${path}`)).text || '[]', withoutIndexes);
    lists.push(list.filter(({ Local }: api.AclToken) => Local !== true));
  }
  return lists;
}

/** Writes global data of every kind. @returns the secrets, and the requests that delete it all. */
async function fill(calls: DatacenterCalls) {
  const Rules = 'key_prefix "global/" { policy = "read" }';
  const policy = await calls.ok<api.AclPolicy>('PUT acl/policy', { Name: 'web', Rules });
  const Policies = [{ ID: policy.ID }];
  const role = await calls.ok<api.AclRole>('PUT acl/role', { Name: 'deploy', Policies });
  const token = async (body: object) =>
    (await calls.ok<api.AclToken>('PUT acl/token', body)).SecretID;
  const Roles = [{ ID: role.ID }];
  const secrets = {
    deleted: await token({ AccessorID: ACCESSOR, Description: 'deploy', Roles }),
    linking: await token({ Policies }),
    local: await token({ Roles, Local: true }),
  };
  await calls.ok('PUT kv/global/app/motd?flags=7', 'hello');
  for (const entry of ENTRIES) await calls.ok('PUT config', entry);
  for (const source of ['web', 'edge']) {
    const path = `connect/intentions/exact?source=${source}&destination=billing`;
    await calls.ok(`PUT ${path}`, { Action: 'allow' });
  }
  const definition = {
    Name: 'near',
    Global: true,
    Token: secrets.linking,
    Service: { Service: 'web' },
  };
  const query = await calls.ok<api.CreatedId>('POST query', definition);
  const deletions = [
    `acl/token/${ACCESSOR}`,
    `acl/role/${role.ID}`,
    `acl/policy/${policy.ID}`,
    'kv/global/app/motd',
    ...ENTRIES.map(({ Kind, Name }) => `config/${Kind}/${Name}`).reverse(),
    'connect/intentions/exact?source=edge&destination=billing',
    `query/${query.ID}`,
  ];
  const deleteAll = async (): Promise<void> => {
    for (const path of deletions) await calls.ok(`DELETE ${path}`);
  };
  return { secrets, policy, query, deleteAll };
}

/** Takes a backup. @returns a function that runs a command line beside that file. */
async function backUp({ federation }: Elected, calls: DatacenterCalls) {
  const { bytes } = await calls.ask('GET snapshot');
  return (line: string, prepare?: Parameters<typeof withBackup>[2]) =>
    withBackup(federation, { at: calls.name, bytes, line }, prepare);
}

function inPair(play: (scene: Elected) => Promise<void>, options = {}): Promise<void> {
  return inFederation(options, (scenario) => play(electedOf(scenario)));
}

const restore = (flags: string): string => `backup restore ${flags} dc1.tgz`;
const EVERYTHING = restore(`-global=all -global=acl-token/${ACCESSOR} -overwrite -yes`);

test('the runbook brings global data of every kind back, with automatic failover', () =>
  withElections({ clientCount: 1 }, async (scene) => {
    const { dc1, dc2, dc3, federation } = scene;
    const page = readFileSync(new URL('../../../../docs/guides/disasters.md', import.meta.url));
    const section = `${page}`.split(/^## /m).find((text) => text.startsWith('A wrong `terraform'));
    const lines = section?.match(/(?<=^konsul ).*/gm) ?? [];
    const { secrets, deleteAll } = await fill(dc2);
    await dc1.ok('PUT rollout-prefix/global/app/', { Waves: ['dc2'], Hold: '1m' });
    const before = await globalData(dc1);
    await dc1.ok('PUT acl/token', { AccessorID: REVOKED });
    const konsul = await backUp(scene, dc1);
    await dc1.ok(`DELETE acl/token/${REVOKED}`);
    await dc1.ok('DELETE rollout-prefix/global/app/');
    await deleteAll();
    const statuses = async () => {
      const read = (secret: string) => dc2.as(secret).ask('GET kv/global/app/motd');
      return (await Promise.all(Object.values(secrets).map(read))).map(({ status }) => status);
    };
    expect(await statuses()).toEqual([403, 403, 403]);

    let output = '';
    for (const line of lines) {
      const { code, stdout, stderr } = await konsul(line);
      expect({ code, stderr }, stdout).toEqual({ code: 0, stderr: '' });
      output += stdout;
    }
    await federation.sleep(2000);
    expect(await statuses()).toEqual([200, 200, 200]);
    for (const calls of [dc1, dc2, dc3]) expect(await globalData(calls)).toEqual(before);
    expect(output).toContain(`  acl-token/${REVOKED}\n`);
    expect(output).toContain('Restored and read back: 11\n');
    for (const secret of Object.values(secrets)) expect(output).not.toContain(secret);
    expect((await scene.status('dc1'))?.Primary).toBe('dc1');
  }));

test.each([
  ['no federation', { datacenters: ['dc1'] }, 'dc1'] as const,
  ...WRITE_PATHS.map((path) => [`a secondary, ${path}`, { path }, 'dc2'] as const),
])('all comes back in one run, and a second one writes nothing: %s', (_, options, at) =>
  inPair(async (scene) => {
    const calls = scene.at(at);
    const { deleteAll } = await fill(calls);
    const before = await globalData(calls);
    const konsul = await backUp(scene, calls);
    await deleteAll();
    const deleted = await globalData(calls);
    expect((await konsul(restore('-global=all'))).code).toBe(2);
    expect((await konsul(restore('-global=all -yes -dry-run'))).code).toBe(0);
    expect(await globalData(calls)).toEqual(deleted);
    const { code, stdout } = await konsul(EVERYTHING);
    expect(code, stdout).toBe(0);
    expect(await globalData(calls)).toEqual(before);
    const again = await konsul(EVERYTHING.replace('backup', 'snapshot'));
    expect(again).toMatchObject({ code: 0, stdout: expect.stringContaining('read back: 0\n') });
  }, options),
);

test('the keys of locks and semaphores do not come back', () =>
  inPair(
    async (scene) => {
      const { dc1 } = scene;
      const { ID } = await dc1.ok<api.CreatedId>('PUT session/create', {});
      await dc1.ok(`PUT kv/global/job/.lock?acquire=${ID}&flags=${SINGLE_FLAGS}`);
      await dc1.ok(`PUT kv/global/pool/.lock?flags=${SHARED_FLAGS}`, '{"Limit":2}');
      await dc1.ok('PUT kv/global/job/state', 'done');
      const konsul = await backUp(scene, dc1);
      await dc1.ok('DELETE kv/global/?recurse');
      expect((await konsul(restore('-global=all -yes'))).code).toBe(0);
      expect(await dc1.ok('GET kv/global/?keys')).toEqual(['global/job/state']);
    },
    { datacenters: ['dc1'] },
  ));

test('entries that were created again, or written after the preview, stay', () =>
  inPair(async (scene) => {
    const { dc2 } = scene;
    const { deleteAll, policy, secrets } = await fill(dc2);
    const other = await dc2.ok<api.AclPolicy>('PUT acl/policy', { Name: 'other' });
    const konsul = await backUp(scene, dc2);
    await deleteAll();
    const newer = await dc2.ok<api.AclPolicy>('PUT acl/policy', { Name: 'web' });
    await dc2.ok(`PUT acl/policy/${other.ID}`, { Name: 'other', Description: 'changed' });
    const ask = async (): Promise<string> => {
      await dc2.ok('PUT kv/global/app/motd', 'meanwhile');
      await dc2.ok('PUT config', { ...ENTRIES[1], Protocol: 'grpc' });
      await dc2.ok(`PUT acl/policy/${other.ID}`, { Name: 'other', Description: 'meanwhile' });
      return 'yes';
    };
    const { code, stdout } = await konsul(restore('-global=all -overwrite'), () => ({ ask }));
    expect(code).toBe(1);
    expect(stdout).toContain('acl-policy/web as "web-imported"');
    expect(stdout.match(/\S+(?=: it was written after the preview)/g)).toEqual([
      'acl-policy/other',
      'config-entry/service-defaults/web',
      'global/app/motd',
    ]);
    expect((await dc2.as(secrets.linking).key('global/app/motd'))?.value).toBe('meanwhile');
    expect(await dc2.ok('GET acl/policy/name/web')).toMatchObject({ ID: newer.ID });
    expect(await dc2.ok('GET acl/policy/name/web-imported')).toMatchObject({ ID: policy.ID });
    expect(await dc2.ok('GET acl/policy/name/other')).toMatchObject({ Description: 'meanwhile' });
  }));

test('a deleted query comes back with its id, and its import needs a token', () =>
  inPair(
    async (scene) => {
      const { dc1 } = scene;
      const definition = { Name: 'near', Global: true, Service: { Service: 'web' } };
      const { ID } = await dc1.ok<api.CreatedId>('POST query', definition);
      const konsul = await backUp(scene, dc1);
      await dc1.ok(`DELETE query/${ID}`);
      expect(await konsul(restore('-global=query -yes'))).toMatchObject({ code: 0, stderr: '' });
      expect(await dc1.ok('GET query')).toMatchObject([{ ID, Name: 'near' }]);
      expect(
        (await dc1.as('').ask(`PUT query/${ID}/import`, { Service: { Service: 'web' } })).status,
      ).toBe(403);
    },
    { datacenters: ['dc1'] },
  ));

test('the preview names the rights that return', () =>
  inPair(
    async (scene) => {
      const { dc1 } = scene;
      const { policy } = await fill(dc1);
      const konsul = await backUp(scene, dc1);
      await dc1.ok(`PUT acl/token/${ACCESSOR}`, { Description: 'deploy' });
      await dc1.ok(`DELETE acl/policy/${policy.ID}`);
      const { code, stdout } = await konsul(restore('-global=all -overwrite -yes'));
      expect(code, stdout).toBe(0);
      expect(stdout).toContain(
        '  acl-policy/web (tokens and roles that link it here: 2; tokens that get it through a role: 1)\n',
      );
      expect(stdout).toContain(`  acl-token/${ACCESSOR} "deploy" (gets acl-role/deploy)\n`);
      expect(stdout).toContain('even if they were revoked on purpose');
    },
    { datacenters: ['dc1'] },
  ));

test('IDs choose policies and roles, and the preview counts the tokens of a role that returns', () =>
  inPair(
    async (scene) => {
      const { deleteAll, policy } = await fill(scene.dc1);
      const role = await scene.dc1.ok<api.AclRole>('GET acl/role/name/deploy');
      const konsul = await backUp(scene, scene.dc1);
      await deleteAll();
      const flags = `-dry-run -global=acl-policy/${policy.ID}`;
      const line = '  acl-policy/web (tokens and roles that link it here: 1';
      expect((await konsul(restore(flags))).stdout).toContain(`${line})\n`);
      const { stdout } = await konsul(restore(`${flags} -global=acl-role/${role.ID}`));
      expect(stdout).toContain(`${line}; tokens that get it through a role: 1)\n  acl-role/deploy`);
    },
    { datacenters: ['dc1'] },
  ));

async function refusesWhileCutOff(scene: Elected, at: string): Promise<void> {
  const other = scene.at(at === 'dc1' ? 'dc2' : 'dc1');
  await scene.at(at).ok('PUT kv/global/a', 'x');
  await scene.federation.sleep(2000);
  const konsul = await backUp(scene, scene.at(at));
  const heal = scene.cutOff(at);
  await scene.until(async () => (await other.ask('DELETE kv/global/a')).status === 200);
  const line = restore('-global=global -yes');
  const stderr = expect.stringMatching(/nothing was compared: .*(dc1 cannot be asked|no primary)/);
  expect(await konsul(line)).toMatchObject({ code: 1, stdout: '', stderr });
  heal();
  await scene.until(async () => (await scene.at(at).ask('GET kv/global/a')).status === 404);
  await scene.federation.sleep(10_000);
  const stdout = expect.stringContaining('Restored and read back: 1');
  expect(await konsul(line)).toMatchObject({ code: 0, stdout });
}

test.each([true, false])('a cut-off secondary compares nothing (access control: %s)', (acl) =>
  inPair((scene) => refusesWhileCutOff(scene, 'dc2'), { acl }),
);

test('a cut-off primary with automatic failover compares nothing', () =>
  withElections({}, (scene) => refusesWhileCutOff(scene, 'dc1')));

test('a secondary that reaches the primary, but lacks its writes, compares nothing', () =>
  inPair(async (scene) => {
    await scene.dc2.ok('PUT kv/global/a', 'x');
    const konsul = await backUp(scene, scene.dc2);
    let frozen: Awaited<ReturnType<FakeHost['http']>> | undefined;
    const run = () =>
      konsul(restore('-global=global -dry-run'), ({ http }) => ({
        async http(request: Parameters<FakeHost['http']>[0]) {
          const { pathname, search } = request.url;
          const answer = await http(request);
          if (pathname + search !== '/v1/acl/replication') return answer;
          frozen ??= answer;
          return frozen;
        },
      }));
    expect((await run()).code).toBe(0);
    await scene.dc1.ok('DELETE kv/global/a');
    const stderr = expect.stringContaining('it lacks writes of the primary');
    expect(await run()).toMatchObject({ code: 1, stderr });
  }));

test('an entry that cannot come back is named with its reason', () =>
  inPair(async (scene) => {
    const { dc2, federation } = scene;
    const { deleteAll, secrets } = await fill(dc2);
    await dc2.ok('PUT acl/token', { AccessorID: REVOKED, ExpirationTTL: '1m' });
    await dc2.ok('PUT acl/policy', { Name: 'managers', Rules: 'acl = "write"' });
    const manager = await dc2.ok<api.AclToken>('PUT acl/token', {
      Policies: [{ Name: 'managers' }],
    });
    const konsul = await backUp(scene, dc2);
    await deleteAll();
    await federation.sleep(61_000);
    const failure = async (flags: string): Promise<string> => {
      const { code, stdout, stderr } = await konsul(restore(`${flags} -yes`));
      expect(code, stdout).toBe(1);
      expect(stdout + stderr).not.toContain(secrets.deleted);
      return stdout + stderr;
    };
    expect(await failure(`-global=acl-token/${REVOKED}`)).toContain('it has expired');
    expect(await failure('-global=acl-role')).toContain('links the deleted acl-policy/web');
    expect(await failure(`-global=acl-token/${secrets.deleted}`)).toContain('no global token');
    expect(await failure(`-global=${secrets.deleted}`)).toContain('-global takes all');
    expect(await failure('-global=acl-policy/wbe')).toContain('holds no "acl-policy/wbe"');
    expect(await failure('-global=acl-policy/managrs')).toContain('mean acl-policy/managers?');
    const mistyped = `-global=acl-token/${REVOKED} -global=acl-token/${ACCESSOR.slice(0, -1)}0`;
    expect(await failure(mistyped)).toContain(`number 2; did you mean acl-token/${ACCESSOR}?`);
    expect(await failure(`-global=all -token=${secrets.linking}`)).toContain('403');
    const partly = await failure(`-global=global -global=acl-policy -token=${manager.SecretID}`);
    expect(partly).toContain('with another token');
    expect(partly).toMatch(
      /read back: 1\nNot restored: 1\n {2}global\/app\/motd: Permission denied/,
    );
  }));

test('many entries come back under a rate limit, after a failure half way', () =>
  inPair(
    async (scene) => {
      const { dc1, dc2, federation } = scene;
      const ids: string[] = [];
      const write = async (line: string, body?: object): Promise<string> => {
        await federation.sleep(60);
        return (await dc1.ok<api.AclPolicy>(line, body)).ID;
      };
      for (let at = 0; at < 60; at += 1)
        ids.push(await write('PUT acl/policy', { Name: `p${at}` }));
      for (let part = 0; part < 10; part += 1) {
        const keys = Array.from({ length: 100 }, (_, at) => `global/many/${part}/${at}`);
        await write(
          'PUT txn',
          keys.map((Key) => ({ KV: { Verb: 'set', Key, Value: 'eA==' } })),
        );
      }
      await federation.sleep(2000);
      const before = await globalData(dc2);
      const konsul = await backUp(scene, dc2);
      for (const id of ids) await write(`DELETE acl/policy/${id}`);
      await write('DELETE kv/global/many?recurse');
      await federation.sleep(2000);
      let heal: (() => void) | undefined;
      let count = 0;
      const first = await konsul(restore('-global=all -yes'), ({ http }) => ({
        http(request: Parameters<FakeHost['http']>[0]) {
          if (request.method === 'PUT' && ++count === 10) heal = scene.cutOff('dc1');
          return http(request);
        },
      }));
      expect(first.code).toBe(1);
      expect(first.stdout).toMatch(/more, which -dry-run lists\nThe writes have stopped: /);
      expect(count).toBeLessThan(45);
      heal?.();
      await scene.until(async () => (await dc2.ask('DELETE kv/global/none')).status === 200);
      const second = await konsul(restore('-global=all -yes'));
      expect(second.code, second.stdout).toBe(0);
      expect(await globalData(dc2)).toEqual(before);
    },
    { config: () => 'global_data { writes_per_second = 20 }' },
  ));
