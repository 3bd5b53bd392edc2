import type { Tree } from '@konsul/runtime/tree';
import { type ByteString, tableKey } from '../../../store/byte-string.js';
import type { Filtered } from '../../../store/filtered.js';
import { type QueryAnswer, type State, tablesIndex, treeOf } from '../../../store/state.js';
import type { WatchSet } from '../../../store/watch-set.js';
import type { NodeService } from './model.js';
import { instancesAmong, type ServiceInstance, type ServiceQuery } from './services.js';
import { checkTable, nodeTable, serviceIndexTable, serviceTable } from './table.js';

interface KnownNames {
  readonly count: number;
  /** The index that each name had. */
  readonly indexes: ReadonlyMap<string, number | undefined>;
}

/**
 * The names of a service's mesh instances, by the first of them. A new instance raises their count, and
 * any other change the index of a known name.
 */
const knownNames = new WeakMap<NodeService, KnownNames>();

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
  const names = namesIn(state, known, key);
  // Include the index of the whole service table, because that is the only index that rises when an
  // instance is removed.
  const tables = names.length > 0 ? [serviceTable] : [serviceTable, nodeTable, checkTable];
  let index = tablesIndex(state, ...tables);
  for (const name of names) {
    const own = treeOf(state, serviceIndexTable).getWatched(tableKey(name), watch);
    index = Math.max(index, own?.index ?? 0);
  }
  return { index, value: instancesAmong(state, known.entries(key), query) };
}

/** The service names of some instances. Thousands of watchers ask for them after one change. */
function namesIn(state: State, instances: Tree<NodeService>, key: ByteString): readonly string[] {
  const [first] = instances.entries(key);
  if (first === undefined) return [];
  const indexOf = (name: string): number | undefined =>
    treeOf(state, serviceIndexTable).get(tableKey(name))?.index;
  const count = instances.count(key);
  const known = knownNames.get(first.value);
  if (known?.count === count && [...known.indexes].every(([name, old]) => old === indexOf(name))) {
    return [...known.indexes.keys()];
  }
  const names = [...new Set(Array.from(instances.entries(key), ({ value }) => value.service))];
  const indexes = new Map(names.map((name) => [name, indexOf(name)]));
  knownNames.set(first.value, { count, indexes });
  return names;
}
