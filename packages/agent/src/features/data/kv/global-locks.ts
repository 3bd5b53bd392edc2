import { hasElections, itemKinds, type WriteOperation } from '@konsul/replicator/core/internal';
import type { ByteString } from '../../../store/byte-string.js';
import { type Command, defineCommand } from '../../../store/command.js';
import { type CommandFailure, commandFailure } from '../../../store/command-failure.js';
import { messageCodec } from '../../../store/message.js';
import type { StateTransaction } from '../../../store/state-transaction.js';
import type { AppliedChange } from '../../global/federation/hooks.js';
import { globalKindsOf } from '../../global/federation/kinds.js';
import { reduceFederation } from '../../global/federation/reduce.js';
import { currentRole } from '../../global/federation/table.js';
import { LOCK_DELAY_MAX_MS, lockDelayTable } from '../sessions/lock-delays.js';
import { GLOBAL_PREFIX, globalKeys, globalValue } from './global-keys.js';
import type { KvWrite } from './pairs.js';

/** The name of the lock delay that covers all global keys. No key is empty. */
export const ALL_GLOBAL_KEYS: ByteString = '';

/**
 * Delays all locks on global keys after a failover. The new primary does not know the locks of the
 * old one, so it gives their holders the longest lock delay to notice the loss. Secondaries begin
 * the delay too, since a switch may make them the primary before it is over. They cannot tell a
 * failover from a switch between two other datacenters.
 */
export function delayLocksAfterFailover(
  transaction: StateTransaction,
  { action, before }: AppliedChange,
): void {
  const { record } = currentRole(transaction);
  if (!hasElections(record) || before.record?.primary === record?.primary) return;
  const isSwitch =
    action.type === 'lead' ? action.isPlanned : before.freeze?.to === record?.primary;
  if (!isSwitch) delayGlobalLocks(transaction);
}

function delayGlobalLocks(transaction: StateTransaction): void {
  const delay = {
    key: ALL_GLOBAL_KEYS,
    delayMs: LOCK_DELAY_MAX_MS,
    modifyIndex: transaction.index,
  };
  transaction.table(lockDelayTable).put(delay);
}

/** Ends the locks on global keys in a primary that may have been replaced without hearing of it. */
export const endGlobalLocksCommand: Command<
  'end-global-locks',
  Record<string, never>
> = defineCommand({
  type: 'end-global-locks',
  number: 66,
  growth: 'none',
  format: () => 4,
  body: messageCodec<Record<string, never>>({}),
  reduce(transaction) {
    globalKeys.follow?.(transaction);
    delayGlobalLocks(transaction);
    return undefined;
  },
});

/** Whether a key belongs to the federation, and not to this datacenter alone. */
export function isGlobal(transaction: StateTransaction, key: ByteString): boolean {
  return key.startsWith(GLOBAL_PREFIX) && currentRole(transaction).record !== undefined;
}

/**
 * Refuses locks of global keys unless this datacenter is the primary: only the primary has the
 * sessions and locks for them.
 */
export function refuseElsewhere(
  transaction: StateTransaction,
  datacenter: string,
): CommandFailure | undefined {
  const { record } = currentRole(transaction);
  if (record === undefined || record.primary === datacenter) return undefined;
  return commandFailure(
    'INVALID',
    `keys below ${GLOBAL_PREFIX} are locked in the primary datacenter: use ?dc=${record.primary} and a session of it`,
  );
}

/**
 * Sends data that was written under a lock to the other datacenters. The lock itself stays in the
 * primary, where its session is. If another datacenter becomes the primary, it begins without
 * locks.
 *
 * @param datacenter The datacenter that applies this log entry.
 */
export function publishLocked(
  transaction: StateTransaction,
  { key, flags, value }: KvWrite,
  datacenter: string,
): CommandFailure | undefined {
  const kind = itemKinds.kv;
  const operation = { type: 'set', key, kind, value: globalValue(flags, value) } as const;
  return publish(transaction, [operation], datacenter);
}

/**
 * Deletes a global key because the session that locked it has ended.
 *
 * @returns false if that is impossible at the moment.
 */
export function deleteLocked(transaction: StateTransaction, key: ByteString): boolean {
  // Only the primary has locks on global keys, so the datacenter that applies this entry must be
  // the primary.
  const datacenter = currentRole(transaction).record?.primary ?? '';
  return publish(transaction, [{ type: 'delete', key }], datacenter) === undefined;
}

/** Writes global data directly into the log of the primary. */
export function publish(
  transaction: StateTransaction,
  operations: readonly WriteOperation[],
  datacenter: string,
): CommandFailure | undefined {
  const action = { type: 'write', claim: undefined, id: undefined, operations } as const;
  const command = { action, random: '', pool: [] };
  const { refusal, objection } = reduceFederation(transaction, globalKindsOf(transaction), {
    datacenter,
    command,
  });
  if (refusal === undefined) return undefined;
  return (
    refuseElsewhere(transaction, datacenter) ??
    commandFailure(
      'INVALID',
      objection ?? `global data cannot be written now (${refusal}); try again`,
    )
  );
}
