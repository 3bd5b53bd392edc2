import { describe, expect, test } from 'vitest';
import { MirroredPair, type PairOptions } from '../../../../test/support/mirrored-pair.js';
import { entryOf } from '../../../store/command-set.js';
import { acceptSource, commitCopy, confirmCopies, deleteMirror } from './commands.js';
import { AGE_MS_MAX } from './copy-core.js';
import { hashOfKey } from './server/checksum.js';
import { commitOf } from './server/commit.js';

async function copied(keys: readonly string[], options: PairOptions = {}): Promise<MirroredPair> {
  const pair = new MirroredPair(options);
  for (const key of keys) pair.source.put(`out/${key}`);
  await pair.answer();
  return pair;
}

const lastChanges = ({ received }: MirroredPair) =>
  received.at(-1)?.flatMap(({ change }) => change?.name ?? []);
const reap = ({ source }: MirroredPair) =>
  source.apply({ type: 'reap-tombstones', upToIndex: source.holder.appliedIndex });
const accept = (pair: MirroredPair) => {
  const result = pair.reader.run(acceptSource, { id: pair.id, datacenter: 'a' });
  pair.restart();
  return result;
};

test('the hash of a key never changes', () => {
  expect(hashOfKey('out/a\xff', { value: Buffer.from('one'), flags: 2n ** 63n })).toBe(
    20_501_789_060_760,
  );
});

describe('changes', () => {
  test('only changes travel, also after a new leader and a recursive deletion', async () => {
    const pair = await copied(['a', 'ab', 'd/1', 'd/2', 'e']);
    pair.restart();
    pair.source.apply({ type: 'kv-delete', key: 'out/a' });
    pair.source.apply({ type: 'kv-delete-tree', prefix: 'out/d' });
    pair.source.put('out/d/2', 'again');
    pair.source.put('out/e', 'x', 7n);
    await pair.answer();
    expect(lastChanges(pair)).toEqual(['d/2', 'e', 'a', 'd']);
    expect(pair.values).toEqual({ ab: 'x', 'd/2': 'again', e: 'x' });
    expect(
      pair.reader.changes('in/e', { since: 0, keyCount: 0 }, 999).items[1]?.change?.flags,
    ).toBe(7n);
  });

  test('a deletion without a tombstone ends the wait, and costs one read of all keys', async () => {
    const pair = await copied(['a', 'b']);
    const isWaiting = () => pair.source.changes('out/', pair.ask(), 999_999).isWaiting;
    expect(isWaiting()).toBe(true);
    pair.source.put('elsewhere');
    expect(isWaiting()).toBe(true);
    pair.source.apply({ type: 'kv-delete', key: 'out/a' });
    reap(pair);
    expect(isWaiting()).toBe(false);
    await pair.answer();
    expect(pair.values).toEqual({ a: 'x', b: 'x' });
    const index = pair.reader.holder.appliedIndex;
    await pair.answer();
    expect(pair.values).toEqual({ b: 'x' });
    expect(pair.reader.holder.appliedIndex).toBe(index + 1);
    expect(pair.ask().since).toBeGreaterThan(0);
  });

  test('a restore ends the wait, and the copy follows it', async () => {
    const pair = await copied(['a', 'b']);
    const { holder } = pair.source;
    const backup = holder.state;
    pair.source.put('out/a', 'later');
    await pair.answer();
    holder.abandon(backup, holder.appliedIndex + 1);
    expect(pair.source.changes('out/', pair.ask(), 999_999).isWaiting).toBe(false);
    await pair.settle();
    expect(pair.values).toEqual({ a: 'x', b: 'x' });
  });

  test('an answer that lacks a key is never committed', async () => {
    const pair = await copied(['a']);
    pair.source.put('out/b');
    for (let count = 0; count < 2; count += 1) await pair.answer((items) => items.slice(0, -1));
    expect(pair.values).toEqual({ a: 'x' });
    expect(pair.core.reason).toContain('checksum');
  });

  test('a large difference is committed in pieces, deletions first, and marked as partial', async () => {
    const pair = await copied(['y', 'z'], { entry: { countMax: 2, bytesMax: 100 } });
    pair.source.apply({ type: 'kv-delete-tree', prefix: 'out/' });
    for (const key of 'abc') pair.source.put(`out/${key}`, key.repeat(key === 'c' ? 1 : 60));
    const seen: unknown[] = [];
    pair.onCommit = () => seen.push([Object.keys(pair.values).join(''), pair.status['Partial']]);
    await pair.answer();
    expect(seen).toEqual([
      ['', true],
      ['a', true],
      ['abc', undefined],
    ]);
  });

  test('a large folder key stays out of the status, and of later entries', async () => {
    const pair = await copied(['a']);
    pair.source.put('out/', '\x01'.repeat(300_000));
    await pair.answer();
    expect(JSON.stringify(pair.status).length).toBeLessThan(15_000);
    expect(entryOf(commitCopy, commitOf(pair.copy, pair.copy, [])).length).toBeLessThan(15_000);
    pair.source.put('out/b');
    await pair.answer();
    expect(pair.values).toEqual(pair.source.values('out/'));
  });

  test("the source's folder key is kept in the status, and returns when the mirror ends", async () => {
    const pair = await copied(['', 'a']);
    expect(pair.status).toMatchObject({ State: 'current', Source: 'x' });
    pair.source.put('out/', '{"ID":"above","State":"denied"}');
    await pair.answer();
    expect(pair.status['Source']).toEqual({ ID: 'above', State: 'denied' });
    pair.reader.run(deleteMirror, { id: pair.id, datacenter: '', isDeletingKeys: false });
    expect(pair.reader.values('in/')).toEqual(pair.source.values('out/'));
  });
});

