import { tableKey } from '../../../store/byte-string.js';
import { type State, treeOf } from '../../../store/state.js';
import { withoutLoweringNote } from '../catalog/lowered-checks.js';
import { nodeTable } from '../catalog/table.js';
import type { TxnItem, TxnOperation } from './messages.js';
import { txnError } from './txn-error.js';

/**
 * The operations that the leader logs for one of a caller. A write means the node with the given
 * name, but the reducer prefers the id, and old logs must keep their results. So a `cas` with both
 * gets a guard before it, which tests the node of that name within the same transaction.
 */
export function loggedOperations(
  operation: TxnOperation,
  state: State | undefined,
): readonly TxnOperation[] {
  const { verb, node, check } = operation;
  if (check !== undefined) return [{ ...operation, check: withoutLoweringNote(check) }];
  if (node === undefined || node.node === '') return [operation];
  const byName = { ...operation, node: { ...node, id: '' } };
  if (isRemoval(verb)) return [byName];
  if (!isGuarded(operation)) return [operation];
  const { modifyIndex } = node;
  const named = state && treeOf(state, nodeTable).get(tableKey(node.node));
  // The first creates the node if its name is free, and the second gives it its id if that is free.
  if (modifyIndex === 0) return [byName, operation];
  // A free name: the node with this id is renamed, if it has the index.
  if (named === undefined) return [operation, { ...operation, verb: 'get' }];
  // Writing the stored node again changes nothing, and fails if the index is another one.
  return [
    { ...operation, node: { ...named, modifyIndex } },
    { ...operation, verb: 'set' },
  ];
}

/** Turns the result of the logged operations into that of the caller's `operations`. */
export function withoutGuards(
  items: readonly TxnItem[],
  operations: readonly TxnOperation[],
): readonly TxnItem[] {
  if (!operations.some(isGuarded)) return items;
  const origins = operations.flatMap((operation, at) => (isGuarded(operation) ? [at, at] : [at]));
  const errors = new Map<number, TxnItem>();
  for (const { operationIndex, what } of items.flatMap(({ error }) => error ?? [])) {
    const at = origins[operationIndex] ?? operationIndex;
    if (!errors.has(at)) errors.set(at, txnError(at, what));
  }
  if (errors.size > 0) return [...errors.values()];
  // Each logged operation on a node, except a removal, has answered with one node.
  const isShown = operations
    .filter(({ node, verb }) => node !== undefined && !isRemoval(verb))
    .flatMap((operation) => (isGuarded(operation) ? [false, true] : [true]));
  return items.filter(({ node }) => node === undefined || isShown.shift());
}

function isGuarded({ verb, node }: TxnOperation): boolean {
  return verb === 'cas' && node !== undefined && node.node !== '' && node.id !== '';
}

function isRemoval(verb: string): boolean {
  return verb === 'delete' || verb === 'delete-cas';
}
