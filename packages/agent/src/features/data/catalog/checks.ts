import { foldCase, tableKey } from '../../../store/byte-string.js';
import { type CommandFailure, commandFailure } from '../../../store/command-failure.js';
import { type Filtered, filterMap } from '../../../store/filtered.js';
import { listValues } from '../../../store/read-table.js';
import { type QueryAnswer, type State, tablesIndex, treeOf } from '../../../store/state.js';
import type { StateTransaction } from '../../../store/state-transaction.js';
import { isSame } from '../../../store/structural-equality.js';
import type { WatchSet } from '../../../store/watch-set.js';
import { checkFailedHook } from './hooks.js';
import type { CheckDefinition, CheckStatus, HealthCheck, NodeService } from './model.js';
import { bumpSubject, putCheck } from './service-indexes.js';
import { checkTable, nodeTable, serviceIndexTable, serviceTable } from './table.js';

/**
 * Adds or updates a check on a node that is in the catalogue. A check that turns critical ends the
 * sessions that depend on it. Returns a failure if the check has no id or its service is unknown.
 */
export function ensureCheck(
  transaction: StateTransaction,
  node: string,
  definition: CheckDefinition,
): CommandFailure | undefined {
  const { checkId, serviceId } = definition;
  if (checkId === '') return commandFailure('INVALID', 'Must provide check id (CheckID)');
  const service =
    serviceId === '' ? undefined : transaction.table(serviceTable).get(tableKey(node, serviceId));
  if (serviceId !== '' && service === undefined) {
    return commandFailure(
      'SERVICE_MISSING',
      `Unknown service ID '${serviceId}' for check ID '${checkId}'`,
    );
  }
  const existing = transaction.table(checkTable).get(tableKey(node, checkId));
  const check: HealthCheck = {
    ...definition,
    node,
    serviceName: service?.service ?? '',
    serviceTags: service?.tags ?? [],
    createIndex: existing?.createIndex ?? transaction.index,
    modifyIndex: existing?.modifyIndex ?? transaction.index,
  };
  if (existing !== undefined) {
    if (isSame(check, existing)) return undefined;
    // If the check moves from one service to another, the health of both changes.
    if (existing.serviceId !== serviceId) bumpSubject(transaction, existing);
  }
  putCheck(transaction, { ...check, modifyIndex: transaction.index });
  if (check.status === 'critical' && existing?.status !== 'critical') {
    for (const react of transaction.hooks.of(checkFailedHook)) react(transaction, node, checkId);
  }
  return undefined;
}

/** Removes a check, if it exists, and ends the sessions that depend on it. */
export function deleteCheck(transaction: StateTransaction, node: string, checkId: string): void {
  const existing = transaction.table(checkTable).get(tableKey(node, checkId));
  if (existing === undefined) return;
  transaction.table(checkTable).delete(tableKey(node, checkId));
  bumpSubject(transaction, existing);
  for (const react of transaction.hooks.of(checkFailedHook)) react(transaction, node, checkId);
}

/** Removes the checks of a service instance, before the instance is removed. */
export function deleteChecksOfService(transaction: StateTransaction, service: NodeService): void {
  for (const check of checksOfInstance(transaction, service)) {
    deleteCheck(transaction, check.node, check.checkId);
  }
}

/** Copies the name and tags of a service instance to its checks. */
export function followService(
  transaction: StateTransaction,
  before: NodeService,
  after: NodeService,
): void {
  if (before.service === after.service && isSame(before.tags, after.tags)) return;
  for (const check of checksOfInstance(transaction, before)) {
    putCheck(transaction, {
      ...check,
      serviceName: after.service,
      serviceTags: after.tags,
      modifyIndex: transaction.index,
    });
  }
}

function checksOfInstance(transaction: StateTransaction, service: NodeService): HealthCheck[] {
  const key = tableKey(service.node, service.id);
  return transaction.table(checkTable).entriesBy('instance', key).map(toValue);
}

/** All checks of a node. */
export function checksOfNode(
  state: State,
  node: string,
  watch: WatchSet,
): QueryAnswer<Filtered<HealthCheck>> {
  return listValues(state, checkTable, watch, tableKey(node));
}

/** All checks of the instances of a service. */
export function checksOfService(
  state: State,
  service: string,
  watch: WatchSet,
): QueryAnswer<Filtered<HealthCheck>> {
  const index = treeOf(state, serviceIndexTable).getWatched(tableKey(service), watch)?.index;
  // Return no checks for the empty service name: the index holds the checks of nodes under that
  // name.
  const entries =
    service === '' ? [] : treeOf(state, checkTable, 'service').entries(tableKey(service));
  return {
    index: index ?? tablesIndex(state, nodeTable, serviceTable, checkTable),
    value: filterMap(entries, toValue),
  };
}

/** All checks with a given status, or all checks if `status` is `any`. */
export function checksInStatus(
  state: State,
  status: CheckStatus | 'any',
  watch: WatchSet,
): QueryAnswer<Filtered<HealthCheck>> {
  const entries =
    status === 'any'
      ? treeOf(state, checkTable).entriesWatched('', watch)
      : treeOf(state, checkTable, 'status').entriesWatched(tableKey(status), watch);
  return { index: tablesIndex(state, checkTable), value: filterMap(entries, toValue) };
}

/** The checks that decide the health of a service instance: first those of its node, then its own. */
export function checksBearingOn(state: State, service: NodeService): readonly HealthCheck[] {
  // Lists go through a service node by node. In this tree the checks that they need are neighbours,
  // so a search mostly finds its page in the processor's cache.
  const byService = treeOf(state, checkTable, 'service');
  const { node, id } = service;
  const checks: HealthCheck[] = [];
  for (const { value } of byService.entries(tableKey('', node))) checks.push(value);
  const nodeCheckCount = checks.length;
  for (const { value } of byService.entries(tableKey(service.service, node))) {
    // A node may run very many instances of the service, and each must not pass the checks of all.
    if (!isOfInstance(value, id)) {
      return checks.slice(0, nodeCheckCount).concat(ownChecks(state, node, id));
    }
    checks.push(value);
  }
  return checks;
}

function isOfInstance({ serviceId }: HealthCheck, id: string): boolean {
  return serviceId === id || foldCase(serviceId) === foldCase(id);
}

/** The checks of one service instance, or without an id those of the node itself. */
export function ownChecks(state: State, node: string, serviceId = ''): readonly HealthCheck[] {
  const checks: HealthCheck[] = [];
  const entries = treeOf(state, checkTable, 'instance').entries(tableKey(node, serviceId));
  for (const { value } of entries) checks.push(value);
  return checks;
}

function toValue<Value>(entry: { readonly value: Value }): Value {
  return entry.value;
}
