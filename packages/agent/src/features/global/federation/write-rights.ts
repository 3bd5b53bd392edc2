import type { WriteOperation } from '@konsul/replicator/core';
import { commandCodec, isMalformed } from '@konsul/replicator/wire';
import { demandAll } from '../../../kit/access-rules.js';
import type { AccessRule, AclDemand, AclPermissions } from '../../../request/access-rule.js';
import type { State } from '../../../store/state.js';
import type { GlobalKind } from '../../global-kind.js';
import { globalItemsOf } from './global-items.js';
import { demandGlobally, globalPermissions } from './global-rights.js';
import { homeIn } from './home.js';
import { localAccessorHook } from './hooks.js';
import { globalKindsOf } from './kinds.js';
import type { FederationRequest, FederationWriteCall } from './messages.js';
import { kindOf } from './replace-items.js';

/** A call of a member to the primary, whose handler checks the member's seals. */
export type VouchedCall = Pick<FederationWriteCall, 'from' | 'vouchedFor'>;

const managing: AclDemand = { resource: 'acl', name: '', access: 'write' };

/**
 * Makes the primary judge a forwarded write by the caller's rights in the home. A write that the home
 * has vouched for passes; the handler checks by the call's seals that it really comes from there.
 */
export function byRightsAtHome<Call extends VouchedCall, Response>(
  rule: AccessRule<Call, Response>,
): AccessRule<Call, Response> {
  return {
    ...rule,
    authorise: (call, state, may) =>
      isVouched(call, state) ? undefined : rule.authorise(call, state, globalPermissions(may)),
  };
}

/** Whether the home has checked the rights for a write. No other datacenter's word counts. */
function isVouched({ from, vouchedFor }: VouchedCall, state: State): boolean {
  return vouchedFor !== undefined && from === homeIn(state);
}

/**
 * The `vouchedFor` of a call that a datacenter sends for a caller. The home vouches only for its local
 * tokens. The primary checks global ones itself, because it may hold a revocation that the home lacks.
 */
export function voucherFor(state: State, datacenter: string, token: string): string | undefined {
  if (homeIn(state) !== datacenter) return undefined;
  return state.hooks.only(localAccessorHook)?.(state, token);
}

/** The accessor id of the token that the home has vouched for, as a part of a write's author. */
export function vouchedAuthor(call: VouchedCall, state: State): { readonly accessorId?: string } {
  return isVouched(call, state) && call.vouchedFor ? { accessorId: call.vouchedFor } : {};
}

/**
 * Changes of the federation need rights that are valid in all datacenters. Otherwise an operator
 * with rights in only one datacenter could make that datacenter the primary.
 */
export const decidingRule: AccessRule<FederationRequest, never> = demandGlobally(() => [
  { resource: 'operator', name: '', access: 'write' },
]);

/**
 * Like {@link decidingRule}, but lets the home ask for its role. Its operators may have local tokens,
 * which the primary does not know. The handler checks the request's seals.
 */
export const actingRule: AccessRule<FederationRequest, never> = {
  ...decidingRule,
  authorise(request, state, may) {
    const { action, datacenter, seals } = request;
    const isByHome = action === 'switch' && datacenter === homeIn(state) && seals !== undefined;
    return isByHome ? undefined : decidingRule.authorise(request, state, may);
  },
};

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
