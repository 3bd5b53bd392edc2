import type { WriteOperation } from '@konsul/replicator/core';
import { commandCodec, isMalformed } from '@konsul/replicator/wire';
import {
  type AccessRule,
  type AclDemand,
  type AclVerdict,
  demandAll,
} from '../../../request/access-rule.js';
import { type State, treeOf } from '../../../store/state.js';
import { globalTokenKey, tokenTable } from '../../access/acl/table.js';
import { recordDemands } from '../../governance/rollouts/rights.js';
import { GlobalItems, stateReader } from './global-items.js';
import { globalKinds } from './kinds.js';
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
  may: AclVerdict,
): readonly AclDemand[] {
  if (operation.type === 'check') return [];
  if (operation.type === 'delete-prefix') {
    const { prefix } = operation;
    return kindOf(globalKinds, prefix)?.treeDemands?.(prefix) ?? [managing];
  }
  const ofRollout = recordDemands(operation, { state, may }, (one) => demandsOf(one, state, may));
  if (ofRollout !== undefined) return ofRollout;
  const { key } = operation;
  const held = new GlobalItems(globalKinds, stateReader(state)).get(key)?.value;
  if (operation.type === 'set') {
    const before = held === undefined ? [] : itemDemands(key, held);
    return [...before, ...itemDemands(key, operation.value, true)];
  }
  if (held !== undefined) return isOwnLogin(key, state, may) ? [] : itemDemands(key, held);
  // If the item is missing, a deletion that expects a certain version is refused as a conflict
  // anyway, so it needs no right.
  return operation.expected === undefined ? itemDemands(key, undefined) : [];
}

/**
 * The rights needed to write one item. An item that this release cannot decode may contain
 * anything, so writing it needs `acl:write`.
 */
function itemDemands(
  key: string,
  value: Uint8Array | undefined,
  isNew = false,
): readonly AclDemand[] {
  const kind = kindOf(globalKinds, key);
  const isRead = value === undefined || kind?.objectionTo(key, value) === undefined;
  const own = isRead ? kind?.writeDemands?.(key, value) : undefined;
  if (own === undefined) return [managing];
  return isNew && value ? [...own, ...(kind?.referenceDemands?.(value) ?? [])] : own;
}

/** Whether the caller wants to delete the token of its own login, which is a logout. */
function isOwnLogin(key: string, state: State, { bearer }: AclVerdict): boolean {
  if (bearer === undefined || key !== globalTokenKey(bearer.accessorId)) return false;
  return (treeOf(state, tokenTable).get(key)?.authMethod ?? '') !== '';
}
