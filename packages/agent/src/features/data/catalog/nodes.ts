import type { TreeEntry } from '@konsul/runtime/tree';
import { type ByteString, tableKey } from '../../../store/byte-string.js';
import { type CommandFailure, commandFailure } from '../../../store/command-failure.js';
import { type Filtered, filteredOut, keep } from '../../../store/filtered.js';
import { listValues } from '../../../store/read-table.js';
import { type QueryAnswer, type State, tablesIndex, treeOf } from '../../../store/state.js';
import type { StateTransaction } from '../../../store/state-transaction.js';
import { isSame } from '../../../store/structural-equality.js';
import type { WatchSet } from '../../../store/watch-set.js';
import { awaitedNodeTable } from './awaited-nodes.js';
import { deleteCoordinates } from './coordinates.js';
import { nodeDeletedHook } from './hooks.js';
import type { CatalogNode, HealthCheck, NodeDefinition, NodeService } from './model.js';
import { SERF_CHECK_ID } from './reserved-names.js';
import { bumpServicesOfNode, settleService } from './service-indexes.js';
import { checkTable, nodeTable, serviceTable } from './table.js';

/**
 * Registers or updates a node. If the catalogue knows its id under another name, the node is
 * renamed, and everything registered under the old name is removed. Returns a failure if the name
 * is reserved by another node.
 */
export function ensureNode(
  transaction: StateTransaction,
  definition: NodeDefinition,
): CommandFailure | undefined {
  const named = transaction.table(nodeTable).get(tableKey(definition.node));
  const identified = nodeById(transaction, definition.id);
  const conflict = findConflict(transaction, definition, { named, identified });
  if (conflict !== undefined) return conflict;
  const existing = identified ?? named;
  const node: CatalogNode = {
    ...definition,
    createIndex: existing?.createIndex ?? transaction.index,
    modifyIndex: existing?.modifyIndex ?? transaction.index,
  };
  if (existing !== undefined && isSame(node, existing)) return undefined;
  if (identified !== undefined && identified.node !== definition.node) {
    deleteNode(transaction, identified.node);
    // If only the letter case differs, both names have the same key. Finish the deferred removal
    // now, or it would also remove records that are registered after this point.
    if (tableKey(identified.node) === tableKey(definition.node)) transaction.settle();
  }
  transaction.table(nodeTable).put({ ...node, modifyIndex: transaction.index });
  bumpServicesOfNode(transaction, definition.node);
  return undefined;
}

function nodeById(transaction: StateTransaction, id: string): CatalogNode | undefined {
  if (id === '') return undefined;
  return transaction.table(nodeTable).find('id', tableKey(id));
}

/**
 * Refuses a node name that belongs to another node. The name may be taken over if its current owner
 * has failed or was never in the gossip pool. It may also be taken over if the owner has no id,
 * unless the registration renames an existing node.
 */
function findConflict(
  transaction: StateTransaction,
  definition: NodeDefinition,
  known: { named: CatalogNode | undefined; identified: CatalogNode | undefined },
): CommandFailure | undefined {
  const { named, identified } = known;
  if (definition.id === '' || named === undefined) return undefined;
  const isRename = identified !== undefined && identified.node !== definition.node;
  if (identified !== undefined && !isRename) return undefined;
  if (named.id === definition.id || (named.id === '' && !isRename)) return undefined;
  const serfCheck = transaction.table(checkTable).get(tableKey(named.node, SERF_CHECK_ID));
  if (serfCheck === undefined || serfCheck.status === 'critical') return undefined;
  return commandFailure(
    'NODE_CONFLICT',
    `Node name ${definition.node} is reserved by node ${named.id} with name ${named.node} (${named.address})`,
  );
}

/**
 * Removes a node with everything registered on it, if the node exists. Its services and checks are
 * only scheduled for removal, since there may be very many of them. Code that reads them later in
 * the same transaction must call `settle` first.
 */
