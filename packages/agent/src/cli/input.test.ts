import { Buffer } from 'node:buffer';
import { describe, expect, test } from 'vitest';
import { FakeHost } from './testing/fake-host.js';

const EXPORTED = '[{ "key": "app/größe", "flags": 0, "value": "aGk=" }]';
const PATH = `kv/app/${encodeURIComponent('größe')}`;

describe('kv import', () => {
  const answers = {
    [`PUT /v1/${PATH}?flags=0`]: true,
    [`PUT /v1/kv/staging/${PATH.slice(3)}?flags=0`]: true,
  };

  test.each([
    ['UTF-8', Buffer.from(EXPORTED)],
    ['UTF-8 with a mark', Buffer.from(`\uFEFF${EXPORTED}`)],
  ])('reads %s', async (_, bytes) => {
    const host = new FakeHost(answers);
    host.files['dump.json'] = bytes;
    expect(await host.run('kv', 'import', '@dump.json')).toMatchObject({
      code: 0,
      stdout: 'Imported: app/größe\n',
    });
  });

  test.each(['latin1', 'utf16le'] as const)('refuses %s, and writes nothing', async (encoding) => {
    const host = new FakeHost(answers);
    host.files['dump.json'] = Buffer.from(EXPORTED, encoding);
    const { code, stderr, sent } = await host.run('kv', 'import', '@dump.json');
    expect([code, sent.length]).toEqual([1, 0]);
    expect(stderr).toMatch(/dump\.json cannot be read: it is not UTF-8 text; save/);
  });

  test('suggests the @ that is missing before a file name', async () => {
    const host = new FakeHost(answers);
    host.files['dump.json'] = EXPORTED;
    const { code, stderr } = await host.run('kv', 'import', 'dump.json');
    expect(code).toBe(1);
    expect(stderr).toMatch(/it is the name of a file; to read the file, write @dump\.json/);
  });

  test.each(['staging', 'staging/', '/staging'])(
    'writes keys below the prefix %s',
    async (prefix) => {
      const host = new FakeHost(answers);
      expect(await host.run('kv', 'import', `-prefix=${prefix}`, EXPORTED)).toMatchObject({
        code: 0,
        stdout: 'Imported: staging/app/größe\n',
      });
    },
  );
});

describe('kv put', () => {
  test('writes the bytes of a file unchanged', async () => {
    const host = new FakeHost({ 'PUT /v1/kv/a': true });
    host.files['image'] = Buffer.of(0xff, 0xfe, 0, 1);
    await host.run('kv', 'put', 'a', '@image');
    expect(Buffer.from(host.sent[0]?.body ?? '')).toEqual(Buffer.of(0xff, 0xfe, 0, 1));
  });

  test.each([
    ['gr\uFFFD\uFFFDe', 'x'],
    ['a', 'gr\uFFFD\uFFFDe'],
  ])('refuses characters that the terminal has lost: %s %s', async (key, data) => {
    const { code, stderr, sent } = await new FakeHost().run('kv', 'put', key, data);
    expect([code, sent.length]).toEqual([1, 0]);
    expect(stderr).toContain('has characters that are not UTF-8');
  });
});

describe('flags after other arguments', () => {
  test('are read as flags, not as addresses', async () => {
    const host = new FakeHost({
      'PUT /v1/agent/join/10.0.0.1?wan=true': { status: 200, text: '' },
    });
    const { stdout, sent } = await host.run('join', '10.0.0.1', '-http-addr=10.9.9.9:8500', '-wan');
    expect(stdout).toBe('Successfully joined cluster by contacting 1 nodes.\n');
    expect(sent.map(({ url }) => url.host)).toEqual(['10.9.9.9:8500']);
    const refused = await new FakeHost().run('join', '10.0.0.1', '--', '-wan');
    expect(refused).toMatchObject({
      code: 1,
      stderr: expect.stringMatching(/^"-wan" is not an address/),
    });
  });

  test('are read after data, which may itself begin with a dash', async () => {
    const host = new FakeHost({ 'PUT /v1/kv/a?flags=7': true });
    expect((await host.run('kv', 'put', 'a', '-cas', '-flags=7')).code).toBe(0);
    expect(Buffer.from(host.sent[0]?.body ?? '').toString()).toBe('-cas');
  });
});

test('--help before a command shows the help of that command', async () => {
  expect((await new FakeHost().run('--help', 'members')).stdout).toMatch(/^Usage: konsul members /);
});

test('an empty -segment means the default segment, and -datacenter asks that datacenter', async () => {
  const host = new FakeHost({
    'GET /v1/agent/members?segment=': [],
    'GET /v1/catalog/datacenters?dc=dc2': ['dc2', 'dc1'],
  });
  expect((await host.run('members', '-segment=')).code).toBe(2);
  expect((await host.run('catalog', 'datacenters', '-datacenter=dc2')).stdout).toBe('dc2\ndc1\n');
});

describe('keyring', () => {
  const answers = {
    'GET /v1/operator/keyring': [
      { WAN: true, Datacenter: 'dc1', Segment: '', Keys: { k: 1 }, PrimaryKeys: {}, NumNodes: 1 },
      { Datacenter: 'dc1', Segment: 'a', Keys: { k: 2, l: 1 }, PrimaryKeys: { k: 2 }, NumNodes: 2 },
    ],
    'PUT /v1/operator/keyring?relay-factor=2': { status: 200, text: '' },
  };

  test('lists the keys of each pool, all or only those in use', async () => {
    const { stdout } = await new FakeHost(answers).run('keyring', '-list');
    expect(stdout).toBe(
      '==> Gathering installed encryption keys...\n\nWAN:\n  k [1/1]\n\ndc1 (LAN) [a]:\n  k [2/2]\n  l [1/2]\n',
    );
    const primary = await new FakeHost(answers).run('keyring', '-list-primary');
    expect(primary.stdout).not.toContain('  l ');
  });

  test('accepts only one action at a time', async () => {
    const host = new FakeHost(answers);
    expect((await host.run('keyring', '-use=k', '-relay-factor=2')).code).toBe(0);
    expect(host.sent[0]?.body).toBe('{"Key":"k"}');
    const both = await new FakeHost(answers).run('keyring', '-list', '-use=k');
    expect(both.stderr).toMatch(/^One of -list, -list-primary, -install, -use and -remove must/);
  });
});

test('a namespace or partition is sent to the agent, which says what it supports', async () => {
  const { requests } = await new FakeHost().run(
    ...['kv', 'get', '-partition=default', '-namespace=team', 'a'],
  );
  expect(requests).toEqual(['GET /v1/kv/a?ns=team&partition=default']);
});

test('config write takes a byte order mark', async () => {
  const bytes = Buffer.from('\uFEFFKind = "service-defaults"\nName = "käse"');
  const host = new FakeHost({ 'PUT /v1/config': true });
  host.files['entry.hcl'] = bytes;
  const { code, sent } = await host.run('config', 'write', 'entry.hcl');
  expect(code).toBe(0);
  expect(JSON.parse(String(sent[0]?.body))).toMatchObject({ Name: 'käse' });
});

test.each(['latin1', 'utf16le'] as const)('config write refuses %s', async (encoding) => {
  const host = new FakeHost();
  host.files['entry.hcl'] = Buffer.from('Kind = "service-defaults"\nName = "käse"', encoding);
  const { code, stderr, requests } = await host.run('config', 'write', 'entry.hcl');
  expect([code, requests]).toEqual([1, []]);
  expect(stderr).toMatch(/entry\.hcl cannot be read: it is not UTF-8 text/);
});
