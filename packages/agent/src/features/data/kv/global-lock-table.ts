import type { ByteString } from '../../../store/byte-string.js';
import type { Codec } from '../../../store/codec.js';
import { type CommandFailure, commandFailure } from '../../../store/command-failure.js';
import { type Filtered, filterMap } from '../../../store/filtered.js';
import type { Indexed } from '../../../store/indexed.js';
import {
  byteString,
  count,
  type Fields,
  messageCodec,
  text,
  wide,
} from '../../../store/message.js';
import { type QueryAnswer, type State, treeOf } from '../../../store/state.js';
import type { StateTransaction } from '../../../store/state-transaction.js';
import { defineTable, type Table } from '../../../store/table.js';
import type { WatchSet } from '../../../store/watch-set.js';
import { isFederated, unreadTable } from '../../global/federation/table.js';
import { GLOBAL_PREFIX } from './global-keys.js';
import type { KvPair } from './table.js';

/** The `Flags` by which Consul's clients mark a key as a lock. */
export const LOCK_FLAGS = 0x2ddccbc058a50c18n;

/** The item of a global lock has the name of the locked key behind this prefix. */
export const LOCK_ITEM_PREFIX: ByteString = 'lock/';

/**
 * A lock on a global key that is global data itself, and so outlasts the primary. Its time is not
 * stored: the primary's leader measures it (ADR 42).
 */
export interface GlobalLock {
  readonly key: ByteString;
  /** The id that the holder has chosen, in lower case. */
  readonly holder: string;
  readonly fencingToken: number;
  readonly ttlMs: number;
  /** The holder's datacenter. */
  readonly datacenter: string;
  /** The flags that the key got with the lock. */
  readonly flags: bigint;
}

const fields: Fields<GlobalLock> = {
  key: byteString(1),
  holder: text(2),
  fencingToken: count(3),
  ttlMs: count(4),
  datacenter: text(5),
  flags: wide(6, 7),
};

export const globalLockCodec: Codec<GlobalLock> = messageCodec<GlobalLock>(fields);

/** Global locks by the names of their items. */
export const globalLockTable: Table<GlobalLock & Indexed> = defineTable({
  name: 'globalLocks',
  number: 110,
  isIndexed: false,
  record: messageCodec({ ...fields, createIndex: count(14), modifyIndex: count(15) }),
  key: ({ key }) => LOCK_ITEM_PREFIX + key,
  keys: {},
});

/** The holder of the global lock on a key; empty if it has none. */
export function globalHolderOf(transaction: StateTransaction, key: ByteString): string {
  if (!key.startsWith(GLOBAL_PREFIX)) return '';
  return transaction.table(globalLockTable).get(LOCK_ITEM_PREFIX + key)?.holder ?? '';
}

/**
 * Refuses a session's lock on a key whose global lock this datacenter still keeps as raw bytes. Only
 * the leader may ask: the reducer must not look at raw items, because older releases would not.
 */
export function refuseUnreadLock(
  state: State | undefined,
  key: ByteString,
): CommandFailure | undefined {
  if (state === undefined || !isFederated(state)) return undefined;
  if (treeOf(state, unreadTable).get(LOCK_ITEM_PREFIX + key) === undefined) return undefined;
  return commandFailure('INVALID', 'the key has a global lock; try again after its release');
}

/**
 * Shows the holder of a global lock as the key's session, so that programs which lock with sessions
 * wait for it instead of polling. The lock counts for the index, since it can arrive after its key.
 */
export function withGlobalHolder(
  state: State,
  found: QueryAnswer<KvPair | undefined>,
  watch: WatchSet,
): QueryAnswer<KvPair | undefined> {
  const { index, value: pair } = found;
  if (pair === undefined || !pair.key.startsWith(GLOBAL_PREFIX)) return found;
  const lock = treeOf(state, globalLockTable).getWatched(LOCK_ITEM_PREFIX + pair.key, watch);
  if (lock === undefined) return found;
  return { index: Math.max(index, lock.modifyIndex), value: { ...pair, session: lock.holder } };
}

/** Like {@link withGlobalHolder}, for the pairs below a prefix. */
export function withGlobalHolders(
  state: State,
  found: QueryAnswer<Filtered<KvPair>> & { readonly prefix: ByteString },
  watch: WatchSet,
): QueryAnswer<Filtered<KvPair>> {
  const { index, value, prefix } = found;
  if (!prefix.startsWith(GLOBAL_PREFIX) && !GLOBAL_PREFIX.startsWith(prefix))
    return { index, value };
  const locks = treeOf(state, globalLockTable);
  watch.addPrefix(locks.name, LOCK_ITEM_PREFIX + prefix);
  if (locks.count(LOCK_ITEM_PREFIX + prefix) === 0) return { index, value };
  const shown = filterMap(value, (pair) => {
    const lock = locks.get(LOCK_ITEM_PREFIX + pair.key);
    return lock === undefined ? pair : { ...pair, session: lock.holder };
  });
  return { index: Math.max(index, locks.newestIndex(LOCK_ITEM_PREFIX + prefix)), value: shown };
}
