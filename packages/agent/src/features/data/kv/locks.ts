import { type ByteString, tableKey } from '../../../store/byte-string.js';
import type { Codec } from '../../../store/codec.js';
import { type Command, defineCommand, type Tagged } from '../../../store/command.js';
import { type CommandFailure, commandFailure } from '../../../store/command-failure.js';
import { messageCodec, nested, text, wide } from '../../../store/message.js';
import { ownBytesCodec } from '../../../store/own-bytes-codec.js';
import { sharedBody } from '../../../store/shared-body.js';
import { type State, treeOf } from '../../../store/state.js';
import type { StateTransaction } from '../../../store/state-transaction.js';
import { delayLock, lockDelayTable } from '../sessions/lock-delays.js';
import { type Session, sessionTable } from '../sessions/table.js';
import { globalHolderOf } from './global-lock-table.js';
import {
  ALL_GLOBAL_KEYS,
  deleteLocked,
  isGlobal,
  publishLocked,
  refuseElsewhere,
} from './global-locks.js';
import { lockGrowth } from './growth.js';
import { deleteKv, type KvWrite, setKv, unlock, writeKv } from './pairs.js';
import { keyCodec, kvTable, lockTable } from './table.js';
import { noteUnlocked } from './unlocked-keys.js';
import { refuseReadOnly } from './write-guard.js';

/** A write that takes or releases a lock. */
export interface LockWrite extends KvWrite {
  readonly session: string;
}

/**
 * The result of an attempt to take a lock. `held`: another session has the lock. `delayed`: the
 * session that had the lock ended a short while ago, and its owner may not know that yet.
 */
export type LockOutcome = 'locked' | 'held' | 'delayed';

/**
 * Writes a pair and takes its lock, unless another session holds the lock or the key is in a lock
 * delay. If the session already has the lock, or the key's global lock, only writes the pair.
 */
export function acquireKv(
  transaction: StateTransaction,
  { session: id, ...write }: LockWrite,
): LockOutcome | CommandFailure {
  if (id === '') return commandFailure('INVALID', 'missing session');
  const globalHolder = globalHolderOf(transaction, write.key);
  if (globalHolder !== '') {
    if (globalHolder !== id.toLowerCase()) return 'held';
    setKv(transaction, write);
    return 'locked';
  }
  const session = transaction.table(sessionTable).get(tableKey(id));
  if (session === undefined) {
    return commandFailure('INVALID', `invalid session ${JSON.stringify(id)}`);
  }
  const { session: holder = '', lockIndex = 0 } = transaction.table(kvTable).get(write.key) ?? {};
  if (holder !== '' && holder !== session.id) return 'held';
  const delays = transaction.table(lockDelayTable);
  const isAfterFailover =
    isGlobal(transaction, write.key) && delays.get(ALL_GLOBAL_KEYS) !== undefined;
  if (isAfterFailover || delays.get(write.key) !== undefined) return 'delayed';
  const isTaken = holder === '';
  writeKv(transaction, write, {
    session: session.id,
    lockIndex: isTaken ? lockIndex + 1 : lockIndex,
  });
  if (isTaken) transaction.table(lockTable).put({ key: write.key, session: session.id });
  return 'locked';
}

/**
 * Writes a pair and releases its lock.
 *
 * @returns whether the session had the lock; if not, nothing is written.
 */
export function releaseKv(
  transaction: StateTransaction,
  { session, ...write }: LockWrite,
): boolean | CommandFailure {
  if (session === '') return commandFailure('INVALID', 'missing session');
  const existing = transaction.table(kvTable).get(write.key);
  if (existing === undefined || existing.session === '') return false;
  if (tableKey(existing.session) !== tableKey(session)) return false;
  unlock(transaction, write);
  return true;
}

/**
 * Releases or deletes all keys that an ended session had locked, depending on the session's
 * behaviour. Nobody can lock these keys during the lock delay, so that the former owner has time to
 * notice. Yields once for each key.
 */
