import { covers, isSameVersion, type WriteOperation } from '@konsul/replicator/core';
import type { AclDemand, AclVerdict } from '../../request/access-rule.js';
import type { State } from '../../store/state.js';
import { isSame } from '../../store/structural-equality.js';
import { kindNamed } from '../config-entries/kinds.js';
import { roleOf } from '../federation/table.js';
import { rolloutIn } from './claims.js';
import { itemTypeOf } from './item-types.js';
import { isActive, type RolloutChange, type RolloutRecord } from './model.js';
import { findRollout, itemsOf } from './records.js';

export const operatorRead: AclDemand = { resource: 'operator', name: '', access: 'read' };
export const operatorWrite: AclDemand = { resource: 'operator', name: '', access: 'write' };
const managing: AclDemand = { resource: 'acl', name: '', access: 'write' };

/** The rights needed to read or write the item of a change. They follow from its names. */
export function changeDemands(
  { key, name, formerName }: RolloutChange,
  access: 'read' | 'write',
): readonly AclDemand[] {
  const type = itemTypeOf(key);
  if (type === 'key') return [{ resource: 'key', name: key, access }];
  if (type !== 'config-entry') return [{ resource: 'acl', name: '', access }];
  // Entries are found regardless of letter case, but access rules apply to the exact name.
  return [name, formerName || name].flatMap((one) => {
    const at = one.indexOf('/');
    return kindNamed(one.slice(0, at))?.[access](one.slice(at + 1)) ?? [managing];
  });
}

/** Whether a caller may read all items of a rollout. */
export function mayRead({ changes }: RolloutRecord, may: AclVerdict): boolean {
  return changes.every((change) => changeDemands(change, 'read').every(may));
}

/**
 * The rights needed to pause, continue or abort a rollout: those to write its items. While it is
 * active, `operator:write` is enough, too. After its end, `abort` writes the items.
 */
export function steerDemands(rollout: RolloutRecord, may: AclVerdict): readonly AclDemand[] {
  if (isActive(rollout) && may(operatorWrite)) return [];
  return rollout.changes.flatMap((change) => changeDemands(change, 'write'));
}

/**
 * The rights that the primary demands when another datacenter sends it the record of a rollout;
 * undefined: the operation writes something else.
 *
 * The primary writes the values later in its own name, so a start needs the rights to write them.
 *
 * @param demandsOf The rights needed for an operation on any other item.
 */
export function recordDemands(
  operation: WriteOperation,
  { state, may }: { readonly state: State; readonly may: AclVerdict },
  demandsOf: (operation: WriteOperation) => readonly AclDemand[],
): readonly AclDemand[] | undefined {
  const record = rolloutIn(operation);
  if (record === undefined || operation.type !== 'set') return undefined;
  const { key, expected } = operation;
  if (expected === 'absent' && record.state === 'open' && record.openWaveCount === 0) {
    return record.changes.flatMap(({ key, isDeletion, value }) =>
      demandsOf(isDeletion ? { type: 'delete', key } : { type: 'set', key, kind: 0, value }),
    );
  }
  if (expected === undefined || expected === 'absent') return [managing];
  const held = findRollout(state, record.id);
  const version = itemsOf(state).head(key)?.version;
  if (held !== undefined && version !== undefined && isSameVersion(version, expected)) {
    return isSteered(held, record) ? steerDemands(held, may) : [managing];
  }
  // The sender's copy is outdated. Its write will be refused as a conflict, so it needs no right.
  return covers(roleOf(state).line, expected) ? [] : [managing];
}

/** Whether an operator's pause, continue or abort leads from one record to the other. */
function isSteered(held: RolloutRecord, next: RolloutRecord): boolean {
  if (next.state === 'reverted') return held.state === 'done';
  if (!isActive(held)) return false;
  if (next.state === 'aborted') return true;
  const indexes = { createIndex: 0, modifyIndex: 0 };
  return (
    isActive(next) && isSame({ ...held, ...indexes }, { ...next, state: held.state, ...indexes })
  );
}
