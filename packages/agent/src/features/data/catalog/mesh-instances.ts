import { tableKey } from '../../../store/byte-string.js';
import type { Filtered } from '../../../store/filtered.js';
import { entriesOf, findPrefix, type RadixNode } from '../../../store/radix-node.js';
import { type QueryAnswer, type State, tablesIndex, treeOf } from '../../../store/state.js';
import type { WatchSet } from '../../../store/watch-set.js';
import type { NodeService } from './model.js';
import { instancesAmong, type ServiceInstance, type ServiceQuery } from './services.js';
import { checkTable, nodeTable, serviceIndexTable, serviceTable } from './table.js';

/** A write replaces the nodes above its key, so the names below a node never change. */
const knownNames = new WeakMap<RadixNode<NodeService>, ReadonlySet<string>>();

/**
 * The instances through which the service mesh reaches a service, by node and id: its proxies, and
 * its own instances that need no proxy.
 */
export function meshInstancesOf(
  state: State,
  query: ServiceQuery,
  watch: WatchSet,
): QueryAnswer<Filtered<ServiceInstance>> {
  const known = treeOf(state, serviceTable, 'connect');
  const key = tableKey(query.service);
  watch.addPrefix(known.name, key);
  const names = namesIn(findPrefix(known.root, key));
  // Include the index of the whole service table, because that is the only index that rises when an
  // instance is removed.
  const tables = names.size > 0 ? [serviceTable] : [serviceTable, nodeTable, checkTable];
  let index = tablesIndex(state, ...tables);
  for (const name of names) {
    const own = treeOf(state, serviceIndexTable).getWatched(tableKey(name), watch);
    index = Math.max(index, own?.index ?? 0);
  }
  return { index, value: instancesAmong(state, known.entries(key), query) };
}

/** The service names of some instances. Thousands of watchers ask for them after one change. */
function namesIn(instances: RadixNode<NodeService> | undefined): ReadonlySet<string> {
  if (instances === undefined) return new Set();
  const names =
    knownNames.get(instances) ??
    new Set(Array.from(entriesOf(instances), ({ value }) => value.service));
  knownNames.set(instances, names);
  return names;
}
