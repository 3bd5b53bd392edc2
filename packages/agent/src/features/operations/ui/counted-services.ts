import { tableKey } from '../../../store/byte-string.js';
import { type QueryAnswer, type State, tablesIndex, treeOf } from '../../../store/state.js';
import type { WatchSet } from '../../../store/watch-set.js';
import { checkTable, serviceIndexTable, serviceTable } from '../../data/catalog/table.js';
import type { CountedService } from './messages.js';

/** An instance with a check that is not passing. */
interface Unwell {
  readonly service: string;
  readonly status: 'warning' | 'critical';
}

/**
 * Every service with the number of its instances by health. An instance has the worst status among
 * its own checks and those of its node. Healthy instances are not visited, only counted, which
 * takes constant time.
 */
export function countServices(
  state: State,
  watch: WatchSet,
): QueryAnswer<readonly CountedService[]> {
  watch.addPrefix(checkTable.name, '');
  watch.addPrefix(serviceTable.name, '');
  const counts = { warning: new Map<string, number>(), critical: new Map<string, number>() };
  for (const { service, status } of unwellInstances(state).values()) {
    const key = tableKey(service);
    counts[status].set(key, (counts[status].get(key) ?? 0) + 1);
  }
  const byService = treeOf(state, serviceTable, 'service');
  const value: CountedService[] = [];
  for (const { value: known } of treeOf(state, serviceIndexTable).entries()) {
    const key = tableKey(known.service);
    const [first] = byService.entries(key);
    if (first === undefined) continue;
    const warning = counts.warning.get(key) ?? 0;
    const critical = counts.critical.get(key) ?? 0;
    const passing = byService.count(key) - warning - critical;
    // Take the name from an instance, as it was registered, because the index has it in lower case.
    value.push({ service: first.value.service, passing, warning, critical });
  }
  return { index: tablesIndex(state, checkTable, serviceTable), value };
}

function unwellInstances(state: State): ReadonlyMap<string, Unwell> {
  const found = new Map<string, Unwell>();
  // Process critical checks last, so that they overwrite warnings.
  for (const status of ['warning', 'critical'] as const) {
    const visitedNodes = new Set<string>();
    for (const { value } of treeOf(state, checkTable, 'status').entries(tableKey(status))) {
      const { node, serviceId, serviceName } = value;
      if (serviceId !== '') {
        found.set(tableKey(node, serviceId), { service: serviceName, status });
        continue;
      }
      if (visitedNodes.has(node)) continue;
      visitedNodes.add(node);
      for (const instance of treeOf(state, serviceTable).entries(tableKey(node))) {
        const { id, service } = instance.value;
        found.set(tableKey(node, id), { service, status });
      }
    }
  }
  return found;
}
