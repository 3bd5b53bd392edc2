import { describe, expect, test } from 'vitest';
import { MirroredPair, type Site } from '../../../../test/support/mirrored-pair.js';
import { StateTransaction } from '../../../store/state-transaction.js';
import { putLock } from '../kv/pairs.js';
import { acceptSource } from './commands.js';

const OLD = { name: 'shop', stock: '7', total: '100' };
const NEW = { name: 'shop', stock: '3', total: '950' };

const sight = (pair: MirroredPair) => [pair.status['State'], pair.values];

function write({ source }: MirroredPair, values: Record<string, string>): void {
  for (const [name, value] of Object.entries(values)) source.put(`out/${name}`, value);
}

/** Locks a key, or without a session releases it, as the end of a session does. */
function lock({ holder }: Site, key: string, session: string): void {
  const transaction = new StateTransaction(holder.state, holder.appliedIndex + 1);
  putLock(transaction, { key, session, lockIndex: 1 });
  holder.abandon(transaction.commit().state, transaction.index);
}

/** A copy that has followed its source beyond a backup. */
async function pastBackup(pair = new MirroredPair()) {
  write(pair, OLD);
  await pair.answer();
  const restore = pair.source.save();
  write(pair, NEW);
  await pair.answer();
  return { pair, restore };
}

describe('a source that is restored from an older backup', () => {
  test.each(['second', 'first'])('with the id "%s" stops its copy', async (id) => {
    const { pair, restore } = await pastBackup();
    restore(id);
    await pair.settle();
    expect(sight(pair)).toEqual(['replaced', NEW]);
    // Its index passes the former one, and another leader asks next.
    for (let count = 0; count < 9; count += 1) pair.source.put('elsewhere', `${count}`);
    pair.restart();
    await pair.settle();
    expect(sight(pair)).toEqual(['replaced', NEW]);
    expect(pair.core.reason).toBe(
      `the source was restored from an older backup, and has the backup's values for 2 of the 3 keys in the copy, such as "out/stock"`,
    );
  });

  test('is followed once it has written each key that differs', async () => {
    const { pair, restore } = await pastBackup();
    restore('second');
    write(pair, { stock: '3' });
    await pair.settle();
    expect(sight(pair)).toEqual(['replaced', NEW]);
    // The rule cannot tell a count that has begun at the backup's value from a new one.
    write(pair, { total: '101' });
    await pair.settle();
    expect(sight(pair)).toEqual(['current', { ...NEW, total: '101' }]);
  });

  test('stays stopped when only its missing keys return', async () => {
    const { pair, restore } = await pastBackup();
    write(pair, { order: '1' });
    await pair.answer();
    restore('second');
    await pair.settle();
    expect(pair.core.reason).toMatch(/values for 2 of .*; it lacks 1 of the 4 keys .*"out\/order"/);
    write(pair, { order: '1' });
    await pair.settle();
    expect(sight(pair)).toEqual(['replaced', { ...NEW, order: '1' }]);
  });

  test('stops its copy if the restore comes after the new servers have answered', async () => {
    const { pair, restore } = await pastBackup();
    pair.source.rebuild('second');
    await pair.settle();
    restore('second');
    await pair.settle();
    expect(sight(pair)).toEqual(['replaced', NEW]);
  });

  test.each([
    ['flags', 'out/total', '100', 1n],
    ['folder key', 'out/', 'new', 0n],
  ])('stops a copy that has newer %s', async (_, key, value, flags) => {
    const pair = new MirroredPair();
    write(pair, { '': 'old', ...OLD });
    const restore = pair.source.save();
    pair.source.put(key, value, flags);
    await pair.answer();
    restore('second');
    await pair.settle();
    expect(pair.status['State']).toBe('replaced');
  });

  test('stays stopped when a lock from the backup ends, until the key is locked again', async () => {
    const pair = new MirroredPair();
    write(pair, { total: '100' });
    lock(pair.source, 'out/total', 'lost');
    const restore = pair.source.save();
    write(pair, { total: '950' });
    await pair.answer();
    restore('second');
    lock(pair.source, 'out/total', '');
    await pair.settle();
    expect(sight(pair)).toEqual(['replaced', { total: '950' }]);
    write(pair, { total: '951' });
    lock(pair.source, 'out/total', 'new');
    await pair.settle();
    expect(sight(pair)).toEqual(['current', { total: '951' }]);
  });

  test('is followed once it has created a key again, and has released it', async () => {
    const { pair, restore } = await pastBackup();
    restore('second');
    pair.source.apply({ type: 'kv-delete', key: 'out/total' });
    write(pair, { ...NEW, total: '951' });
    lock(pair.source, 'out/total', '');
    await pair.settle();
    expect(sight(pair)).toEqual(['current', { ...NEW, total: '951' }]);
  });

  test('is followed if it only has keys again that were deleted', async () => {
    const pair = new MirroredPair();
    write(pair, OLD);
    const restore = pair.source.save();
    pair.source.apply({ type: 'kv-delete', key: 'out/stock' });
    await pair.answer();
    restore('second');
    await pair.settle();
    expect(sight(pair)).toEqual(['current', OLD]);
  });
});

