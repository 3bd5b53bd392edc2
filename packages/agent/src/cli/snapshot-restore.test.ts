import { readFileSync } from 'node:fs';
import { beforeAll, expect, test } from 'vitest';
import { packImage } from '../features/operations/snapshots/archive.js';
import { stateSchema } from '../features/state-machine.js';
import { concatenate, encodeSnapshot } from '../store/snapshot.js';
import { emptyState } from '../store/state.js';
import { FakeHost } from './testing/fake-host.js';

const PLAN = {
  Datacenter: 'dc1',
  Replaced: [{ Kind: 'keys', OnlyInBackup: 2, Different: 0, NotInBackup: 1 }],
  GlobalData: 'replaced',
  Primary: '',
  NeedsForce: '',
};
const PLAN_TEXT = `All data of dc1 is replaced by that of dc1 from 2026-01-02T03:04:05.000Z. Later changes to it are lost.
  keys: 2 brought back, 1 removed
Running agents register their services and checks again.
dc1 is in no federation afterwards.
`;

let archive: Uint8Array;

beforeAll(async () => {
  const chunks = [...encodeSnapshot(stateSchema, emptyState(stateSchema))];
  const sizeBytes = chunks.reduce((sum, chunk) => sum + chunk.length, 0);
  const madeAt = '2026-01-02T03:04:05.000Z';
  const origin = { datacenter: 'dc1', clusterId: 'c', index: 4, term: 1, madeAt };
  archive = await packImage({ origin, state: [concatenate(chunks, sizeBytes)] });
});

test.each([
  ['the same datacenter', { Config: { Datacenter: 'dc1' } }, ''],
  [
    'another datacenter',
    { Config: { Datacenter: 'dc2' } },
    'Warning: a.tgz is a backup of datacenter "dc1", but the target is "dc2".\n',
  ],
  ['an agent that does not say', { status: 403, text: 'Permission denied' }, ''],
])('a snapshot is restored into %s', async (_, self, stderr) => {
  const host = new FakeHost({
    'GET /v1/agent/self': self,
    'PUT /v1/snapshot/plan': PLAN,
    'PUT /v1/snapshot': { status: 200, text: '' },
  });
  host.files = { 'a.tgz': archive };
  const { code, stdout, stderr: reported } = await host.run('snapshot', 'restore', 'a.tgz');
  expect({ code, stdout, reported }).toEqual({
    code: 0,
    stdout: 'Restored snapshot\n',
    reported: PLAN_TEXT + stderr,
  });
});

test.each(['snapshot', 'backup'])('%s restore -dry-run warns of a foreign backup', async (word) => {
  const host = new FakeHost({
    'GET /v1/agent/self': { Config: { Datacenter: 'dc2' } },
    'GET /v1/snapshot/check': { status: 200, text: '' },
    'PUT /v1/snapshot/plan': { ...PLAN, ClusterID: 'd' },
  });
  host.files = { 'a.tgz': archive };
  expect(await host.run(word, 'restore', '-dry-run', 'a.tgz')).toMatchObject({
    code: 0,
    stdout: expect.stringMatching(/^The backup is of another cluster\. Its tokens replace/),
    stderr: 'Warning: a.tgz is a backup of datacenter "dc1", but the target is "dc2".\n',
  });
});

test.each([
  ['snapshot restore -global a.tgz', 'as in -global=all FILE'],
  ['backup restore -global a.tgz', 'as in -global=all FILE'],
  ['backup restore -global=acl-polcy/web a.tgz', 'did you mean acl-policy?'],
])('%s is refused with advice', async (line, advice) => {
  const result = await new FakeHost().run(...line.split(' '));
  expect(result).toMatchObject({ code: 1, stderr: expect.stringContaining(advice), requests: [] });
});

test.each([
  [{ status: 404, text: '' }, '404'],
  [{ status: 403, text: 'Permission denied' }, 'Permission denied'],
])('a plan that fails with %j is unknown, and prevents no restore', async (answer, reason) => {
  const run = (...flags: string[]) => {
    const host = new FakeHost({
      'PUT /v1/snapshot/plan': answer,
      'PUT /v1/snapshot': { status: 200, text: '' },
    });
    host.files = { 'a.tgz': archive };
    return host.run('snapshot', 'restore', ...flags, 'a.tgz');
  };
  const unknown = expect.stringMatching(new RegExp(`^The plan is unknown: .*${reason}`));
  const requests = ['PUT /v1/snapshot/plan', 'GET /v1/agent/self'];
  expect(await run('-dry-run')).toMatchObject({ code: 1, stdout: unknown, requests });
  const restored = await run();
  expect(restored).toMatchObject({ code: 0, stdout: 'Restored snapshot\n', stderr: unknown });
  expect(restored.stderr).toContain('Global data was not checked.');
});

test.each([
  ['-overwrite'],
  ['-global=all', '-force'],
  ['-global=all', '-prefix=a'],
  ['-global=all', '-recover'],
  ['-prefix=a', '-recover'],
])('backup restore refuses flags without effect: %s %s', async (...flags) => {
  const host = new FakeHost();
  host.files = { 'a.tgz': archive };
  const result = await host.run('backup', 'restore', '-yes', ...flags, 'a.tgz');
  expect(result).toMatchObject({ code: 1, requests: [] });
});

test('a snapshot of Consul has no plan, and nothing is sent', async () => {
  const host = new FakeHost();
  const path = new URL('../../test/fixtures/consul-1.16.1.snap', import.meta.url);
  host.files = { 'a.tgz': readFileSync(path) };
  const result = await host.run('snapshot', 'restore', '-dry-run', 'a.tgz');
  const stderr = expect.stringContaining('konsul snapshot import');
  expect(result).toMatchObject({ code: 1, stderr, requests: [] });
});

test('the token file is read once, since it may be a pipe', async () => {
  const host = new FakeHost({
    'PUT /v1/snapshot/plan': PLAN,
    'PUT /v1/snapshot': { status: 200, text: '' },
  });
  host.files = { 'a.tgz': archive, pipe: 'secret' };
  const { readFile } = host;
  const paths: string[] = [];
  host.readFile = (path) => {
    paths.push(path);
    return readFile(path);
  };
  const result = await host.run('snapshot', 'restore', '-token-file=pipe', 'a.tgz');
  expect({ code: result.code, paths }).toEqual({ code: 0, paths: ['a.tgz', 'pipe'] });
});

test.each([
  ['snapshot restore -isolated a.tgz', 'does not support -isolated'],
  ['backup restore -isolated -yes a.tgz', 'does not support -isolated'],
  ['snapshot restore -isolated -global=all a.tgz', 'excludes -global'],
  ['backup restore -isolated -prefix=a -yes a.tgz', 'excludes -prefix'],
])('%s restores nothing at an agent that ignores the flag', async (line, reason) => {
  const host = new FakeHost({
    'GET /v1/snapshot/check': { status: 200, text: '' },
    'PUT /v1/snapshot/plan?isolated=true': PLAN,
  });
  host.files = { 'a.tgz': archive };
  const { code, stderr, requests } = await host.run(...line.split(' '));
  expect({ code, stderr }).toEqual({ code: 1, stderr: expect.stringContaining(reason) });
  expect(requests.filter((request) => !/check|plan/.test(request))).toEqual([]);
});