describe('a rebuilt source', () => {
  test.each(['second', 'first'])(
    'with the id "%s" deletes nothing until it is accepted',
    async (id) => {
      const pair = await copied(['a', 'b', 'c']);
      expect(accept(pair)).toMatchObject({ code: 'CONFLICT' });
      pair.source.rebuild(id);
      const writeCount = id === 'first' ? 1 : 9;
      for (let count = 0; count < writeCount; count += 1) pair.source.put('out/a', `${count}`);
      await pair.answer();
      // Its index passes the former one, and another leader asks next.
      for (let count = 0; count < 9; count += 1) pair.source.put('out/a', `new ${count}`);
      pair.restart();
      await pair.settle();
      expect([pair.status['State'], pair.values]).toEqual(['replaced', { a: 'x', b: 'x', c: 'x' }]);
      expect(pair.core.reason).toContain('lacks 2 of the 3 keys in the copy, such as "out/b"');
      accept(pair);
      await pair.answer();
      expect([pair.status['State'], pair.values]).toEqual(['current', { a: 'new 8' }]);
    },
  );

  test('that is rebuilt again needs another acceptance', async () => {
    const pair = await copied(['a', 'b']);
    pair.source.rebuild('second');
    await pair.answer();
    accept(pair);
    pair.source.rebuild('third');
    await pair.settle();
    expect([pair.status['State'], pair.values]).toEqual(['replaced', { a: 'x', b: 'x' }]);
  });

  test('is followed without a command once it has all keys again', async () => {
    const pair = await copied(['a', 'b']);
    pair.source.rebuild('second');
    await pair.answer();
    // An import of the exported copy brings its status along, which is no loop.
    for (const [name, value] of Object.entries(pair.reader.values('in/')))
      pair.source.put(`out/${name}`, value);
    await pair.settle();
    pair.source.apply({ type: 'kv-delete', key: 'out/a' });
    await pair.answer();
    expect([pair.status['State'], pair.values['a']]).toEqual(['current', undefined]);
  });

  test('need not have an empty folder key again', async () => {
    const pair = await copied(['a']);
    pair.source.put('out/', '');
    await pair.answer();
    pair.source.rebuild('second');
    pair.source.put('out/a');
    await pair.settle();
    expect([pair.status['State'], pair.values]).toEqual(['current', { a: 'x' }]);
  });

  test('is noticed by the index of a confirmation, after another leader has taken over', async () => {
    const pair = await copied(['a']);
    for (let count = 0; count < 9; count += 1) pair.source.put('elsewhere', `${count}`);
    await pair.answer();
    const confirmation = { ...pair.core.progress, key: 'in/', confirmedAtWallMs: pair.nowMs };
    pair.reader.run(confirmCopies, { confirmations: [confirmation] });
    pair.reader.run(confirmCopies, { confirmations: [{ ...confirmation, revision: 1, since: 1 }] });
    pair.restart();
    pair.source.rebuild('first');
    for (let count = 0; count < 5; count += 1) pair.source.put('elsewhere', `${count}`);
    await pair.settle();
    expect(pair.status['State']).toBe('replaced');
  });
});

