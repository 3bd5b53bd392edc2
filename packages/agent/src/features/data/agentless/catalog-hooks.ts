import { tableKey } from '../../../store/byte-string.js';
import { type CommandFailure, commandFailure } from '../../../store/command-failure.js';
import { type State, treeOf } from '../../../store/state.js';
import type { StateTransaction } from '../../../store/state-transaction.js';
import type { NodePart } from '../catalog/hooks.js';
import { nodeTable } from '../catalog/table.js';
import { isAgentlessNodeName } from './addresses.js';
import { serviceInMaintenance } from './holders.js';
import { deleteRow, putRow, removeInstance } from './listing.js';
import type { Instance } from './model.js';
import { withoutCheck } from './register.js';
import { instanceTable, totalsTable } from './table.js';

/**
 * Keeps other writers from the nodes of instances, and from the names that such nodes may need. While no
 * instance needs a name, a node that has it may keep it, and an agent, which has an id, may take it.
 */
export function guardNode(
  transaction: StateTransaction,
  node: string,
  nodeId: string,
): CommandFailure | undefined {
  if (!isAgentlessNodeName(node) || transaction.find(totalsTable, '') === undefined) {
    return undefined;
  }
  const key = tableKey(node);
  const hasInstances = transaction.table(instanceTable).count(key) > 0;
  const hasClaim = nodeId !== '' || transaction.find(nodeTable, key) !== undefined;
  if (hasClaim && !hasInstances) return undefined;
  const text = `Node name ${node} is reserved for services without a local agent, which register through /v1/agent/service/register`;
  return commandFailure('NODE_CONFLICT', text);
}

/** A deregistration through the catalog is final, also for a hidden instance. */
export function followDeregistration(
  transaction: StateTransaction,
  node: string,
  part: NodePart | undefined,
): void {
  if (!isAgentlessNodeName(node)) return;
  const rows = transaction.table(instanceTable);
  if (part === undefined) {
    for (const { value } of rows.entries(tableKey(node))) deleteRow(transaction, value);
    return;
  }
  const instance = ownerOf(node, part, {
    byId: (key) => rows.get(key),
    byCheck: (key) => rows.find('check', key),
  });
  if (instance === undefined) return;
  if (part.type === 'service') removeInstance(transaction, instance);
  else putRow(transaction, withoutCheck(instance, part.id));
}

/** A node also goes with its last listed instance, so its hidden ones stay. */
export function followDeletedNode(transaction: StateTransaction, node: string): void {
  if (!isAgentlessNodeName(node)) return;
  for (const { value } of transaction.table(instanceTable).entries(tableKey(node))) {
    if (value.hidden === undefined) deleteRow(transaction, value);
  }
}

/** The name of the service that a deregistration would change, although the catalog does not list it. */
export function hiddenServiceOf(state: State, node: string, part: NodePart): string | undefined {
  if (!isAgentlessNodeName(node)) return undefined;
  return ownerOf(node, part, {
    byId: (key) => treeOf(state, instanceTable).get(key),
    byCheck: (key) => treeOf(state, instanceTable, 'check').get(key),
  })?.service.service;
}

type Finders = Readonly<Record<'byId' | 'byCheck', (key: string) => Instance | undefined>>;

function ownerOf(node: string, part: NodePart, { byId, byCheck }: Finders): Instance | undefined {
  const id = part.type === 'service' ? part.id : serviceInMaintenance(part.id);
  return id === undefined ? byCheck(tableKey(part.id, node)) : byId(tableKey(node, id));
}
