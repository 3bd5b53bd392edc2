import { tableKey } from '../../../store/byte-string.js';
import { type CommandFailure, commandFailure } from '../../../store/command-failure.js';
import { type State, treeOf } from '../../../store/state.js';
import type { StateTransaction } from '../../../store/state-transaction.js';
import { deleteCheck, ensureCheck } from './checks.js';
import { deregisteredHook, type NodePart, nodeGuardHook } from './hooks.js';
import type { Deregistration, Registration } from './model.js';
import { deleteNode, ensureNode } from './nodes.js';
import { deleteService, ensureService } from './services.js';
import { nodeTable } from './table.js';

/** Applies a registration: the node, then its service, then the checks. */
export function applyRegister(
  transaction: StateTransaction,
  command: Registration,
): CommandFailure | undefined {
  const { node, service, checks, skipNodeUpdate } = command;
  const invalid = validateRegistration(command) ?? guardFailure(transaction, node.node, node.id);
  if (invalid !== undefined) return invalid;
  const isKnown = transaction.table(nodeTable).get(tableKey(node.node)) !== undefined;
  if (!isKnown || !skipNodeUpdate) {
    const failure = ensureNode(transaction, node);
    if (failure !== undefined) return failure;
  }
  if (service !== undefined) {
    const failure = ensureService(transaction, node.node, service);
    if (failure !== undefined) return failure;
  }
  for (const check of checks) {
    const failure = ensureCheck(transaction, node.node, check);
    if (failure !== undefined) return failure;
  }
  return undefined;
}

/**
 * Replaces the node's name in a registration by the one in the catalogue if the ids are equal and
 * the names differ only in letter case. The command would otherwise rename the node, which removes
 * everything registered on it.
 */
export function withKnownName<Command extends Registration>(
  command: Command,
  state: State,
): Command {
  const { node } = command;
  const known = treeOf(state, nodeTable).get(tableKey(node.node));
  if (known === undefined || tableKey(known.id) !== tableKey(node.id)) return command;
  return { ...command, node: { ...node, node: known.node } };
}

/**
 * Removes the service that the command names, or else the check that it names. If it names neither,
 * removes the whole node. An object that is already gone is no error.
 */
export function applyDeregister(
  transaction: StateTransaction,
  command: Deregistration,
): CommandFailure | undefined {
  if (command.node === '') return commandFailure('INVALID', 'Must provide node');
  deregister(transaction, command.node, partOf(command));
  return undefined;
}

/** The part that a deregistration names; undefined: the whole node. */
export function partOf({ serviceId, checkId }: Deregistration): NodePart | undefined {
  if (serviceId !== '') return { type: 'service', id: serviceId };
  return checkId === '' ? undefined : { type: 'check', id: checkId };
}

/** Removes a part of a node, or the whole node, at a caller's request. */
export function deregister(transaction: StateTransaction, node: string, part?: NodePart): void {
  if (part === undefined) deleteNode(transaction, node);
  else if (part.type === 'service') deleteService(transaction, node, part.id);
  else deleteCheck(transaction, node, part.id);
  for (const react of transaction.hooks.of(deregisteredHook)) react(transaction, node, part);
}

/** Why callers may register nothing on a node with this name; undefined if they may. */
export function guardFailure(
  transaction: StateTransaction,
  node: string,
  nodeId = '',
): CommandFailure | undefined {
  return transaction.hooks.only(nodeGuardHook)?.(transaction, node, nodeId);
}

/** Why a registration is invalid, regardless of the catalogue's content; undefined: it is valid. */
export function validateRegistration(command: Registration): CommandFailure | undefined {
  const { node, service, checks, skipNodeUpdate } = command;
  if (node.node === '') return commandFailure('INVALID', 'Must provide node');
  if (node.address === '' && !skipNodeUpdate) {
    return commandFailure('INVALID', 'Must provide address if SkipNodeUpdate is not set');
  }
  if (service !== undefined && service.service === '') {
    return commandFailure(
      'INVALID',
      'Must provide service name (Service.Service) when service ID is provided',
    );
  }
  if (service !== undefined && isWildcardAddress(service.address)) {
    return commandFailure('INVALID', 'Invalid service address');
  }
  for (const check of checks) {
    if (check.checkId === '') return commandFailure('INVALID', 'Must provide check id (CheckID)');
    if (check.node !== '' && tableKey(check.node) !== tableKey(node.node)) {
      return commandFailure(
        'INVALID',
        `check node "${check.node}" does not match node "${node.node}"`,
      );
    }
  }
  return validateNames(command);
}

/**
 * A NUL character separates the parts of a table key, so names that become parts of keys must not
 * contain one.
 */
function validateNames({ node, service, checks }: Registration): CommandFailure | undefined {
  const names = [node.node, node.id, service?.id ?? '', service?.service ?? ''];
  for (const check of checks) names.push(check.checkId, check.serviceId);
  const offender = names.find((name) => name.includes('\0'));
  return offender === undefined
    ? undefined
    : commandFailure('INVALID', `Name ${JSON.stringify(offender)} contains a NUL`);
}

function isWildcardAddress(address: string): boolean {
  return address === '0.0.0.0' || address === '::' || address === '[::]';
}
