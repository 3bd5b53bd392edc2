import type { WriteOperation } from '@konsul/replicator/core';
import { commandCodec, isMalformed } from '@konsul/replicator/wire';
import {
  type AccessRule,
  type AclDemand,
  type AclPermissions,
  demandAll,
} from '../../../request/access-rule.js';
import type { GlobalKind } from '../../../request/global-kind.js';
import type { State } from '../../../store/state.js';
import { globalItemsOf } from './global-items.js';
import { globalKindsOf } from './kinds.js';
import type { FederationWriteCall } from './messages.js';
import { kindOf } from './replace-items.js';

const managing: AclDemand = { resource: 'acl', name: '', access: 'write' };

/**
 * The rights that a global write needs in this datacenter, even if another datacenter forwarded it.
 * They depend only on the written items, because the forwarding datacenter could claim anything and
 * may have no access control. A write-back needs only `acl:write`, with which the caller could give
 * itself every other right.
 */
export const globalWriteRule: AccessRule<FederationWriteCall, never> = demandAll(
  ({ command, isWriteBack }, state, may) => {
    if (isWriteBack === true) return [managing];
    const read = commandCodec.decode(command);
    // The endpoint itself refuses malformed commands.
    if (isMalformed(read) || read.action.type !== 'write') return [];
    return read.action.operations.flatMap((operation) => demandsOf(operation, state, may));
  },
);

/** The rights that one operation of a global write needs. */
export function demandsOf(
  operation: WriteOperation,
  state: State,
  may: AclPermissions,
): readonly AclDemand[] {
  if (operation.type === 'check') return [];
  if (operation.type === 'delete-prefix') {
    const { prefix } = operation;
    return kindOf(globalKindsOf(state), prefix)?.treeDemands?.(prefix) ?? [managing];
  }
  const { key } = operation;
  const kind = kindOf(globalKindsOf(state), key);
  const special = kind?.operationDemands?.(operation, { state, may }, (one) =>
    demandsOf(one, state, may),
  );
  if (special !== undefined) return special;
  const held = globalItemsOf(state).get(key)?.value;
  if (operation.type === 'set') {
    const before = held === undefined ? [] : itemDemands(kind, key, held);
    return [...before, ...itemDemands(kind, key, operation.value, true)];
  }
  if (held !== undefined) return itemDemands(kind, key, held);
  // If the item is missing, a deletion that expects a certain version is refused as a conflict
  // anyway, so it needs no right.
  return operation.expected === undefined ? itemDemands(kind, key, undefined) : [];
}

/**
 * The rights needed to write one item. An item that this release cannot decode may contain
 * anything, so writing it needs `acl:write`.
 */
function itemDemands(
  kind: GlobalKind | undefined,
  key: string,
  value: Uint8Array | undefined,
  isNew = false,
): readonly AclDemand[] {
  const isRead = value === undefined || kind?.problemOf(key, value) === undefined;
  const own = isRead ? kind?.writeDemands?.(key, value) : undefined;
  if (own === undefined) return [managing];
  return isNew && value ? [...own, ...(kind?.referenceDemands?.(value) ?? [])] : own;
}
