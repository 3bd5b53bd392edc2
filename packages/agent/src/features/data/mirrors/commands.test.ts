import { expect, test } from 'vitest';
import { MirroredPair, Site } from '../../../../test/support/mirrored-pair.js';
import { writtenFormat } from '../../../store/log-format.js';
import { importCommand } from '../../operations/snapshots/import/command.js';
import { kvPairCodec, kvTable } from '../kv/table.js';
import { commitCopy, deleteMirror } from './commands.js';
import { asFolder, definitionProblem, matches } from './definition.js';
import { copyBlocker } from './ownership.js';
import { commitOf } from './server/commit.js';

const pairOf = (key: string) => ({
  key,
  value: Buffer.from('mine'),
  flags: 0n,
  session: 'session',
  datacenter: '',
  expectedIndex: 0,
  lockIndex: 0,
  createIndex: 0,
  modifyIndex: 0,
});
const NAMES_MIRROR = /read-only: mirror mirror-to-sites\/a\/ copies them from "out\/" in "a"/;

async function copied(): Promise<MirroredPair> {
  const pair = new MirroredPair({ to: 'sites/a/' });
  pair.source.put('out/k');
  await pair.answer();
  return pair;
}

test.each(['kv-set', 'kv-cas', 'kv-delete', 'kv-delete-cas', 'kv-acquire', 'kv-release'] as const)(
  '%s is refused in a copy, and for its status key',
  async (type) => {
    const { reader } = await copied();
    const { state } = reader.holder;
    for (const key of ['sites/a/k', 'sites/a/new/key', 'sites/a/']) {
      const message = expect.stringMatching(NAMES_MIRROR);
      expect(reader.apply({ type, ...pairOf(key) })).toMatchObject({ code: 'CONFLICT', message });
    }
    expect(reader.holder.state).toBe(state);
  },
);

test('a recursive deletion is refused in a copy and above it, and keys beside it are ordinary', async () => {
  const { reader } = await copied();
  const outcomes = (prefixes: string[]) =>
    prefixes.map((prefix) => reader.apply({ type: 'kv-delete-tree', prefix }).type);
  expect(new Set(outcomes(['', 'si', 'sites/', 'sites/a', 'sites/a/', 'sites/a/k']))).toEqual(
    new Set(['failure']),
  );
  for (const key of ['sites/', 'sites/a', 'sites/ab/k', 'sites/b/k'])
    expect(reader.put(key).type).toBe('done');
  expect(outcomes(['sites/ab', 'sites/b/'])).toEqual(['done', 'done']);
});

test.each(['set', 'cas', 'lock', 'unlock', 'delete', 'delete-cas', 'delete-tree'])(
  'a transaction with a %s in a copy changes nothing',
  async (verb) => {
    const { reader } = await copied();
    const step = (one: string, key: string) => ({ verb: one, kv: pairOf(key) });
    const key = verb === 'delete-tree' ? 'sites' : 'sites/a/k';
    const operations = [step('set', 'own'), step('get', 'sites/a/k'), step(verb, key)];
    const result = reader.apply({ type: 'txn', operations, datacenter: '' } as never);
    expect(result).toMatchObject({
      value: [{ error: { what: expect.stringMatching(NAMES_MIRROR) } }],
    });
    expect(reader.values('own')).toEqual({});
  },
);

test('an import leaves out the keys of a copy', async () => {
  const pair = await copied();
  const bytes = kvPairCodec.encode({ ...pairOf('sites/a/k'), session: '' });
  const rows = [{ position: 1, table: kvTable.number, bytes, nodeId: '', isEphemeral: false }];
  const batch = { id: 'i', indexFloor: 0, rows, datacenter: 'dc1', nowMs: 0, waitMs: 0 };
  expect(JSON.stringify(pair.reader.run(importCommand, batch as never))).toContain('read-only');
  expect(pair.values).toEqual({ k: 'x' });
});

