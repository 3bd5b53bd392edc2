import { unreachable } from '@konsul/runtime/core/internal';
import { tableKey } from '../../../store/byte-string.js';
import type { StateTransaction } from '../../../store/state-transaction.js';
import { ensureCheck } from '../catalog/checks.js';
import { checkTable } from '../catalog/table.js';
import { checkOfInstance, holdersAgainst, registeredAs } from './holders.js';
import { putInstance, removeInstance } from './listing.js';
import { type Change, canBringBack, type Instance } from './model.js';
import { nodeFailure } from './register.js';

type ChangeOf<Type> = Extract<Change, { readonly type: Type }>;

/** Applies a change of the leader, unless it is void. */
export function applyChange(
  transaction: StateTransaction,
  change: Change,
  datacenter: string,
): void {
  if (change.type === 'external') {
    setExternalResult(transaction, change);
  } else if (change.type === 'restore') {
    restore(transaction, change.instance, datacenter);
  } else {
    const known = registeredAs(transaction, change);
    if (known !== undefined) changeInstance(transaction, known, change, datacenter);
  }
}

function changeInstance(
  transaction: StateTransaction,
  known: Instance,
  change: ChangeOf<'result' | 'hide' | 'forget'>,
  datacenter: string,
): void {
  switch (change.type) {
    case 'result':
      putInstance(transaction, withResult(known, change), datacenter);
      break;
    case 'hide': {
      const isCritical = known.checks.some(({ status }) => status === 'critical');
      if (known.hidden !== undefined || !isCritical) break;
      const hidden = { atWallMs: change.atWallMs, isBySetting: change.isBySetting };
      putInstance(transaction, { ...known, hidden }, datacenter);
      break;
    }
    case 'forget':
      if (known.hidden !== undefined) removeInstance(transaction, known);
      break;
    default:
      unreachable(change);
  }
}

function withResult(known: Instance, change: ChangeOf<'result'>): Instance {
  const { status, output, isSilent } = change;
  const before = checkOfInstance(known, change.checkId);
  if (before === undefined) return known;
  const checks = known.checks.map((check) =>
    check === before ? { ...check, status, output, isSilent } : check,
  );
  const isBack = known.hidden && status !== 'critical' && canBringBack(before, known.hidden);
  return { ...known, checks, hidden: isBack ? undefined : known.hidden };
}

function restore(transaction: StateTransaction, instance: Instance, datacenter: string): void {
  if (nodeFailure(transaction, instance) !== undefined) return;
  for (const holder of holdersAgainst(transaction, instance)) {
    removeInstance(transaction, holder.instance);
  }
  putInstance(transaction, { ...instance, registrationIndex: transaction.index }, datacenter);
}

function setExternalResult(transaction: StateTransaction, change: ChangeOf<'external'>): void {
  const { node, checkId, modifyIndex, status, output } = change;
  const check = transaction.table(checkTable).get(tableKey(node, checkId));
  if (check?.modifyIndex !== modifyIndex) return;
  ensureCheck(transaction, check.node, { ...check, status, output });
}
