import { expect, test } from 'vitest';
import { MirroredPair, Site } from '../../../../test/support/mirrored-pair.js';
import { writtenFormat } from '../../../store/log-format.js';
import { treeOf } from '../../../store/state.js';
import { StateTransaction } from '../../../store/state-transaction.js';
import { putLock, setKv } from '../kv/pairs.js';
import { kvTable } from '../kv/table.js';
import { acceptSource, commitCopy, createAdoptingMirror, deleteMirror } from './commands.js';
import { emptyCopy } from './definition.js';
import { commitOf } from './server/commit.js';
import { adoptingTable } from './table.js';

type Values = Readonly<Record<string, string>>;

const STATUS = '{"ID":"4f0c-9a","From":"a","Prefix":"out/","State":"current"}';

function siteWith(folder: string, values: Values): Site {
  const site = new Site();
  for (const [name, value] of Object.entries(values)) site.put(folder + name, value);
  return site;
}

const adopting = (here: Values, there: Values) =>
  new MirroredPair({
    reader: siteWith('in/', here),
    source: siteWith('out/', there),
    isAdopting: true,
  });

function accept(pair: MirroredPair): void {
  expect(pair.reader.run(acceptSource, { id: pair.id, datacenter: 'a' }).type).toBe('done');
  pair.restart();
}

test('equal keys keep their indexes, new ones are added, and later changes are followed', async () => {
  const pair = adopting({ a: '1', b: '2' }, { a: '1', b: '2', c: '3' });
  const rowOf = (key: string) => treeOf(pair.reader.holder.state, kvTable).get(key);
  expect(pair.reader.put('in/a').type).toBe('failure');
  await pair.answer();
  expect([pair.status['State'], pair.values]).toEqual(['current', { a: '1', b: '2', c: '3' }]);
  expect(['in/a', 'in/b'].map(rowOf)).toMatchObject([{ modifyIndex: 1 }, { modifyIndex: 2 }]);
  pair.source.put('out/a', 'later');
  pair.source.apply({ type: 'kv-delete', key: 'out/b' });
  await pair.answer();
  expect(pair.values).toEqual({ a: 'later', c: '3' });
});

test.each<[Values, Values, string]>([
  [{ a: '1', b: '2' }, { a: '1', c: '3' }, 'the source lacks 1, such as "out/b"'],
  [{ a: '1', b: '2' }, { a: '1', b: '3' }, 'the source has other values for 1, such as "out/b"'],
  [{ a: '', b: '2' }, { a: '1' }, 'lacks 1, such as "out/b", and has other values for 1'],
  [{ '': 'mine', a: '1' }, { a: '1' }, 'lacks 1, such as "out/"'],
  [{ '': '{"ID":"mine"}', a: '1' }, { '': 'theirs', a: '1' }, 'other values for 1, such as "out/"'],
])('%o waits for the acceptance of %o', async (here, there, reason) => {
  const pair = adopting(here, there);
  await pair.answer();
  pair.restart();
  await pair.settle();
  expect([pair.status['State'], pair.values]).toEqual(['differs', here]);
  expect(pair.core.reason).toMatch(/^of the 2 adopted keys, /);
  expect(pair.core.reason).toContain(reason);
  accept(pair);
  await pair.answer();
  expect([pair.status['State'], pair.values]).toEqual(['current', there]);
});

test('other flags are a change, and the copy continues once the source has caught up', async () => {
  const pair = adopting({ a: '1' }, {});
  pair.source.put('out/a', '1', 7n);
  await pair.answer();
  expect(pair.status['State']).toBe('differs');
  pair.source.put('out/a', '1');
  await pair.answer();
  expect(pair.status['State']).toBe('current');
});

test.each<[Values, Values]>([
  [{ '': STATUS, a: '1' }, { a: '1' }],
  [
    { '': '', 'b/': STATUS },
    { '': 'theirs', 'b/': STATUS.replace('current', 'denied') },
  ],
])('empty folder keys and imported statuses are no loss: %o', async (here, there) => {
  const pair = adopting(here, there);
  await pair.answer();
  expect([pair.status['State'], pair.values]).toEqual(['current', there]);
});

test('an acceptance holds only for the cluster that has answered', async () => {
  const pair = adopting({ a: '1', b: '2' }, { a: '1' });
  await pair.answer();
  accept(pair);
  pair.source.rebuild('second');
  await pair.settle();
  expect([pair.status['State'], pair.values]).toEqual(['replaced', { a: '1', b: '2' }]);
});

test('a mirror that is deleted before its acceptance leaves the folder as it was', async () => {
  const here = { '': 'mine', a: '1' };
  const pair = adopting(here, { a: '2' });
  await pair.answer();
  pair.reader.run(deleteMirror, { id: pair.id, datacenter: '', isDeletingKeys: false });
  const { state } = pair.reader.holder;
  expect([pair.reader.values('in/'), treeOf(state, adoptingTable).size]).toEqual([here, 0]);
});

test('a mirror still adopts after one of its copies was deleted', () => {
  const { reader, id, copy } = adopting({ a: '1' }, {});
  reader.run(deleteMirror, { id, datacenter: 'a', isDeletingKeys: false });
  const again = { ...copy, revision: 0 };
  expect(reader.run(commitCopy, commitOf(again, again, [])).type).toBe('value');
});

test('the log refuses a folder with a locked key, and one that overlaps a copy', () => {
  const { reader } = adopting({ a: '1' }, {});
  const mirror = { id: 'm', from: 'b', prefix: 'out/', to: 'other/', token: '', bytesMax: 1 };
  const begin = (to: string) => {
    const copy = emptyCopy({ ...mirror, to }, 'b', 'copy', 1);
    return reader.run(commitCopy, commitOf(copy, copy, []));
  };
  reader.run(createAdoptingMirror, mirror);
  const transaction = new StateTransaction(reader.holder.state, reader.holder.appliedIndex + 1);
  setKv(transaction, { key: 'other/d/leader', value: new Uint8Array(0), flags: 0n });
  putLock(transaction, { key: 'other/d/leader', session: 'session', lockIndex: 1 });
  reader.holder.abandon(transaction.commit().state, transaction.index);
  expect(['other/', 'in/a/'].map(begin)).toMatchObject([
    { message: expect.stringContaining('"other/d/leader" is locked') },
    { message: expect.stringContaining('overlaps "in/"') },
  ]);
  expect(begin('other/e/').type).toBe('value');
});

test('only a mirror that adopts writes log format 10', async () => {
  const pairs = [new MirroredPair(), adopting({}, {})];
  for (const pair of pairs) await pair.answer();
  expect(pairs.map(({ reader }) => writtenFormat(reader.holder.state))).toEqual([9, 10]);
});
