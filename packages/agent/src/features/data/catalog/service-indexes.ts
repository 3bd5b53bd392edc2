import { tableKey } from '../../../store/byte-string.js';
import type { StateTransaction } from '../../../store/state-transaction.js';
import type { HealthCheck } from './model.js';
import { checkTable, serviceIndexOf, serviceIndexTable, serviceTable } from './table.js';

/**
 * Raises the index of a service.
 *
 * Each service has its own index, so that changes to one service do not wake blocking queries for
 * another. The index must rise with every change that is visible in the service's health endpoint:
 * changes to its instances, their checks, their nodes and the checks of those nodes.
 */
export function bumpService(transaction: StateTransaction, service: string): void {
  transaction.table(serviceIndexTable).put(serviceIndexOf(service, transaction.index));
}

/**
 * Raises the index of every service that has an instance on a node. The work is deferred to a later
 * step of the transaction, since a node may have very many services.
 */
export function bumpServicesOfNode(transaction: StateTransaction, node: string): void {
  transaction.later(bumping(transaction, node));
}

/** The number of instances that `bumping` visits before it yields. */
const STEP_COUNT = 16;

function* bumping(transaction: StateTransaction, node: string): Generator<undefined> {
  const names = new Set<string>();
  let count = 0;
  for (const { value } of transaction.table(serviceTable).scan(tableKey(node))) {
    if (!names.has(value.service)) bumpService(transaction, value.service);
    names.add(value.service);
    count += 1;
    if (count % STEP_COUNT === 0) yield;
  }
}

/**
 * Updates the index of a service after one of its instances was removed. The index is raised, or
 * deleted if that was the last instance. Queries for a service without an index fall back to the
 * index of the whole catalogue, which is newer.
 */
export function settleService(transaction: StateTransaction, service: string): void {
  const key = tableKey(service);
  const instanceCount = transaction.table(serviceTable).countBy('service', key);
  if (instanceCount > 0) bumpService(transaction, service);
  else transaction.table(serviceIndexTable).delete(key);
}

/** Writes a check, and raises the index of the services whose health depends on it. */
export function putCheck(transaction: StateTransaction, check: HealthCheck): void {
  transaction.table(checkTable).put(check);
  bumpSubject(transaction, check);
}

/** Raises the index of the services whose health depends on a check. */
export function bumpSubject(transaction: StateTransaction, check: HealthCheck): void {
  if (check.serviceId === '') bumpServicesOfNode(transaction, check.node);
  else bumpService(transaction, check.serviceName);
}
