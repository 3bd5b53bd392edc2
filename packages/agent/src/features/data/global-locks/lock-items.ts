import { itemKinds, type Version, type WriteOperation } from '@konsul/replicator/core/internal';
import type { ByteString } from '../../../store/byte-string.js';
import { type Codec, isMalformed } from '../../../store/codec.js';
import { type State, treeOf } from '../../../store/state.js';
import { globalItemsOf } from '../../global/federation/global-items.js';
import { unreadTable } from '../../global/federation/table.js';
import { globalValue } from '../kv/global-keys.js';
import {
  type GlobalLock,
  globalLockCodec,
  globalLockTable,
  LOCK_ITEM_PREFIX,
} from '../kv/global-lock-table.js';
import { kvTable } from '../kv/table.js';
import { globalLocks, LAST_TOKEN_KEY, lastToken, lastTokenCodec } from './kinds.js';

/** No log index comes near this, even after decades of the highest rate of writes. */
export const FENCING_TOKEN_MIN = 1e15;
/** A clock that is centuries ahead still leaves 10^15 safe integers. */
const CLOCK_TOKEN_MAX = 8e15;

/**
 * The fencing token that follows `last`. It is the time in microseconds where that is higher, so
 * that tokens normally rise even after `last` was lost.
 */
export function nextFencingToken(last: number, wallMs: number): number {
  const byClock = Math.min(Math.floor(wallMs) * 1000, CLOCK_TOKEN_MAX);
  return Math.max(last + 1, byClock, FENCING_TOKEN_MIN);
}

/** Reads an item, also one that this datacenter has yet to decode. */
function readItem<Value>(state: State, key: ByteString, codec: Codec<Value>): Value | undefined {
  const bytes = globalItemsOf(state).get(key)?.value;
  const value = bytes && codec.decode(bytes);
  return isMalformed(value) ? undefined : value;
}

export function lockOn(state: State, key: ByteString): GlobalLock | undefined {
  return readItem(state, LOCK_ITEM_PREFIX + key, globalLockCodec);
}

/** Undefined if the federation has never granted a global lock. */
export function lastFencingToken(state: State): number | undefined {
  return readItem(state, LAST_TOKEN_KEY, lastTokenCodec)?.fencingToken;
}

export function hasLocks(state: State): boolean {
  return (
    treeOf(state, globalLockTable).size + treeOf(state, unreadTable).count(LOCK_ITEM_PREFIX) > 0
  );
}

export function* allLocks(state: State): Generator<GlobalLock> {
  for (const { value } of treeOf(state, globalLockTable).entries()) yield value;
  for (const { value } of treeOf(state, unreadTable).entries(LOCK_ITEM_PREFIX)) {
    const lock = globalLockCodec.decode(value.value);
    if (!isMalformed(lock)) yield lock;
  }
}

function versionOf(state: State, key: ByteString): Version | 'absent' {
  const head = globalItemsOf(state).head(key);
  return head?.isDeleted === false ? head.version : 'absent';
}

/** The write that grants a lock, unless its key or its item changes after `state`. */
export function grantOf(
  state: State,
  lock: GlobalLock,
  value: Uint8Array,
): readonly WriteOperation[] {
  const set = (key: ByteString, kind: number, bytes: Uint8Array): WriteOperation => {
    return { type: 'set', key, kind, value: bytes, expected: versionOf(state, key) };
  };
  return [
    set(lock.key, itemKinds.kv, globalValue(lock.flags, value)),
    set(LOCK_ITEM_PREFIX + lock.key, globalLocks.number, globalLockCodec.encode(lock)),
    // Grants of different keys must not make each other fail. The leader proposes them in the order
    // of their tokens.
    {
      type: 'set',
      key: LAST_TOKEN_KEY,
      kind: lastToken.number,
      value: lastTokenCodec.encode(lock),
    },
  ];
}

/** The write that ends a lock. It deletes the key too, unless that has been put to another use. */
export function removalOf(state: State, { key, flags }: GlobalLock): readonly WriteOperation[] {
  const isLock = treeOf(state, kvTable).get(key)?.flags === flags;
  return [LOCK_ITEM_PREFIX + key, ...(isLock ? [key] : [])].flatMap((one) => {
    const expected = versionOf(state, one);
    return expected === 'absent' ? [] : [{ type: 'delete', key: one, expected }];
  });
}
