import { isSameValue, type Version, type WriteOperation } from '@konsul/replicator/core/internal';
import type { State } from '../../../store/state.js';
import { StateTransaction } from '../../../store/state-transaction.js';
import { globalItemsOf } from '../../global/federation/global-items.js';
import { globalKindsOf } from '../../global/federation/kinds.js';
import { kindOf } from '../../global/federation/replace-items.js';
import {
  DRY_RUN_INDEX,
  type Plan,
  type PlanInput,
  targetsOf,
  writesBetween,
} from '../../global/federation/requests/plan.js';
import { type Claim, firstClaim } from './claims.js';
import { describeItem } from './item-types.js';
import type { RolloutChange } from './model.js';
import { progressOf } from './progress.js';
import { takenBack, updateOperation } from './records.js';

/**
 * Returns the further operations that carry a denial into the rollout of its item, if there is one. The denial
 * enters the rollout's old and new value, in the same write as the item. So it holds in every wave,
 * and whether the rollout ends, halts or is reverted.
 *
 * @param plan the denial's effect on the federation's value. It has one subject.
 * @param version the version that the write will get.
 */
export function withDenial(
  { state, subjects, operations }: Plan & PlanInput,
  deny: (transaction: StateTransaction) => void,
  version: Version,
): readonly WriteOperation[] {
  const claim = firstClaim(state, targetsOf(subjects));
  if (claim === undefined) return [];
  const { rollout, change } = claim;
  const value = deniedValue(state, change, deny);
  if (operations.length === 0 && isSameValue(value, change.value)) return [];
  // Write the item even if the denial leaves it as it is: a datacenter stages a rollout's value anew
  // only when the item gets a new version.
  const repeated = operations.length === 0 ? writesBetween(state, state, [change.key]) : [];
  const written = [...operations, ...repeated].find((one) => one.type === 'set');
  // If somebody else has written the item, leave the base: the rollout must still notice and halt.
  const isRebased = written !== undefined && progressOf(globalItemsOf(state), change) === 'base';
  const rebased = isRebased ? { base: version, before: written.value } : {};
  const denied = { ...change, ...rebased, isDeletion: false, value };
  const changes = rollout.changes.map((one) => (one.key === change.key ? denied : one));
  return [...repeated, updateOperation(state, { ...rollout, changes })];
}

function deniedValue(
  state: State,
  { key, isDeletion, value }: RolloutChange,
  deny: (transaction: StateTransaction) => void,
): Uint8Array {
  const kind = kindOf(globalKindsOf(state), key);
  // No datacenter of this release serves or writes a value that it cannot read.
  if (kind === undefined || (!isDeletion && kind.problemOf(key, value) !== undefined)) return value;
  const transaction = new StateTransaction(state, DRY_RUN_INDEX);

  if (isDeletion) kind.delete(transaction, key);
  else kind.put(transaction, key, value);
  deny(transaction);
  return kind.encode(transaction.table(kind.table).get(key));
}

/** The write that aborts a rollout which is in the way of a denial. */
export function abortFor(state: State, { rollout, change }: Claim, nowMs: number): WriteOperation {
  const reason = `a denial had to change ${describeItem(change)}`;
  return updateOperation(state, takenBack(rollout, { state: 'aborted', reason, endedAtMs: nowMs }));
}
