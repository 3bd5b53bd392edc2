import { tableKey } from '../../../store/byte-string.js';
import type { Filtered } from '../../../store/filtered.js';
import { type QueryAnswer, type State, tablesIndex, treeOf } from '../../../store/state.js';
import type { WatchSet } from '../../../store/watch-set.js';
import { instancesAmong, type ServiceInstance, type ServiceQuery } from './services.js';
import { checkTable, nodeTable, serviceIndexTable, serviceTable } from './table.js';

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
  const names = new Set<string>();
  for (const { value } of known.entriesWatched(key, watch)) names.add(value.service);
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