describe('the quota', () => {
  const bytesMax = 3000;

  test('stops a copy at the summary, until the source has shrunk', async () => {
    const pair = await copied(['a'], { bytesMax });
    pair.source.put('out/big', 'x'.repeat(bytesMax));
    await pair.answer();
    expect([pair.status['State'], pair.values, lastChanges(pair)]).toEqual([
      'too-large',
      { a: 'x' },
      [],
    ]);
    pair.source.apply({ type: 'kv-delete', key: 'out/big' });
    await pair.answer();
    expect(pair.status['State']).toBe('current');
  });

  /** Eleven keys fill the quota, and the tombstones of nine such sets exceed their bound. */
  const setOf = (folder: number) => Array.from({ length: 11 }, (_, at) => `v${folder}/${at}`);
  const replaceKeys = async (pair: MirroredPair, names: readonly string[]) => {
    pair.source.apply({ type: 'kv-delete-tree', prefix: 'out/' });
    for (const name of names) pair.source.put(`out/${name}`);
    await pair.settle();
    return pair.status['State'];
  };
  const churned = async () => {
    const pair = await copied(setOf(0), { bytesMax, to: 'a/long/destination/' });
    for (let folder = 1; folder <= 9; folder += 1)
      expect(await replaceKeys(pair, setOf(folder))).toBe('current');
    return pair;
  };

  test('lets a full copy be deleted and imported again', async () => {
    const pair = await copied(setOf(0), { bytesMax });
    for (let round = 0; round < 10; round += 1) {
      await replaceKeys(pair, []);
      expect(await replaceKeys(pair, setOf(0))).toBe('current');
    }
    expect(pair.values).toEqual(pair.source.values('out/'));
  });

  test('bounds deleted keys by eight times its size, until their tombstones expire', async () => {
    const pair = await churned();
    expect(await replaceKeys(pair, setOf(10))).toBe('too-large');
    expect(pair.core.reason).toBe(
      'too much churn at the source: recently deleted keys take 26145 bytes, and may take 8 times the quota of 3000',
    );
    pair.reader.apply({ type: 'reap-tombstones', upToIndex: pair.reader.holder.appliedIndex });
    await pair.answer();
    expect(Object.keys(pair.values).sort()).toEqual(setOf(10).sort());
  });

  test('never refuses a deletion', async () => {
    const pair = await churned();
    expect([await replaceKeys(pair, []), pair.values]).toEqual(['current', {}]);
  });

  test('does not count a deleted key that exists again', async () => {
    const pair = await copied([], { bytesMax });
    for (let folder = 0; folder < 9; folder += 1) await replaceKeys(pair, setOf(folder));
    await replaceKeys(pair, []);
    expect(await replaceKeys(pair, setOf(0).slice(0, 8))).toBe('too-large');
    expect(await replaceKeys(pair, setOf(0).slice(0, 9))).toBe('current');
    pair.source.put('out/new');
    await pair.answer();
    expect([pair.status['State'], pair.values['new']]).toEqual(['current', 'x']);
  });

  test('holds for a source that understates its size, and grows key by key', async () => {
    const pair = await copied(setOf(0), { bytesMax });
    pair.source.put('out/more');
    const [first, ...rest] = pair.source.changes('out/', pair.ask(), 999_999).items;
    await pair.answer(() => [{ summary: { ...first?.summary, bytes: 1 } as never }, ...rest]);
    expect(pair.core.reason).toBe('the copy would take 3181 bytes, and the quota is 3000');
  });

  test('holds for a source that understates its size', async () => {
    const pair = await copied([], { bytesMax });
    for (let count = 0; count < 20; count += 1) pair.source.put(`out/${count}`);
    const [first, ...rest] = pair.source.changes('out/', { since: 0, keyCount: 0 }, 999_999).items;
    const summary = { ...first?.summary, bytes: 1 } as never;
    await pair.answer(() => [{ summary }, ...rest]);
    expect(pair.values).toEqual({});
  });
});

test('a copy of another copy is no loop', async () => {
  const first = await copied(['a']);
  const second = new MirroredPair({ source: first.reader, prefix: 'in/', to: 'second/' });
  await second.settle();
  expect([second.status['State'], second.values['a']]).toEqual(['current', 'x']);
});

test('mirrors that copy each other stop, and grow no further', async () => {
  const forth = await copied(['a']);
  const back = new MirroredPair({
    source: forth.reader,
    reader: forth.source,
    prefix: 'in/',
    to: 'out/back/',
  });
  for (let round = 0; round < 4; round += 1) for (const pair of [back, forth]) await pair.answer();
  expect(forth.status['State']).toBe('loop');
  expect(forth.values).toEqual({ a: 'x' });
});