export function deleteNode(transaction: StateTransaction, name: string): void {
  const key = tableKey(name);
  if (!transaction.table(nodeTable).delete(key)) return;
  deleteCoordinates(transaction, name);
  transaction.table(awaitedNodeTable).delete(key);
  transaction.later(emptying(transaction, key));
  for (const react of transaction.hooks.of(nodeDeletedHook)) react(transaction, name);
}

/** Removes the checks and services of a node, one in each step. */
function* emptying(transaction: StateTransaction, node: ByteString): Generator<undefined> {
  const checks = transaction.table(checkTable);
  for (const { key } of firstOnes(checks, node)) {
    checks.delete(key);
    yield;
  }
  const services = transaction.table(serviceTable);
  for (const { key, value } of firstOnes(services, node)) {
    services.delete(key);
    settleService(transaction, value.service);
    yield;
  }
}

/** How many records are looked up at once. */
const FOUND_COUNT = 64;

/**
 * Yields the records of a node. The caller must remove each record before it takes the next,
 * because the scan restarts from the beginning.
 */
function* firstOnes<Value>(
  table: { scan(prefix: ByteString): Iterable<TreeEntry<Value>> },
  node: ByteString,
): Generator<TreeEntry<Value>> {
  for (;;) {
    const found: TreeEntry<Value>[] = [];
    for (const entry of table.scan(node)) {
      found.push(entry);
      if (found.length === FOUND_COUNT) break;
    }
    if (found.length === 0) return;
    yield* found;
  }
}

/** Every node, by name. */
export function listNodes(
  state: State,
  watch: WatchSet,
  filter?: (node: CatalogNode) => boolean,
): QueryAnswer<Filtered<CatalogNode>> {
  const { index, value } = listValues(state, nodeTable, watch);
  return { index, value: keep(value, filter) };
}

/** One node, by name or else by id. */
export function getNode(
  state: State,
  name: string,
  watch: WatchSet,
): QueryAnswer<CatalogNode | undefined> {
  const value =
    treeOf(state, nodeTable).getWatched(tableKey(name), watch) ??
    treeOf(state, nodeTable, 'id').getWatched(tableKey(name), watch);
  return { index: tablesIndex(state, nodeTable), value };
}

/**
 * A node with its services and checks. A node with very many of them is split over several dumps.
 */
export interface NodeDump {
  readonly node: CatalogNode;
  readonly services: readonly NodeService[];
  readonly checks: readonly HealthCheck[];
}

/** Every node with everything registered on it, by name. */
export function dumpNodes(state: State, watch: WatchSet): QueryAnswer<Filtered<NodeDump>> {
  watch.addPrefix(serviceTable.name, '');
  watch.addPrefix(checkTable.name, '');
  const entries = treeOf(state, nodeTable).entriesWatched('', watch);
  return {
    index: tablesIndex(state, nodeTable, serviceTable, checkTable),
    value: dumpsOf(state, entries),
  };
}

/** The most services, and the most checks, in one dump. */
const DUMPED_COUNT_MAX = 100;

function* dumpsOf(
  state: State,
  nodes: Iterable<{ readonly key: ByteString; readonly value: CatalogNode }>,
): Generator<NodeDump | typeof filteredOut> {
  for (const { key, value: node } of nodes) {
    const services = treeOf(state, serviceTable).entries(key)[Symbol.iterator]();
    const checks = treeOf(state, checkTable).entries(key)[Symbol.iterator]();
    let isMore = true;
    for (let count = 0; isMore; count += 1) {
      const dump = {
        node,
        services: yield* nextValues(services),
        checks: yield* nextValues(checks),
      };
      isMore = Math.max(dump.services.length, dump.checks.length) === DUMPED_COUNT_MAX;
      if (count === 0 || dump.services.length + dump.checks.length > 0) yield dump;
    }
  }
}

function* nextValues<Value>(
  entries: Iterator<{ readonly value: Value }>,
): Generator<typeof filteredOut, readonly Value[]> {
  const values: Value[] = [];
  while (values.length < DUMPED_COUNT_MAX) {
    const next = entries.next();
    if (next.done === true) break;
    values.push(next.value.value);
    yield filteredOut;
  }
  return values;
}
