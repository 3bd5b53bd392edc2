import { type ByteString, fromByteString } from '../../../store/byte-string.js';
import type { StateTransaction } from '../../../store/state-transaction.js';
import { currentRole } from '../../global/federation/table.js';
import { GLOBAL_PREFIX } from '../kv/global-keys.js';
import { globalHolderOf } from '../kv/global-lock-table.js';
import { acquireKv, releaseKv } from '../kv/locks.js';
import { casKv, deleteKv, deleteKvCas, deleteKvTree, setKv } from '../kv/pairs.js';
import { type KvPair, kvTable } from '../kv/table.js';
import { refuseReadOnly } from '../kv/write-guard.js';

/** Verbs of operations that only read. */
export const kvReadVerbs: ReadonlySet<string> = new Set([
  'get',
  'get-or-empty',
  'get-tree',
  'check-index',
  'check-session',
  'check-not-exists',
]);

/** Verbs that write a single key, which must not be empty. */
const writeVerbs: ReadonlySet<string> = new Set([
  'set',
  'cas',
  'lock',
  'unlock',
  'delete',
  'delete-cas',
]);

const NO_VALUE = new Uint8Array(0);

/**
 * Executes one operation on a key. @returns the pairs of the answer, or the reason for a failure.
 */
export function stepKv(
  transaction: StateTransaction,
  verb: string,
  given: KvPair,
): readonly KvPair[] | string {
  const { key, modifyIndex: expectedIndex } = given;
  const find = (): KvPair | undefined => transaction.table(kvTable).get(key);
  const named = `key ${quoted(key)}`;
  if (key === '' && writeVerbs.has(verb)) return 'Must provide key';
  const isTree = verb === 'delete-tree';
  const refusal =
    isTree || writeVerbs.has(verb) ? refuseReadOnly(transaction, key, isTree) : undefined;
  if (refusal !== undefined) return refusal.message;
  switch (verb) {
    case 'set':
      setKv(transaction, given);
      return withoutValue(find());
    case 'cas':
      return casKv(transaction, given, expectedIndex)
        ? withoutValue(find())
        : `failed to set ${named}, index is stale`;
    case 'lock':
      return lock(transaction, given);
    case 'unlock':
      return unlock(transaction, given);
    case 'get':
      return only(find()) ?? `${named} doesn't exist`;
    case 'get-or-empty':
      return [find() ?? { ...given, value: NO_VALUE }];
    case 'get-tree':
      return transaction
        .table(kvTable)
        .entries(key)
        .map(({ value }) => value);
    case 'check-index':
      return checkIndex(find(), given);
    case 'check-session':
      return checkSession(find(), given, globalHolderOf(transaction, key));
    case 'check-not-exists':
      return find() === undefined ? [] : `${named} exists`;
    case 'delete':
      deleteKv(transaction, key);
      return [];
    case 'delete-tree':
      deleteTree(transaction, key);
      return [];
    case 'delete-cas':
      return deleteKvCas(transaction, key, expectedIndex)
        ? []
        : `failed to delete ${named}, index is stale`;
    default:
      return `unknown KV verb ${JSON.stringify(verb)}`;
  }
}

function lock(transaction: StateTransaction, given: KvPair): readonly KvPair[] | string {
  const outcome = acquireKv(transaction, given);
  switch (outcome) {
    case 'locked':
      return withoutValue(transaction.table(kvTable).get(given.key));
    case 'held':
      return `failed to lock key ${quoted(given.key)}, lock is already held`;
    case 'delayed':
      return `failed to lock key ${quoted(given.key)} due to lock delay`;
    default:
      return outcome.message;
  }
}

function unlock(transaction: StateTransaction, given: KvPair): readonly KvPair[] | string {
  const outcome = releaseKv(transaction, given);
  if (typeof outcome === 'object') return outcome.message;
  return outcome
    ? withoutValue(transaction.table(kvTable).get(given.key))
    : `failed to unlock key ${quoted(given.key)}, lock isn't held, or is held by another session`;
}

/**
 * Deletes all keys with a prefix. If the prefix is so short that it includes global keys, spares
 * those: they belong to the federation.
 */
function deleteTree(transaction: StateTransaction, prefix: ByteString): void {
  const isAbove = prefix !== GLOBAL_PREFIX && GLOBAL_PREFIX.startsWith(prefix);
  const isMember = currentRole(transaction).record !== undefined;
  deleteKvTree(transaction, prefix, isAbove && isMember ? GLOBAL_PREFIX : undefined);
}

function checkIndex(found: KvPair | undefined, given: KvPair): readonly KvPair[] | string {
  const name = quoted(given.key);
  if (found === undefined) return `failed to check index, key ${name} doesn't exist`;
  if (found.modifyIndex === given.modifyIndex) return withoutValue(found);
  return failedIndexText(given, found.modifyIndex);
}

/** The error of a `check-index` on a key that has another modify index. */
export function failedIndexText(given: KvPair, currentIndex: number): string {
  return `failed index check for key ${quoted(given.key)}, current modify index ${currentIndex} != ${given.modifyIndex}`;
}

function checkSession(
  found: KvPair | undefined,
  given: KvPair,
  globalHolder: string,
): readonly KvPair[] | string {
  const name = quoted(given.key);
  if (found === undefined) return `failed to check session, key ${name} doesn't exist`;
  const session = globalHolder || found.session;
  if (session === given.session) return withoutValue({ ...found, session });
  return `failed session check for key ${name}, current session "${session}" != ${JSON.stringify(given.session)}`;
}

/**
 * Strips the value from the result of a write or a check. Only `get`, `get-or-empty` and `get-tree`
 * return values.
 */
function withoutValue(pair: KvPair | undefined): readonly KvPair[] {
  return pair === undefined ? [] : [{ ...pair, value: NO_VALUE }];
}

function only<Value>(value: Value | undefined): readonly Value[] | undefined {
  return value === undefined ? undefined : [value];
}

function quoted(key: ByteString): string {
  return JSON.stringify(fromByteString(key));
}
