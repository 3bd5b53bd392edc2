import { expect, test } from 'vitest';
import { isCollected } from '../../test/support/is-collected.js';
import { ChangeLog, LOGGED_KEY_COUNT_MAX } from './change-log.js';

const droppedOf = (keys: string[]) => ({
  size: keys.length,
  keys: () => keys,
  has: () => true,
  hasPrefix: () => true,
});

test('a cursor gives the keys of its commit and of all later ones', () => {
  const log = new ChangeLog();
  log.append([{ table: 'a', keys: ['0'] }]);
  const cursor = log.append([{ table: 'a', keys: ['1'] }]);
  log.append([{ table: 'b', keys: ['2'], dropped: [droppedOf(['3'])] }]);
  log.append([{ table: 'c', keys: [], dropped: [droppedOf(Array(1000).fill('4'))] }]);
  expect(cursor.read()).toEqual([
    { table: 'a', keys: ['1'] },
    { table: 'b', keys: ['2', '3'] },
    { table: 'c', keys: undefined },
  ]);
});

test.each([1, 2])('a cursor keeps a bounded number of keys, also from %i commits', (count) => {
  const log = new ChangeLog();
  const old = log.append([{ table: 'a', keys: ['1'] }]);
  const keys = Array(LOGGED_KEY_COUNT_MAX / count + 1).fill('2');
  for (let at = 0; at < count; at += 1) log.append([{ table: 'a', keys }]);
  expect(old.read()).toBeUndefined();
  expect(log.append([{ table: 'a', keys: ['3'] }]).read()).toEqual([{ table: 'a', keys: ['3'] }]);
});

test('the log keeps neither commits that nobody reads nor deleted rows', async () => {
  const log = new ChangeLog();
  const unread = new WeakRef(log.append([{ table: 'a', keys: ['1'] }]));
  const append = (dropped: ReturnType<typeof droppedOf>) =>
    [log.append([{ table: 'a', keys: [], dropped: [dropped] }]), new WeakRef(dropped)] as const;
  const [cursor, rows] = append(droppedOf(['2']));
  expect([await isCollected(unread), await isCollected(rows)]).toEqual([true, true]);
  expect(cursor.read()).toHaveLength(1);
});
