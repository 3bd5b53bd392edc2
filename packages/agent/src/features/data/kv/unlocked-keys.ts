import type { Version } from '@konsul/replicator/core';
import { type ByteString, tableKey } from '../../../store/byte-string.js';
import { type Command, defineCommand } from '../../../store/command.js';
import { writtenFormatIn } from '../../../store/log-format.js';
import { count, type Fields, many, messageCodec, text } from '../../../store/message.js';
import { type State, treeOf } from '../../../store/state.js';
import type { StateTransaction } from '../../../store/state-transaction.js';
import { defineTable, type Table } from '../../../store/table.js';
import { currentRole, versionTable, versionWithout } from '../../global/federation/table.js';
import { sessionTable } from '../sessions/table.js';
import { kvTable, lockTable } from './table.js';

/** The first log format that remembers these keys. */
const FORMAT = 4;

/** A global key with one of its versions. */
export interface KeyVersion extends Version {
  readonly key: ByteString;
}

/** The fields of a {@link KeyVersion}, numbered 1 to 3. */
export const keyVersionFields: Fields<KeyVersion> = { key: text(1), run: text(2), index: count(3) };

/**
 * A global key that a session with `Behavior=delete` had locked, and whose lock ended while this
 * datacenter could not delete it: the primary had moved, or accepted no writes. Once the session has
 * ended, the leader asks the primary to delete the key, unless it was written after this version.
 */
export interface UnlockedKey extends KeyVersion {
  readonly session: string;
}

/** Unlocked keys by their names. */
export const unlockedKeyTable: Table<UnlockedKey> = defineTable({
  name: 'globalUnlockedKeys',
  number: 65,
  isIndexed: false,
  record: messageCodec<UnlockedKey>({ ...keyVersionFields, session: text(4) }),
  key: 'key',
  keys: {},
});

/** Remembers a global key of a session that deletes its keys. Call it before the lock is released. */
export function noteUnlocked(transaction: StateTransaction, key: ByteString): void {
  const pair = transaction.table(kvTable).get(key);
  if (pair === undefined || writtenFormatIn(transaction) < FORMAT) return;
  const { run, index } =
    transaction.table(versionTable).get(key) ??
    versionWithout(currentRole(transaction), pair.modifyIndex);
  transaction.table(unlockedKeyTable).put({ key, run, index, session: pair.session });
}

/** Calls {@link noteUnlocked} for the keys below a prefix whose sessions delete their keys. */
export function noteAllUnlocked(transaction: StateTransaction, prefix: ByteString): void {
  for (const { key, value } of transaction.table(lockTable).entries(prefix)) {
    const session = transaction.table(sessionTable).get(tableKey(value.session));
    if (session?.isDeletingKeys === true) noteUnlocked(transaction, key);
  }
}

/** Whether the session of an unlocked key has ended, so that the key is to be deleted. */
export function isDue(state: State, { session }: UnlockedKey): boolean {
  return treeOf(state, sessionTable).get(tableKey(session)) === undefined;
}

/** Forgets unlocked keys that the primary has dealt with. */
export const forgetUnlockedCommand: Command<
  'forget-unlocked-keys',
  { readonly keys: readonly KeyVersion[] }
> = defineCommand({
  type: 'forget-unlocked-keys',
  number: 62,
  growth: 'none',
  format: () => FORMAT,
  body: messageCodec({ keys: many(1, messageCodec(keyVersionFields)) }),
  reduce(transaction, { keys }) {
    const rows = transaction.table(unlockedKeyTable);
    for (const { key, run, index } of keys) {
      const row = rows.get(key);
      if (row?.run === run && row.index === index) rows.delete(key);
    }
    return undefined;
  },
});