test('a commit for a copy that has changed, or has ended, changes nothing', async () => {
  const pair = await copied();
  const { copy, reader } = pair;
  const changes = [{ name: 'k', value: new Uint8Array(0), flags: 0n, isDeleted: true }];
  const commit = (fields: object) =>
    reader.run(commitCopy, commitOf(copy, { ...copy, ...fields }, changes)).type;
  expect([{ revision: copy.revision - 1 }, { id: 'other' }, { revision: 0 }].map(commit)).toEqual(
    Array(3).fill('failure'),
  );
  reader.run(deleteMirror, { id: pair.id, datacenter: '', isDeletingKeys: false });
  expect([{}, { revision: 0, key: 'free/' }].map(commit)).toEqual(['failure', 'failure']);
  expect(reader.values('sites/')).toEqual({ 'a/k': 'x' });
  expect(reader.put('sites/a/k').type).toBe('done');
});

test('a deleted copy takes its keys along only on request', async () => {
  const { reader, id } = await copied();
  expect(reader.run(deleteMirror, { id, datacenter: 'b', isDeletingKeys: true })).toMatchObject({
    code: 'MISSING',
  });
  reader.run(deleteMirror, { id, datacenter: 'a', isDeletingKeys: true });
  expect(reader.values('')).toEqual({});
  const whole = { id, datacenter: '', isDeletingKeys: false };
  expect(reader.run(deleteMirror, whole)).toMatchObject({ type: 'done' });
});

test('a copy begins only in an empty folder of its own', async () => {
  const { reader, id } = await copied();
  reader.put('used/k');
  const blockerOf = (key: string) => copyBlocker(reader.holder.state, id, key);
  expect(['sites/', 'sites/a/b/', 'used/', 'global/', 'sites/b/'].map(blockerOf)).toEqual([
    expect.stringContaining('overlaps "sites/a/"'),
    expect.stringContaining('overlaps "sites/a/"'),
    '"used/" is not empty; move or delete its key first, or create the mirror with -adopt (Adopt)',
    '"global/" belongs to the federation',
    undefined,
  ]);
});

test('only the datacenter with the mirror writes its log format', async () => {
  const { source, reader } = await copied();
  expect([source, reader, new Site()].map(({ holder }) => writtenFormat(holder.state))).toEqual([
    1, 9, 1,
  ]);
});

test.each([
  ['shop-*', ['shop-', 'shop-12'], ['shop', 'my-shop-1']],
  ['*-eu-*', ['a-eu-1', '-eu-'], ['a-eu', 'eu-1']],
  ['a*a', ['aa', 'aba'], ['a', 'ab']],
  ['hub', ['hub'], ['hub2']],
])('%s matches its datacenters', (pattern, matched, others) => {
  expect([...matched, ...others].filter((name) => matches(pattern, name))).toEqual(matched);
});

test('folders may be typed with or without their slashes', () => {
  expect(['out', ' /out/ ', 'sites/{Datacenter}', '/'].map(asFolder)).toEqual([
    'out/',
    'out/',
    'sites/{datacenter}/',
    '',
  ]);
});

test.each([
  [{ from: 'a,b' }, 'From must be one datacenter or a pattern'],
  [{ from: '' }, 'From must be one datacenter or a pattern'],
  [{ from: 'hub' }, 'another datacenter than this one'],
  [{ to: 'sites/' }, 'To must contain {datacenter}'],
  [{ to: 'sites/{dc}/' }, 'no placeholder but {datacenter}'],
  [{ to: 'global/{datacenter}/' }, 'To cannot lie below "global/"'],
  [{ prefix: 'global/app/' }, 'Prefix cannot lie below "global/"'],
  [{ prefix: 'out/*/' }, 'without *, control characters, and empty or dot segments, got "out/*/"'],
  [{ to: 'a//{datacenter}/' }, 'empty or dot segments'],
  [{ to: '../{datacenter}/' }, 'empty or dot segments'],
  [{ prefix: 'a\n/' }, 'control characters'],
  [{ prefix: '' }, 'Prefix must be a folder'],
  [{ prefix: '{datacenter}/' }, 'Prefix is the same at all sources'],
  [{ prefix: `${'a'.repeat(512)}/` }, 'at most 512 bytes, got 513'],
])('a definition with %o is refused', (fields, text) => {
  const mirror = {
    id: '',
    from: 'shop-*',
    prefix: 'out/',
    to: 'sites/{datacenter}/',
    token: '',
    bytesMax: 1,
  };
  expect(definitionProblem(mirror, 'hub')).toBeUndefined();
  expect(definitionProblem({ ...mirror, ...fields }, 'hub')).toContain(text);
});