export function* loseLocks(transaction: StateTransaction, session: Session): Generator<undefined> {
  const held = transaction.table(lockTable).entriesBy('session', tableKey(session.id));
  for (const { key } of held.map(({ value }) => value)) {
    const pair = transaction.table(kvTable).get(key);
    const isDeleted = session.isDeletingKeys && deleteHeld(transaction, key);
    if (!isDeleted && session.isDeletingKeys) noteUnlocked(transaction, key);
    if (!isDeleted && pair !== undefined) unlock(transaction, pair);
    delayLock(transaction, key, session);
    yield;
  }
}

/**
 * Starts lock delays after a backup has replaced the state, so that owners whose locks are missing
 * in the backup have time to notice. Delays that were running before the restore start again.
 * Yields once for each key.
 */
export function* delayLostLocks(
  transaction: StateTransaction,
  former: State,
): Generator<undefined> {
  const delays = transaction.table(lockDelayTable);
  for (const { value } of treeOf(former, lockDelayTable).entries('')) {
    delays.put({ ...value, modifyIndex: transaction.index });
    yield;
  }
  const locks = transaction.table(lockTable);
  for (const { value } of treeOf(former, lockTable).entries('')) {
    yield;
    if (locks.get(value.key)?.session === value.session) continue;
    const session = treeOf(former, sessionTable).get(tableKey(value.session));
    if (session !== undefined) delayLock(transaction, value.key, session);
  }
}

/**
 * Deletes a key that was locked. @returns false for a global key that cannot be deleted at the
 * moment.
 */
function deleteHeld(transaction: StateTransaction, key: ByteString): boolean {
  if (isGlobal(transaction, key)) return deleteLocked(transaction, key);
  deleteKv(transaction, key);
  return true;
}

const NUMBER = 23;

/**
 * A request for a lock. It names the datacenter whose log contains the command, because only the
 * primary may lock global keys.
 */
export interface LockRequest extends LockWrite {
  readonly datacenter: string;
}

const lockWriteCodec: Codec<LockRequest> = messageCodec<LockRequest>({
  key: nested(1, keyCodec),
  value: nested(2, ownBytesCodec),
  flags: wide(3, 4),
  session: text(5),
  datacenter: text(6),
});

/**
 * Writes a pair and takes its lock. Answers false, and writes nothing, if another session holds the
 * lock or the key is in a lock delay.
 */
export const acquireKvCommand: Command<'kv-acquire', LockRequest, boolean> = defineCommand({
  type: 'kv-acquire',
  number: NUMBER,
  operation: 1,
  growth: lockGrowth,
  format: () => 2,
  body: sharedBody(1, lockWriteCodec),
  reduce(transaction, request) {
    // Check that this is the primary before looking up the session, because only the primary has
    // the sessions that lock global keys.
    const refusal = isGlobal(transaction, request.key)
      ? refuseElsewhere(transaction, request.datacenter)
      : refuseReadOnly(transaction, request.key);
    if (refusal !== undefined) return refusal;
    const outcome = acquireKv(transaction, request);
    if (typeof outcome !== 'string') return outcome;
    return publishIf(outcome === 'locked', transaction, request);
  },
});

/** Writes a pair and releases its lock. Answers false if the session does not hold the lock. */
export const releaseKvCommand: Command<'kv-release', LockRequest, boolean> = defineCommand({
  type: 'kv-release',
  number: NUMBER,
  operation: 2,
  growth: lockGrowth,
  format: () => 2,
  body: sharedBody(2, lockWriteCodec),
  reduce(transaction, request) {
    const outcome = refuseReadOnly(transaction, request.key) ?? releaseKv(transaction, request);
    return typeof outcome === 'boolean' ? publishIf(outcome, transaction, request) : outcome;
  },
});

/** Sends a global key that was written under a lock to all datacenters. */
function publishIf(
  isWritten: boolean,
  transaction: StateTransaction,
  request: LockRequest,
): boolean | CommandFailure {
  if (!isWritten || !isGlobal(transaction, request.key)) return isWritten;
  return publishLocked(transaction, request, request.datacenter) ?? true;
}

/** A client's request to take or release a lock. */
export type LockCommand = Tagged<typeof acquireKvCommand | typeof releaseKvCommand>;