describe('the age', () => {
  const failure = { type: 'failed', reason: 'no route' } as const;

  test('counts from the sending of a call, and an idle copy writes nothing', async () => {
    const pair = await copied(['a']);
    const index = pair.reader.holder.appliedIndex;
    expect(pair.ask().keyCount).toBe(1);
    const sentAtMs = pair.nowMs;
    pair.nowMs += 20_000;
    await pair.answer();
    expect(pair.core.progress.confirmedAtMs).toBe(sentAtMs);
    expect(pair.reader.holder.appliedIndex).toBe(index);
    expect(pair.status).toEqual({
      ID: '<copy in in/>',
      From: 'a',
      Prefix: 'out/',
      State: 'current',
    });
  });

  test('makes a copy unreachable after 150 s, and the first call after a failure does not wait', async () => {
    const pair = await copied(['a']);
    const confirmedAtMs = pair.nowMs;
    let changedAtMs = 0;
    pair.onCommit = () => {
      changedAtMs = pair.nowMs;
    };
    while (changedAtMs === 0) pair.reply(failure);
    expect(changedAtMs - confirmedAtMs).toBe(AGE_MS_MAX);
    expect(pair.status).toMatchObject({
      State: 'unreachable',
      ConfirmedAt: new Date(confirmedAtMs).toISOString(),
    });
    expect(pair.ask().keyCount).toBeUndefined();
    await pair.answer();
    expect(pair.status['State']).toBe('current');
  });

  test('is corrected first of all by a leader that begins a day later', async () => {
    const pair = await copied(['a']);
    pair.nowMs += 86_400_000;
    pair.restart();
    pair.step({ type: 'tick' });
    expect([pair.status['State'], pair.asked.length]).toEqual(['unreachable', 1]);
  });

  test('does not end a slow transfer, whose result is not current yet', async () => {
    const pair = await copied(['a']);
    pair.ask();
    for (let count = 0; count < 10; count += 1) {
      pair.nowMs += 30_000;
      pair.step({ type: 'receiving' });
      pair.step({ type: 'tick' });
    }
    pair.source.put('out/b');
    await pair.answer();
    expect([pair.asked.length, pair.status['State'], pair.values['b']]).toEqual([
      2,
      'copying',
      'x',
    ]);
    expect(pair.ask().keyCount).toBeUndefined();
  });

  test('ends a call that stays silent', async () => {
    const pair = await copied(['a']);
    pair.ask();
    pair.tick();
    expect(pair.core.reason).toBe('the source has sent nothing for 60 s');
  });

  test('of a stopped copy makes it unreachable, too, once its source has fallen silent', async () => {
    const pair = await copied(['a']);
    const refusal = { type: 'refused', state: 'denied', reason: 'no' } as const;
    pair.reply(refusal);
    const index = pair.reader.holder.appliedIndex;
    for (let count = 0; count < 20; count += 1) pair.reply(refusal);
    expect([pair.status['State'], pair.reader.holder.appliedIndex]).toEqual(['denied', index]);
    for (let count = 0; count < 40; count += 1) pair.reply(failure);
    expect([pair.status['State'], pair.values]).toEqual(['unreachable', { a: 'x' }]);
  });
});

describe('a copy asks', () => {
  test('at most once a second', async () => {
    const pair = await copied(['a']);
    const { nowMs } = pair;
    pair.ask();
    expect(pair.nowMs - nowMs).toBe(1000);
  });

  test('more rarely after long answers that it does not commit, but at least every five minutes', async () => {
    const pair = await copied(['a']);
    pair.source.rebuild('second');
    pair.source.put('out/big', 'x'.repeat(900_000));
    await pair.answer();
    const pausesMs = [];
    for (let count = 0; count < 7; count += 1) {
      await pair.answer();
      pausesMs.push((pair.core.nextDeadlineMs() ?? 0) - pair.nowMs);
    }
    expect(pausesMs).toEqual([10, 20, 40, 80, 160, 300, 300].map((seconds) => seconds * 1000));
  });

  test('again after the log has refused its entries, and repeats none at once', async () => {
    const pair = await copied(['a']);
    pair.logRefusal = 'the heap is full';
    pair.source.put('out/b');
    while (pair.nowMs < 2_000_000 && pair.refusedCount < 200) await pair.answer();
    expect(pair.refusedCount).toBeLessThan(200);
    expect(pair.core.reason).toContain('the heap is full');
    pair.logRefusal = undefined;
    await pair.answer();
    expect([pair.status['State'], pair.values]).toEqual(['current', { a: 'x', b: 'x' }]);
  });
});
