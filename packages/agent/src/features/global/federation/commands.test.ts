import { expect, test } from 'vitest';
import { entryOf } from '../../../store/command-set.js';
import { lowerIndexes } from '../../../store/snapshot-reader.js';
import { emptyState, treeOf } from '../../../store/state.js';
import { StateTransaction } from '../../../store/state-transaction.js';
import { applyCommand, stateSchema } from '../../state-machine.js';
import { forgetSetAsideCommand } from './commands.js';
import { setAsideTable } from './table.js';

test('clearing the list of set-aside items removes only items up to the index that the operator has seen', () => {
  const transaction = new StateTransaction(emptyState(stateSchema), 9);
  const item = {
    place: 0,
    key: 'global/a',
    kind: 0,
    run: 'f',
    index: 3,
    reason: 'missing',
    setAsideMs: 0,
  };
  for (const atIndex of [3, 7, 9]) {
    const value = new Uint8Array(8);
    transaction.table(setAsideTable).put({ ...item, atIndex, isDeleted: false, value });
  }
  const { state } = transaction.commit();
  const forget = entryOf(forgetSetAsideCommand, { upToIndex: 7 });
  const rest = [...treeOf(applyCommand(state, forget, 10).state, setAsideTable).entries()];
  expect(rest.map(({ value }) => value.atIndex)).toEqual([9]);
});

test('the set-aside items of a backup with higher indexes do not overwrite each other or later items', () => {
  const transaction = new StateTransaction(emptyState(stateSchema), 500);
  const item = {
    place: 0,
    kind: 0,
    run: 'f',
    index: 3,
    reason: 'missing',
    isDeleted: false,
    setAsideMs: 0,
  };
  const value = new Uint8Array(8);
  for (const atIndex of [900, 950]) {
    const restored = { ...item, key: `global/${atIndex}`, atIndex, value };
    transaction.table(setAsideTable).put(lowerIndexes(setAsideTable, restored, 500));
  }
  const later = new StateTransaction(transaction.commit().state, 501);
  later.table(setAsideTable).put({ ...item, key: 'global/900', atIndex: 501, value });
  const { state } = later.commit();
  const listed = Array.from(
    treeOf(state, setAsideTable).entries(),
    ({ value: { key, atIndex } }) => [key, atIndex],
  );
  expect(listed).toEqual([
    ['global/900', 500],
    ['global/950', 500],
    ['global/900', 501],
  ]);
});
