import { expect, test } from 'vitest';
import { StateLog } from '../../../../test/support/state-log.js';
import { treeOf } from '../../../store/state.js';
import { StateTransaction } from '../../../store/state-transaction.js';
import { globalLockTable } from '../kv/global-lock-table.js';
import { writeKv } from '../kv/pairs.js';
import { kvTable } from '../kv/table.js';
import { lockDelayTable } from '../sessions/lock-delays.js';
import { endLocksOutsideFederation } from './leaving.js';

test.each([
  ['deletes and delays its key', '', [0, 0, 1]],
  ['leaves a key that a session has locked since', 'one', [0, 1, 0]],
])('the end of a global lock outside a federation %s', (_, session, sizes) => {
  const transaction = new StateTransaction(new StateLog().state, 1);
  const [key, flags] = ['global/cron', 1n];
  const lock = { key, flags, holder: 'a', fencingToken: 1, ttlMs: 1000, datacenter: 'dc2' };
  transaction.table(globalLockTable).put({ ...lock, createIndex: 1, modifyIndex: 1 });
  writeKv(transaction, { key, flags, value: new Uint8Array(0) }, { session, lockIndex: 1 });
  endLocksOutsideFederation(transaction);
  const { state } = transaction.commit();
  expect([
    treeOf(state, globalLockTable).size,
    treeOf(state, kvTable).size,
    treeOf(state, lockDelayTable).size,
  ]).toEqual(sizes);
});
