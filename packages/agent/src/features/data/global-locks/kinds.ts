import type { WriteOperation } from '@konsul/replicator/core';
import type { ByteString } from '../../../store/byte-string.js';
import type { Codec } from '../../../store/codec.js';
import type { Indexed } from '../../../store/indexed.js';
import { count, messageCodec } from '../../../store/message.js';
import type { StateTransaction } from '../../../store/state-transaction.js';
import { defineTable, type Table } from '../../../store/table.js';
import { recordKind } from '../../global/federation/record-kind.js';
import type { GlobalKind } from '../../global-kind.js';
import {
  type GlobalLock,
  globalLockCodec,
  globalLockTable,
  LOCK_ITEM_PREFIX,
} from '../kv/global-lock-table.js';
import { lockTable } from '../kv/table.js';
import { lockDelayTable } from '../sessions/lock-delays.js';

/** The first log format with global locks. */
const LOCK_FORMAT = 5;

/** The veto against a global lock on a key that a session holds, or has just lost. */
export const HELD_BY_SESSION = 'a session has locked the key';

/** The kind of global data that consists of the held locks. */
export const globalLocks: GlobalKind<GlobalLock & Indexed> = {
  ...recordKind<GlobalLock, never>({
    number: 80,
    place: 20,
    format: LOCK_FORMAT,
    prefix: LOCK_ITEM_PREFIX,
    table: globalLockTable,
    content: globalLockCodec,
    view: ({ holder, fencingToken }) => ({ Holder: holder, FencingToken: fencingToken }),
  }),
  // A lock that was set aside must never be written back, since its term is over.
  isIncidental: true,
  writeBlocker: sessionBlocker,
};

/** The leader looks for sessions, too, but cannot see those whose entries it has yet to apply. */
function sessionBlocker(
  transaction: StateTransaction,
  operations: readonly WriteOperation[],
): string | undefined {
  const isBlocked = operations.some((operation) => {
    if (operation.type !== 'set' || !operation.key.startsWith(LOCK_ITEM_PREFIX)) return false;
    const key = operation.key.slice(LOCK_ITEM_PREFIX.length);
    const held = transaction.table(lockTable).get(key);
    return (held ?? transaction.table(lockDelayTable).get(key)) !== undefined;
  });
  return isBlocked ? HELD_BY_SESSION : undefined;
}

/** The highest fencing token of any global lock so far. */
export interface LastToken {
  readonly fencingToken: number;
}

export const LAST_TOKEN_KEY: ByteString = 'last-fencing-token';

export const lastTokenCodec: Codec<LastToken> = messageCodec<LastToken>({ fencingToken: count(1) });

/** Holds one row once the federation has granted a global lock. */
export const lastTokenTable: Table<LastToken & Indexed> = defineTable({
  name: 'lastFencingToken',
  number: 111,
  isIndexed: false,
  record: messageCodec({ fencingToken: count(1), createIndex: count(14), modifyIndex: count(15) }),
  key: () => LAST_TOKEN_KEY,
  keys: {},
});

/** One item serves all keys, so that a released lock leaves nothing behind. */
export const lastToken: GlobalKind<LastToken & Indexed> = {
  ...recordKind<LastToken, never>({
    number: 81,
    place: 21,
    format: LOCK_FORMAT,
    prefix: LAST_TOKEN_KEY,
    table: lastTokenTable,
    content: lastTokenCodec,
    view: ({ fencingToken }) => ({ FencingToken: fencingToken }),
  }),
  isIncidental: true,
};
