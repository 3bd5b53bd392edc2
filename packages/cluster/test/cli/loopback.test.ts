import { randomBytes } from 'node:crypto';
import { mkdtemp, readdir, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { createAuthority } from '../../../../test/support/certificate-authority.js';
import { freePort } from '../../../../test/support/free-port.js';
import { silentLogger, startCluster } from '../../src/index.js';
import { BackupDecoder } from '../../src/node/backup/backup-format.js';
import { listMachine } from '../simulated-cluster.js';
import { runCommand } from './run-command.js';

const [SECRET, OTHER] = [1, 2].map(() => randomBytes(32).toString('hex'));

async function start(options = {}) {
  const warnings = [];
  const write = (message) => warnings.push(message);
  const logger = { ...silentLogger, warn: write, error: write };
  const cluster = await startCluster({ name: 'shop', secret: SECRET, port: 0, logger, ...options });
  onTestFinished(() => cluster.close());
  const env = { CLUSTER_NAME: 'shop', CLUSTER_SECRET: SECRET, PEERS: cluster.name };
  return { cluster, warnings, env };
}

async function makeDirectory() {
  const directory = await mkdtemp(join(tmpdir(), 'konsul-cluster-'));
  onTestFinished(() => rm(directory, { recursive: true, force: true }));
  return directory;
}

async function fileWith(content) {
  const path = join(await makeDirectory(), 'file');
  await writeFile(path, content);
  return path;
}

async function startGroup(count) {
  const members = [await start()];
  while (members.length < count) members.push(await start({ peers: members[0].cluster.name }));
  const replicate = async ({ cluster }) =>
    cluster.replicate({ directory: await makeDirectory(), expect: count, machine: listMachine() });
  const groups = await Promise.all(members.map(replicate));
  await Promise.all(members.map(({ cluster }) => cluster.ready()));
  return { members, groups, env: members[0].env };
}

test('status shows a group of three, and its members notice nothing', async () => {
  const { members, groups, env } = await startGroup(3);
  await groups[0].submit({ add: 'a' });
  const events = [];
  for (const { cluster, warnings } of members) {
    warnings.length = 0;
    cluster.on('member-joined', (member) => events.push(member));
  }
  await expect.poll(async () => (await runCommand(['status'], env)).code).toBe(0);
  const { stdout } = await runCommand(['status', '--json'], env);
  const names = members.map(({ cluster }) => cluster.name).sort();
  expect(JSON.parse(stdout)).toMatchObject({
    group: { leader: groups[0].status().leader, voters: names },
    members: names.map((name) => ({ name, state: 'answered', isReady: true })),
  });
  expect(events).toEqual([]);
  expect(members.flatMap(({ warnings }) => warnings)).toEqual([]);
});

test('backup replaces a file by a whole backup, and names a path that it cannot write', async () => {
  const { members, groups, env } = await startGroup(1);
  await groups[0].submit({ add: 'the last command' });
  members[0].warnings.length = 0;
  const file = await fileWith('an older backup');
  const { code, stdout } = await runCommand(['backup', file, '-json'], env);
  const bytes = await readFile(file);
  const decoder = new BackupDecoder();
  expect(Buffer.concat(decoder.push(bytes)).toString()).toContain('the last command');
  expect(code).toBe(0);
  expect(JSON.parse(stdout)).toEqual({ file, member: env.PEERS, ...decoder.end() });

  const directory = await makeDirectory();
  await symlink(directory, join(directory, 'link'), 'junction');
  for (const [paths, text] of [
    [[], 'it takes one argument'],
    [[''], 'it takes one argument'],
    [['-'], 'standard output'],
    [[directory], 'give the path of a file'],
    [[join(directory, 'link')], 'give the path of a file'],
    [[join(directory, 'missing', 'file')], 'the backup was not saved as'],
  ]) {
    const result = await runCommand(['backup', ...paths], env);
    expect(result).toEqual({ code: 2, stdout: '', stderr: expect.stringContaining(text) });
  }
  expect(await readdir(directory)).toEqual(['link']);
  expect(members[0].warnings).toEqual([]);
});

describe('settings', () => {
  test('are read as people write them', async () => {
    const { cluster, env } = await start();
    const closed = `127.0.0.1:${await freePort()}`;
    const file = await fileWith(`\uFEFF${SECRET}\r\n`);
    for (const changes of [
      { PEERS: `"${closed}, unknown.test; ${cluster.name}"\n` },
      { PEERS: JSON.stringify([closed, cluster.name]) },
      { CLUSTER_SECRET: ` ${SECRET}\n`, OLD_CLUSTER_SECRET: '', CLUSTER_PORT: '' },
      { PEERS: ' ', CLUSTER_PEERS: cluster.name },
      { CLUSTER_PEERS: closed },
      { CLUSTER_PORT: 'tcp://10.96.0.7:7950' },
      { CLUSTER_SECRET: OTHER, OLD_CLUSTER_SECRET: SECRET },
      { CLUSTER_SECRET: '', CLUSTER_SECRET_FILE: `'${file}'`, CLUSTER_CERTIFICATE: '' },
    ])
      expect(await runCommand(['status'], { ...env, ...changes })).toMatchObject({ code: 0 });
    const flags = ['-name', 'shop', `--peers=${cluster.name}`, '-timeout', '30s'];
    const stale = { ...env, CLUSTER_NAME: 'other', PEERS: closed };
    expect(await runCommand(['status', ...flags], stale)).toMatchObject({ code: 0 });
  });

  test.each([
    [[], { CLUSTER_NAME: '' }, 'give -name or CLUSTER_NAME'],
    [[], { CLUSTER_SECRET: ' ' }, 'set CLUSTER_SECRET or CLUSTER_SECRET_FILE'],
    [[], { CLUSTER_SECRET: 'short' }, "and has 5; give the members' secret"],
    [[], { CLUSTER_SECRET_FILE: 'file' }, 'both CLUSTER_SECRET and CLUSTER_SECRET_FILE'],
    [[], { CLUSTER_SECRET: '', CLUSTER_SECRET_FILE: SECRET }, 'CLUSTER_SECRET_FILE names: no such'],
    [[], { CLUSTER_AUTHORITY: 'ca.pem' }, 'both CLUSTER_SECRET and certificates'],
    [[], { CLUSTER_SECRET: '', CLUSTER_CERTIFICATE: 'a.pem' }, 'CLUSTER_CERTIFICATE_FILE to the'],
    [[], { PEERS: `https://user:${SECRET}@host` }, 'one is a URL'],
    [[], { CLUSTER_PORT: 'http' }, 'port'],
    [[], {}, 'the name "unknown.test" does not resolve'],
    [[`--secret=${SECRET}`], {}, 'flag provided but not defined: -secret'],
    [[SECRET], {}, 'it takes no arguments'],
    [['-timeout', '0'], {}, '-timeout must be a number of seconds'],
    [['-members', 'all'], {}, '-members must be a whole number'],
  ])('a mistake is named, and the secret is not shown: %#', async (flags, changes, text) => {
    const env = { CLUSTER_NAME: 'shop', CLUSTER_SECRET: SECRET, PEERS: 'unknown.test', ...changes };
    const result = await runCommand(['status', ...flags], env);
    expect(result).toEqual({ code: 2, stdout: '', stderr: expect.stringContaining(text) });
    expect(result.stderr).not.toContain(SECRET);
  });

  test('certificates come as text or from files, and a fault of theirs is named', async () => {
    const authority = await createAuthority('ours');
    const issue = (options) => authority.issue({ dnsName: 'member', ...options });
    const { env } = await start({
      secret: undefined,
      tls: { ...(await issue()), names: ['member'] },
    });
    const statusWith = async (
      { certificatePem, privateKeyPem, authorityPem },
      names = 'other, member',
    ) =>
      runCommand(['status'], {
        ...env,
        CLUSTER_SECRET: '',
        CLUSTER_CERTIFICATE_FILE: await fileWith(certificatePem),
        CLUSTER_PRIVATE_KEY_FILE: await fileWith(privateKeyPem),
        CLUSTER_AUTHORITY: JSON.stringify(authorityPem),
        CLUSTER_CERTIFICATE_NAMES: names,
      });
    expect(await statusWith(await issue(), 'any')).toMatchObject({ code: 0 });
    expect((await statusWith(await issue(), '')).stderr).toContain('CLUSTER_CERTIFICATE_NAMES=any');
    const other = await statusWith(await issue({ dnsName: 'blog.test' }));
    expect(other.stderr).toContain('the certificate is for blog.test');
    expect(await statusWith(await issue())).toMatchObject({ code: 0 });
    const { stderr } = await statusWith(await issue({ isExpired: true }));
    expect(stderr).toContain("refuses this command: this command's certificate expired");
  });
});

describe('a peer that cannot be asked', () => {
  test('has another secret', async () => {
    const { cluster, env } = await start();
    const { code, stderr } = await runCommand(['status'], {
      ...env,
      CLUSTER_SECRET: `"${SECRET}"`,
    });
    expect(code).toBe(2);
    expect(stderr).toContain(`the member at ${cluster.name} has another secret`);
    expect(stderr).toContain('secret is enclosed in quotes');
    expect(stderr).not.toContain(SECRET);
  });

  test('belongs to another cluster, whose name cannot reach the terminal', async () => {
    const { env, warnings } = await start({ name: 'other\u009b2J' });
    const { code, stderr } = await runCommand(['status'], env);
    expect(code).toBe(2);
    expect(stderr).toContain('a member of another cluster, "other\\u009b2J"');
    expect(warnings).toEqual([]);
  });

  test('has a closed port, or is another program', async () => {
    const server = createServer((socket) =>
      socket.resume().end('HTTP/1.1 400 Bad Request\r\n\r\n'),
    );
    await new Promise((resolve) => server.listen(0, '127.0.0.1', resolve));
    onTestFinished(() => void server.close());
    const [open, closed] = [server.address().port, await freePort()].map((n) => `127.0.0.1:${n}`);
    const env = { CLUSTER_NAME: 'shop', CLUSTER_SECRET: SECRET, PEERS: `${open},${closed}` };
    const { code, stderr } = await runCommand(['status'], env);
    expect(code).toBe(2);
    expect(stderr).toContain(`${open}: the port is open, but no member answers there`);
    expect(stderr).toContain(`${closed}: the port is closed`);
  });
});
