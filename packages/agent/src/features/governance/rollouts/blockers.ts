import type { WriteOperation } from '@konsul/replicator/core';
import type { ByteString } from '../../../store/byte-string.js';
import type { StateTransaction } from '../../../store/state-transaction.js';
import {
  globalHolderOf,
  globalLockTable,
  LOCK_ITEM_PREFIX,
} from '../../data/kv/global-lock-table.js';
import { lockTable } from '../../data/kv/table.js';
import { transactionReader } from '../../global/federation/global-items.js';
import { activeRollouts, claimOn, claimText, rolloutIn, targetsOf } from './claims.js';
import { describeItem, quoteKey } from './item-types.js';
import { ACTIVE_MAX, ACTIVE_PER_TOKEN_MAX } from './limits.js';
import { isActive, type Rollout, type RolloutRecord } from './model.js';
import { claimOnName, hasUniqueName, isNameTaken, type Naming, namingsOf } from './names.js';
import { allPrefixes, inWavesText, PREFIXES_MAX, prefixesOf } from './prefixes.js';
import { PREFIX_KEYS, prefixTable, rolloutKey, rolloutTable } from './table.js';

/**
 * Returns why the primary must refuse a write because of rollouts, or undefined if the write is
 * allowed.
 *
 * Writes to the items of an active rollout are refused, except the write that finishes it.
 * Otherwise a client in the first wave could read the new value and write it back, which would
 * publish it in all datacenters at once.
 */
export function writeBlocker(
  transaction: StateTransaction,
  operations: readonly WriteOperation[],
): string | undefined {
  const reader = transactionReader(transaction);
  const active = activeRollouts(reader);
  const prefixes = allPrefixes(reader);
  const finished = new Set<ByteString>();
  const reverted = new Set<ByteString>();
  for (const operation of operations) {
    const blocker = prefixBlocker(transaction, operation);
    if (blocker !== undefined) return blocker;
    const record = rolloutIn(operation);
    if (record === undefined) continue;
    const held = transaction.table(rolloutTable).get(rolloutKey(record.id));
    if (held === undefined || !isActive(held)) {
      const refusal = isActive(record) ? startBlocker(transaction, active, record) : undefined;
      if (refusal !== undefined) return refusal;
    } else if (record.state === 'done') for (const { key } of held.changes) finished.add(key);
    if (held?.state === 'done' && record.state === 'reverted') {
      for (const { key } of held.changes) reverted.add(key);
      const taken = namingsOf(operations).find((one) =>
        isNameTaken(transaction, one, held.changes),
      );
      if (taken !== undefined) return takenText(taken);
    }
  }
  for (const naming of active.length === 0 ? [] : namingsOf(operations)) {
    const claim = finished.has(naming.key) ? undefined : claimOnName(active, naming);
    if (claim !== undefined) return claimText(claim);
  }
  for (const target of targetsOf(operations)) {
    if ('key' in target && finished.has(target.key)) continue;
    const claim = claimOn(active, target);
    if (claim !== undefined) return claimText(claim);
    if ('key' in target && reverted.has(target.key)) continue;
    // Refuse direct writes below a rollout prefix. The primary's leader turns ordinary writes into
    // rollouts before they get here. Only lock operations, and writes that were in flight when the
    // prefix was set, arrive unconverted.
    const prefix = prefixesOf(prefixes, target).find((one) => one !== undefined);
    if (prefix !== undefined) {
      return `${inWavesText(prefix)}, so they cannot be locked or written at once`;
    }
  }
  return undefined;
}

function startBlocker(
  transaction: StateTransaction,
  active: readonly Rollout[],
  { changes, startedBy }: RolloutRecord,
): string | undefined {
  for (const change of changes) {
    const isNaming = hasUniqueName(change.key) && !change.isDeletion;
    const claim = claimOn(active, change) ?? (isNaming ? claimOnName(active, change) : undefined);
    if (claim !== undefined) return claimText(claim);
    if (isNaming && isNameTaken(transaction, change, changes)) return takenText(change);
    // Refuse a locked key: releasing the lock writes the key, and the rollout would block that
    // write.
    const isLocked = transaction.table(lockTable).get(change.key) !== undefined;
    if (isLocked || globalHolderOf(transaction, change.key) !== '') {
      return `${describeItem(change)} is locked by a session, and cannot change in waves`;
    }
  }
  const own = active.filter((one) => startedBy !== '' && one.startedBy === startedBy);
  if (own.length >= ACTIVE_PER_TOKEN_MAX) {
    return `this token has ${own.length} rollouts under way, which is the maximum: wait for one to end`;
  }
  if (active.length < ACTIVE_MAX) return undefined;
  return `${ACTIVE_MAX} rollouts are under way, which is the maximum: wait for one to end`;
}

function takenText(naming: Naming): string {
  return `another ${describeItem(naming)} exists already`;
}

function prefixBlocker(
  transaction: StateTransaction,
  operation: WriteOperation,
): string | undefined {
  if (operation.type !== 'set' || !operation.key.startsWith(PREFIX_KEYS)) return undefined;
  const prefix = operation.key.slice(PREFIX_KEYS.length);
  const [bySession] = transaction.table(lockTable).scan(prefix);
  const [global] = transaction.table(globalLockTable).scan(LOCK_ITEM_PREFIX + prefix);
  const lock = (bySession ?? global)?.value;
  if (lock !== undefined) {
    return `key ${quoteKey(lock.key)} is locked by a session, and keys that change in waves have no locks`;
  }
  const prefixes = transaction.table(prefixTable);
  const isFull = prefixes.count() >= PREFIXES_MAX && prefixes.get(operation.key) === undefined;
  return isFull ? `there are ${PREFIXES_MAX} rollout prefixes, which is the maximum` : undefined;
}
