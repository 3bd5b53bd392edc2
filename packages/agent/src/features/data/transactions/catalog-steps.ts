import { plainPart } from '../../../config/plain-fields.js';
import { tableKey } from '../../../store/byte-string.js';
import type { CommandFailure } from '../../../store/command-failure.js';
import type { StateTransaction } from '../../../store/state-transaction.js';
import { ensureCheck } from '../catalog/checks.js';
import {
  type CatalogNode,
  type HealthCheck,
  type NodeService,
  nodeFields,
  type Registration,
} from '../catalog/model.js';
import { ensureNode } from '../catalog/nodes.js';
import { deregister, guardFailure, validateRegistration } from '../catalog/register.js';
import { ensureService } from '../catalog/services.js';
import { checkTable, nodeTable, serviceTable } from '../catalog/table.js';

/** The functions that find, write and remove one kind of object: nodes, services or checks. */
interface Kind<Value> {
  /** The kind's name in errors about unknown verbs, for example `Node`. */
  readonly title: string;
  /** The name of the object in errors. */
  readonly name: string;
  find(): Value | undefined;
  put(): CommandFailure | undefined;
  remove(): void;
}

/**
 * Executes one operation on a node. @returns the nodes of the answer, or the reason for a failure.
 */
export function stepNode(
  transaction: StateTransaction,
  verb: string,
  given: CatalogNode,
): readonly CatalogNode[] | string {
  const find = (): CatalogNode | undefined => findNode(transaction, given);
  return step(verb, given.modifyIndex, {
    title: 'Node',
    name: `node ${JSON.stringify(given.node || given.id)}`,
    find,
    put: () =>
      invalid(given) ??
      guardFailure(transaction, given.node, given.id) ??
      ensureNode(transaction, given),
    remove: () => deregister(transaction, given.id === '' ? given.node : (find()?.node ?? '')),
  });
}

/** Like {@link stepNode}, for a service instance. */
export function stepService(
  transaction: StateTransaction,
  verb: string,
  given: NodeService,
): readonly NodeService[] | string {
  const id = given.id || given.service;
  return step(verb, given.modifyIndex, {
    title: 'Service',
    name: `service ${JSON.stringify(id)} on node ${JSON.stringify(given.node)}`,
    find: () => transaction.table(serviceTable).get(tableKey(given.node, id)),
    put: () =>
      invalid({ node: given.node }, { service: given }) ??
      guardFailure(transaction, given.node) ??
      missingNode(transaction, given.node) ??
      ensureService(transaction, given.node, given),
    remove: () => deregister(transaction, given.node, { type: 'service', id }),
  });
}

/** Like {@link stepNode}, for a check. */
export function stepCheck(
  transaction: StateTransaction,
  verb: string,
  given: HealthCheck,
): readonly HealthCheck[] | string {
  const { node, checkId } = given;
  return step(verb, given.modifyIndex, {
    title: 'Check',
    name: `check ${JSON.stringify(checkId)} on node ${JSON.stringify(node)}`,
    find: () => transaction.table(checkTable).get(tableKey(node, checkId)),
    put: () =>
      invalid({ node }, { checks: [given] }) ??
      guardFailure(transaction, node) ??
      missingNode(transaction, node) ??
      ensureCheck(transaction, node, given),
    remove: () => deregister(transaction, node, { type: 'check', id: checkId }),
  });
}

/** Finds a node by its id if one is given, otherwise by its name. */
function findNode(
  transaction: StateTransaction,
  { id, node }: Pick<CatalogNode, 'id' | 'node'>,
): CatalogNode | undefined {
  const nodes = transaction.table(nodeTable);
  return id === '' ? nodes.get(tableKey(node)) : nodes.find('id', tableKey(id));
}

function step<Value extends { readonly modifyIndex: number }>(
  verb: string,
  expectedIndex: number,
  { title, name, find, put, remove }: Kind<Value>,
): readonly Value[] | string {
  const existing = find();
  const isExpected = (existing?.modifyIndex ?? 0) === expectedIndex;
  switch (verb) {
    case 'get':
      return existing === undefined ? `${name} doesn't exist` : [existing];
    case 'cas':
      if (!isExpected) return `failed to set ${name}, index is stale`;
      break;
    case 'set':
      break;
    case 'delete-cas':
      if (existing === undefined || !isExpected) return `failed to delete ${name}, index is stale`;
      remove();
      return [];
    case 'delete':
      remove();
      return [];
    default:
      return `unknown ${title} verb ${JSON.stringify(verb)}`;
  }
  const failure = put();
  if (failure !== undefined) return failure.message;
  const written = find();
  return written === undefined ? [] : [written];
}

function missingNode(transaction: StateTransaction, node: string): CommandFailure | undefined {
  if (transaction.table(nodeTable).get(tableKey(node)) !== undefined) return undefined;
  return { type: 'failure', code: 'NODE_MISSING', message: 'Missing node registration' };
}

/**
 * Validates an object, regardless of the catalogue's content. Returns the problem, or undefined if
 * the object is valid.
 */
function invalid(
  node: Partial<CatalogNode> & { readonly node: string },
  parts: Partial<Registration> = {},
): CommandFailure | undefined {
  const blank = {
    ...plainPart(nodeFields, {}),
    address: '',
    datacenter: '',
    taggedAddresses: {},
    meta: {},
  };
  const named = { ...blank, ...node };
  return validateRegistration({ skipNodeUpdate: true, checks: [], ...parts, node: named });
}