describe('a copy continues by itself after', () => {
  test('a new installation that writes all its keys', async () => {
    const { pair } = await pastBackup();
    pair.source.rebuild('second');
    write(pair, OLD);
    await pair.settle();
    expect(sight(pair)).toEqual(['current', OLD]);
  });

  test('a restore in place, also at a source that has begun with a backup', async () => {
    const { pair, restore } = await pastBackup();
    restore('second');
    const { holder } = pair.source;
    const backup = holder.state;
    write(pair, NEW);
    await pair.settle();
    holder.abandon(backup, holder.appliedIndex + 1);
    await pair.settle();
    expect(sight(pair)).toEqual(['current', OLD]);
  });

  test('the restore of a complete backup, however late the last answer was', async () => {
    const { pair } = await pastBackup();
    const restore = pair.source.save();
    for (let count = 0; count < 9; count += 1) pair.source.put('elsewhere', `${count}`);
    await pair.answer();
    restore('second');
    await pair.settle();
    expect(sight(pair)).toEqual(['current', NEW]);
  });

  test('the restore of a backup that is newer than the copy', async () => {
    const { pair } = await pastBackup();
    write(pair, { total: '999' });
    pair.source.save()('second');
    await pair.settle();
    expect(sight(pair)).toEqual(['current', { ...NEW, total: '999' }]);
  });
});

describe('one acceptance is enough for', () => {
  async function accepted(pair: MirroredPair) {
    await pair.settle();
    expect(sight(pair)).toEqual(['replaced', NEW]);
    pair.reader.run(acceptSource, { id: pair.id, datacenter: 'a' });
    pair.restart();
    await pair.settle();
    return sight(pair);
  }

  test('a move whose folder has changed after the backup', async () => {
    const { pair, restore } = await pastBackup();
    restore('second');
    expect(await accepted(pair)).toEqual(['current', OLD]);
  });

  test("a site from a template's backup", async () => {
    const { pair } = await pastBackup();
    const template = new MirroredPair();
    const defaults = { name: '', stock: '0', total: '0' };
    write(template, defaults);
    template.source.save()('second');
    pair.source.holder = template.source.holder;
    pair.source.clusterId = 'second';
    expect(await accepted(pair)).toEqual(['current', defaults]);
  });
});

describe.each([
  ['all its copies', 'sites/', 'a/total'],
  ['one copy', 'sites/a/', 'total'],
])('a restored hub, of which a reader mirrors %s,', (_, prefix, total) => {
  async function chain() {
    const hub = new MirroredPair({ to: 'sites/a/' });
    const last = new MirroredPair({ source: hub.reader, prefix });
    write(hub, OLD);
    await hub.answer();
    const restore = hub.reader.save();
    const restoreHub = () => {
      restore('second');
      hub.restart();
    };
    return { hub, last, restoreHub };
  }

  test('holds the reader back only until it has caught up', async () => {
    const { hub, last, restoreHub } = await chain();
    write(hub, NEW);
    for (const pair of [hub, last]) await pair.answer();
    restoreHub();
    await last.settle();
    expect([last.status['State'], last.values[total]]).toEqual(['replaced', '950']);
    for (const pair of [hub, last]) await pair.settle();
    expect([last.status['State'], last.values[total]]).toEqual(['current', '950']);
  });

  test('does not stop the reader by a key that had a lock before its adoption', async () => {
    const { hub, last } = await chain();
    lock(hub.reader, 'sites/a/total', '');
    const restore = hub.reader.save();
    write(hub, NEW);
    for (const pair of [hub, last]) await pair.answer();
    restore('second');
    hub.restart();
    write(hub, { total: '951' });
    for (const pair of [hub, last]) await pair.settle();
    expect([last.status['State'], last.values[total]]).toEqual(['current', '951']);
  });

  test('does not stop the reader by an older status', async () => {
    const { hub, last, restoreHub } = await chain();
    hub.reply({ type: 'refused', state: 'denied', reason: 'no' });
    await last.answer();
    restoreHub();
    for (const pair of [hub, last]) await pair.settle();
    expect(sight(last)).toEqual(['current', hub.reader.values(prefix)]);
  });

  test('leaves the newer values with the reader if its own source was restored, too', async () => {
    const { hub, last, restoreHub } = await chain();
    const restoreSite = hub.source.save();
    write(hub, NEW);
    for (const pair of [hub, last]) await pair.answer();
    restoreHub();
    restoreSite('second');
    for (const pair of [hub, last]) await pair.settle();
    expect([last.status['State'], last.values[total]]).toEqual(['replaced', '950']);
  });
});
