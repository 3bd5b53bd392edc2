import { covers, isSameVersion, type WriteOperation } from '@konsul/replicator/core/internal';
import type { AclDemand, AclPermissions } from '../../../request/access-rule.js';
import type { State } from '../../../store/state.js';
import { isSame } from '../../../store/structural-equality.js';
import { globalItemsOf } from '../../global/federation/global-items.js';
import { roleOf } from '../../global/federation/table.js';
import { kindNamed } from '../../mesh/config-entries/kinds.js';
import { rolloutIn } from './claims.js';
import { itemTypeOf } from './item-types.js';
import {
  changeWithoutValues,
  isActive,
  type RolloutChange,
  type RolloutRecord,
  withoutValues,
} from './model.js';
import { findRollout } from './records.js';

export const operatorRead: AclDemand = { resource: 'operator', name: '', access: 'read' };
export const operatorWrite: AclDemand = { resource: 'operator', name: '', access: 'write' };
const managing: AclDemand = { resource: 'acl', name: '', access: 'write' };

/**
 * The rights needed to read or write the item that a change concerns. They depend on the item's new
 * and former names.
 */
export function changeDemands(
  { key, name, formerName }: RolloutChange,
  access: 'read' | 'write',
): readonly AclDemand[] {
  const type = itemTypeOf(key);
  if (type === 'key') return [{ resource: 'key', name: key, access }];
  if (type !== 'config-entry') return [{ resource: 'acl', name: '', access }];
  // Demand the right for both the new and the former name of a config entry. They may differ in
  // letter case: lookups ignore case, but access rules do not.
  return [name, formerName || name].flatMap((one) => {
    const at = one.indexOf('/');
    return kindNamed(one.slice(0, at))?.[access](one.slice(at + 1)) ?? [managing];
  });
}

/** Whether a caller may read all items of a rollout. */
export function mayRead({ changes }: RolloutRecord, may: AclPermissions): boolean {
  return changes.every((change) => changeDemands(change, 'read').every(may));
}

/**
 * A rollout with only the values that a caller may see; the same object if nothing is hidden. A
 * key's values need the right to write it, as its history does: both may be secrets that were
 * overwritten or deleted to hide them from the key's readers.
 */
export function withVisibleValues<Record extends RolloutRecord>(
  rollout: Record,
  may: AclPermissions,
): Record {
  if (!mayRead(rollout, may)) return withoutValues(rollout);
  const isVisible = (change: RolloutChange): boolean =>
    itemTypeOf(change.key) !== 'key' || changeDemands(change, 'write').every(may);
  if (rollout.changes.every(isVisible)) return rollout;
  const changes = rollout.changes.map((one) => (isVisible(one) ? one : changeWithoutValues(one)));
  return { ...rollout, changes };
}

/**
 * The rights needed to pause, continue or abort a rollout: the rights to write its items. For an
 * active rollout, `operator:write` is an alternative. For an ended one it is not, because `abort`
 * then writes the items.
 */
export function steerDemands(rollout: RolloutRecord, may: AclPermissions): readonly AclDemand[] {
  if (isActive(rollout) && may(operatorWrite)) return [];
  return rollout.changes.flatMap((change) => changeDemands(change, 'write'));
}

/**
 * The rights that the primary demands when another datacenter sends it a rollout's record. Returns
 * undefined if the operation writes something else.
 *
 * Starting a rollout needs the rights to write its items, because the primary later writes them on
 * its own authority.
 *
 * @param demandsOf The rights needed for an operation on any other item.
 */
export function recordDemands(
  operation: WriteOperation,
  { state, may }: { readonly state: State; readonly may: AclPermissions },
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
  const version = globalItemsOf(state).head(key)?.version;
  if (held !== undefined && version !== undefined && isSameVersion(version, expected)) {
    return isSteered(held, record) ? steerDemands(held, may) : [managing];
  }
  // If the expected version is an earlier one from this primary's history, the sender only has an
  // outdated copy. Demand no right then, because the write will be refused as a conflict anyway.
  return covers(roleOf(state).line, expected) ? [] : [managing];
}

/**
 * Whether the change from `held` to `next` is one that an operator's pause, continue or abort would
 * make.
 */
function isSteered(held: RolloutRecord, next: RolloutRecord): boolean {
  if (next.state === 'reverted') return held.state === 'done';
  if (!isActive(held)) return false;
  if (next.state === 'aborted') return true;
  const indexes = { createIndex: 0, modifyIndex: 0 };
  return (
    isActive(next) && isSame({ ...held, ...indexes }, { ...next, state: held.state, ...indexes })
  );
}
