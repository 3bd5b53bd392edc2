import type { StateTransaction } from '../../../store/state-transaction.js';
import { currentRole } from '../../global/federation/table.js';
import { globalLockTable } from '../kv/global-lock-table.js';
import { deleteKv } from '../kv/pairs.js';
import { kvTable } from '../kv/table.js';
import { LOCK_DELAY_MAX_MS, lockDelayTable } from '../sessions/lock-delays.js';

/**
 * Ends the global locks in a datacenter outside a federation, where no primary would let them
 * expire. Sessions can lock their keys after a lock delay, in which the holders run out of time.
 */
export function endLocksOutsideFederation(transaction: StateTransaction): void {
  if (currentRole(transaction).record === undefined) transaction.later(ending(transaction));
}

function* ending(transaction: StateTransaction): Generator<undefined> {
  for (const { key: item, value } of transaction.table(globalLockTable).entries('')) {
    const { key, flags, ttlMs } = value;
    transaction.table(globalLockTable).delete(item);
    const pair = transaction.table(kvTable).get(key);
    // A session can have locked the key while the lock was stored as raw bytes.
    if (pair === undefined || pair.session === '') {
      if (pair?.flags === flags) deleteKv(transaction, key);
      const delayMs = Math.min(ttlMs, LOCK_DELAY_MAX_MS);
      transaction.table(lockDelayTable).put({ key, delayMs, modifyIndex: transaction.index });
    }
    yield;
  }
}
