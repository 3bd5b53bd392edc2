import type { ByteString } from '../../../store/byte-string.js';
import { type State, treeOf } from '../../../store/state.js';
import { StateTransaction } from '../../../store/state-transaction.js';
import type { GlobalKind } from '../../global-kind.js';
import { kindOf } from './replace-items.js';
import { type StagedItem, stagedTable } from './table.js';

/**
 * A value that this datacenter temporarily serves in place of the federation's value, during a
 * rollout.
 */
export interface Staging {
  readonly key: ByteString;
  /** The value to show, which must be valid for its kind; undefined: the item appears deleted. */
  readonly value: Uint8Array | undefined;
  /** The id of the rollout that the value belongs to. */
  readonly owner: string;
}

/**
 * Writes a rollout's value into the ordinary table of its kind, and saves the federation's value in
 * `stagedTable`. Readers and blocking queries then need no knowledge of rollouts, and replication
 * sees no change. Does nothing if the item is already staged.
 */
export function stageItem(
  transaction: StateTransaction,
  kinds: readonly GlobalKind[],
  { key, value, owner }: Staging,
): void {
  const kind = kindOf(kinds, key);
  const staged = transaction.table(stagedTable);
  if (kind === undefined || staged.get(key) !== undefined) return;
  const row = transaction.table(kind.table).get(key) as { modifyIndex?: number } | undefined;
  staged.put({
    key,
    kind: kind.number,
    owner,
    isAbsent: row === undefined,
    value: row === undefined ? new Uint8Array(0) : kind.encode(row),
    modifyIndex: row?.modifyIndex ?? 0,
  });
  if (value === undefined) kind.delete(transaction, key);
  else kind.put(transaction, key, value);
}

/** Removes a staged value, so that readers see the federation's value again. */
export function unstageItem(
  transaction: StateTransaction,
  kinds: readonly GlobalKind[],
  { key, isAbsent, value }: StagedItem,
): void {
  const kind = kindOf(kinds, key);
  if (isAbsent) kind?.delete(transaction, key);
  else kind?.put(transaction, key, value);
  transaction.table(stagedTable).delete(key);
}

/**
 * The state with the federation's values in place of the staged ones below these prefixes. Global
 * writes are planned on it, so that a staged value never leaks into them.
 */
export function withoutStaged(
  state: State,
  kinds: readonly GlobalKind[],
  prefixes: readonly ByteString[] = [''],
): State {
  const staged = treeOf(state, stagedTable);
  if (staged.size === 0) return state;
  // The index differs from that of every real change, and from that of a dry run.
  const transaction = new StateTransaction(state, Number.MAX_SAFE_INTEGER - 1);
  for (const prefix of prefixes) {
    for (const { value } of staged.entries(prefix)) unstageItem(transaction, kinds, value);
  }
  return transaction.commit().state;
}
