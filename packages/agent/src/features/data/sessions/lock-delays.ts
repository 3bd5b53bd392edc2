import { type ByteString, byteStringOf, bytesOf } from '../../../store/byte-string.js';
import { type Command, defineCommand } from '../../../store/command.js';
import { count, many, messageCodec, nested } from '../../../store/message.js';
import type { StateTransaction } from '../../../store/state-transaction.js';
import { defineTable, type Table } from '../../../store/table.js';
import type { Session } from './table.js';

/** A session's longer lock delay is cut to this. */
export const LOCK_DELAY_MAX_MS = 60_000;
const NANOSECONDS_PER_MS = 1e6;

/** A key that nobody may lock for a while, because the session that had locked it ended. */
export interface LockDelay {
  readonly key: ByteString;
  /**
   * The duration of the delay. Each server starts its own timer when it learns of the delay, but
   * only the leader ends the delay.
   */
  readonly delayMs: number;
  readonly modifyIndex: number;
}

/** Lock delays by key. */
export const lockDelayTable: Table<LockDelay> = defineTable({
  name: 'lockDelays',
  number: 24,
  isIndexed: false,
  record: messageCodec({
    key: nested(1, { encode: bytesOf, decode: byteStringOf }),
    delayMs: count(2),
    modifyIndex: count(15),
  }),
  key: 'key',
  keys: {},
});

/** Keeps a key from being locked for the lock delay of the session that has lost it. */
export function delayLock(transaction: StateTransaction, key: ByteString, session: Session): void {
  const delayMs = Math.min(LOCK_DELAY_MAX_MS, session.lockDelayNs / NANOSECONDS_PER_MS);
  if (delayMs <= 0) return;
  const delay = { key, delayMs: Math.ceil(delayMs), modifyIndex: transaction.index };
  transaction.table(lockDelayTable).put(delay);
}

/** Ends lock delays, so that the keys can be locked again. The leader measures the time. */
export function endLockDelays(
  transaction: StateTransaction,
  ended: readonly Pick<LockDelay, 'key' | 'modifyIndex'>[],
): undefined {
  const delays = transaction.table(lockDelayTable);
  for (const { key, modifyIndex } of ended) {
    // End only the delay that the command names. A newer delay of the same key may have begun
    // meanwhile, and must keep running.
    if (delays.get(key)?.modifyIndex === modifyIndex) delays.delete(key);
  }
}

/** Ends the lock delays that are over by the leader's clock. */
export const endLockDelaysCommand: Command<
  'lock-delays-end',
  { readonly ended: readonly LockDelay[] }
> = defineCommand({
  type: 'lock-delays-end',
  number: 24,
  growth: 'none',
  format: () => 2,
  body: messageCodec<{ readonly ended: readonly LockDelay[] }>({
    ended: many(1, lockDelayTable.record),
  }),
  reduce: (transaction, { ended }) => endLockDelays(transaction, ended),
});
