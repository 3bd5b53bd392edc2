import { tableKey } from '../../../store/byte-string.js';
import { type CommandFailure, commandFailure } from '../../../store/command-failure.js';
import { type Filtered, filteredOut, filterMap, keep } from '../../../store/filtered.js';
import { type QueryAnswer, type State, tablesIndex, treeOf } from '../../../store/state.js';
import type { StateTransaction } from '../../../store/state-transaction.js';
import { isSame } from '../../../store/structural-equality.js';
import type { WatchSet } from '../../../store/watch-set.js';
import { checksBearingOn, deleteChecksOfService, followService } from './checks.js';
import type { CatalogNode, NodeService, ServiceDefinition } from './model.js';
import { sortByDistance } from './node-order.js';
import type { ServiceHealth } from './service-health.js';
import { bumpService, settleService } from './service-indexes.js';
import { checkTable, nodeTable, serviceIndexTable, serviceTable } from './table.js';

/** Registers a service instance on a node that is already in the catalogue. */
export function ensureService(
  transaction: StateTransaction,
  node: string,
  definition: ServiceDefinition,
): CommandFailure | undefined {
  if (definition.service === '') {
    return commandFailure('INVALID', 'Must provide service name (Service.Service)');
  }
  const id = definition.id === '' ? definition.service : definition.id;
  const existing = transaction.table(serviceTable).get(tableKey(node, id));
  const service: NodeService = {
    ...definition,
    id,
    node,
    createIndex: existing?.createIndex ?? transaction.index,
    modifyIndex: existing?.modifyIndex ?? transaction.index,
  };
  if (existing !== undefined && isSame(service, existing)) return undefined;
  const changed = { ...service, modifyIndex: transaction.index };
  transaction.table(serviceTable).put(changed);
  bumpService(transaction, changed.service);
  if (existing !== undefined) {
    followService(transaction, existing, changed);
    if (tableKey(existing.service) !== tableKey(changed.service)) {
      settleService(transaction, existing.service);
    }
  }
  return undefined;
}

/** Removes a service instance and its checks, if the instance exists. */
export function deleteService(transaction: StateTransaction, node: string, id: string): void {
  const existing = transaction.table(serviceTable).get(tableKey(node, id));
  if (existing === undefined) return;
  deleteChecksOfService(transaction, existing);
  transaction.table(serviceTable).delete(tableKey(node, id));
  settleService(transaction, existing.service);
}

/** Selects instances of a service. */
export interface ServiceQuery {
  readonly service: string;
  /** An instance must have all of these tags, regardless of letter case. */
  readonly tags?: readonly string[];
  /** A condition on the instance's node. */
  readonly nodeFilter?: (node: CatalogNode) => boolean;
}

/** A service instance with its node. */
export interface ServiceInstance {
  readonly node: CatalogNode;
  readonly service: NodeService;
}

/** The instances of a service, by node and id. */
export function instancesOfService(
  state: State,
  query: ServiceQuery,
  watch: WatchSet,
): QueryAnswer<Filtered<ServiceInstance>> {
  const key = tableKey(query.service);
  // Watching the service's index covers all its instances, because that index rises with every
  // change that affects this answer.
  const index = treeOf(state, serviceIndexTable).getWatched(key, watch)?.index;
  const entries = treeOf(state, serviceTable, 'service').entries(key);
  return {
    index: index ?? tablesIndex(state, nodeTable, serviceTable, checkTable),
    value: instancesAmong(state, entries, query),
  };
}

/** The instances that match a query, with their nodes. */
export function instancesAmong(
  state: State,
  services: Iterable<{ readonly value: NodeService }>,
  { tags = [], nodeFilter }: Omit<ServiceQuery, 'service'>,
): Filtered<ServiceInstance> {
  return filterMap(services, ({ value: service }) => {
    const node = treeOf(state, nodeTable).get(tableKey(service.node));
    if (node === undefined || !hasTags(service, tags)) return filteredOut;
    return (nodeFilter?.(node) ?? true) ? { node, service } : filteredOut;
  });
}

/** Adds to each instance the checks that decide its health. */
export function withChecks(
  state: State,
  instances: Filtered<ServiceInstance>,
): Filtered<ServiceHealth> {
  return filterMap(instances, ({ node, service }) => ({
    node,
    service,
    checks: checksBearingOn(state, service),
  }));
}

/**
 * Adds the checks to each instance and sorts by distance, the nearest first. `passingOnly` keeps
 * only instances whose checks all pass.
 */
export function nearestWithChecks(
  state: State,
  instances: Filtered<ServiceInstance>,
  { near, passingOnly }: { readonly near: string; readonly passingOnly: boolean },
): Filtered<ServiceHealth> {
  // Sort first and add the checks afterwards: sorting holds all instances in memory, and the checks
  // would make them larger.
  const sorted = sortByDistance(state, instances, { near, nodeOf: ({ node }) => node.node });
  const found = withChecks(state, sorted);
  return keep(found, passingOnly ? isPassing : undefined);
}

function isPassing({ checks }: ServiceHealth): boolean {
  return checks.every(({ status }) => status === 'passing');
}

/** The services of a node, by id. */
export function servicesOfNode(
  state: State,
  node: string,
  watch: WatchSet,
): QueryAnswer<Filtered<NodeService>> {
  const entries = treeOf(state, serviceTable).entriesWatched(tableKey(node), watch);
  return {
    index: tablesIndex(state, nodeTable, serviceTable),
    value: filterMap(entries, ({ value }) => value),
  };
}

/** Whether an instance has all of these tags, regardless of letter case. */
export function hasTags(service: Pick<NodeService, 'tags'>, wanted: readonly string[]): boolean {
  return wanted.every((tag) => {
    const folded = tag.toLowerCase();
    return service.tags.some((own) => own.toLowerCase() === folded);
  });
}
