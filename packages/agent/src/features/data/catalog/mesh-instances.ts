import { type ByteString, tableKey } from '../../../store/byte-string.js';
import type { Filtered } from '../../../store/filtered.js';
import { type QueryAnswer, type State, tablesIndex, treeOf } from '../../../store/state.js';
import type { Tree } from '../../../store/tree/tree.js';
import type { WatchSet } from '../../../store/watch-set.js';
import type { NodeService } from './model.js';
import { instancesAmong, type ServiceInstance, type ServiceQuery } from './services.js';
import { checkTable, nodeTable, serviceIndexTable, serviceTable } from './table.js';

/** The names of each service's mesh instances, for each version of their tree. */
const knownNames = new WeakMap<Tree<NodeService>, Map<ByteString, ReadonlySet<string>>>();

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
  const names = namesIn(known, key);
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
function namesIn(instances: Tree<NodeService>, key: ByteString): ReadonlySet<string> {
  const known = knownNames.get(instances)?.get(key);
  if (known !== undefined) return known;
  const names = new Set(Array.from(instances.entries(key), ({ value }) => value.service));
  // Callers choose the key, so only those of existing services may take memory.
  if (names.size > 0) knownNames.set(instances, (knownNames.get(instances) ?? new Map()).set(key, names));
  return names;
}
