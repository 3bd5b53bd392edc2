import { itemKinds } from '@konsul/replicator/core/internal';
import { beforeEach, expect, test } from 'vitest';
import { StateLog } from '../../../../test/support/state-log.js';
import { StateTransaction } from '../../../store/state-transaction.js';
import { globalValue } from '../../data/kv/global-keys.js';
import { setAsideTable } from './table.js';
import { planWriteBack } from './write-back.js';

let log: StateLog;

/** Writes a key; this datacenter is the primary. */
function write(key: string, text: string): void {
  const value = globalValue(0n, Buffer.from(text));
  const operation = { type: 'set', key, kind: itemKinds.kv, value } as const;
  log.act({ type: 'write', claim: undefined, id: undefined, operations: [operation] });
}

/**
 * Adds a key to the set-aside list (the values that replication has displaced), at the current log
 * index. An undefined `text` stands for a deletion.
 */
function setAside(key: string, text: string | undefined): void {
  const transaction = new StateTransaction(log.state, log.index);
  transaction.table(setAsideTable).put({
    atIndex: log.index,
    place: 0,
    key,
    kind: itemKinds.kv,
    run: 'f',
    index: 1,
    reason: 'replaced',
    isDeleted: text === undefined,
    value: text === undefined ? new Uint8Array(0) : globalValue(0n, Buffer.from(text)),
    setAsideMs: 0,
  });
  log.state = transaction.commit().state;
}

function fates(keys: readonly string[], isForced = false): readonly string[] {
  const atIndex = log.index;
  const names = keys.map((key) => ({ key, atIndex }));
  return planWriteBack(log.state, { names, isForced, isPlan: true }, 'dc1').map(({ fate }) => fate);
}

beforeEach(() => {
  log = new StateLog();
  log.act({ type: 'found', secret: 'f'.repeat(32) });
});

test('an item that was set aside is written back unless the key was written since', () => {
  write('global/a', 'theirs');
  setAside('global/a', 'mine');
  setAside('global/gone', 'mine');
  setAside('global/none', undefined);
  expect(fates(['global/a', 'global/gone', 'global/none', 'global/x'])).toEqual([
    'written',
    'written',
    'same',
    'unknown',
  ]);
  const atIndex = log.index;
  write('global/a', 'later');
  const names = [{ key: 'global/a', atIndex }];
  const plan = (isForced: boolean) =>
    planWriteBack(log.state, { names, isForced, isPlan: true }, 'dc1');
  expect(plan(false)).toEqual([{ fate: 'changed' }]);
  // Even a forced write is conditional on the version that was read during planning.
  expect(plan(true)).toMatchObject([
    { fate: 'written', operation: { expected: { index: log.index } } },
  ]);
});
