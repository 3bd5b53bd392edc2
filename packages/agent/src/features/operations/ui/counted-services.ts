import { tableKey } from '../../../store/byte-string.js';
import { type QueryAnswer, type State, tablesIndex, treeOf } from '../../../store/state.js';
import type { WatchSet } from '../../../store/watch-set.js';
import { connectNameOf } from '../../data/catalog/mesh.js';
import type { NodeService } from '../../data/catalog/model.js';
import { checkTable, serviceIndexTable, serviceTable } from '../../data/catalog/table.js';
import { type HealthCounts, NO_INSTANCES, serviceVerdict } from '../explain/service-verdict.js';
import type { Verdict } from '../explain/verdict.js';
import type { CountedService } from './messages.js';

/** An instance with a check that is not passing. */
interface Unwell {
  readonly instance: NodeService;
  readonly status: 'warning' | 'critical';
}

/** The verdict on a service in the list of all services. */
export function verdictOfCounted(counted: CountedService): Verdict {
  return serviceVerdict(counted, counted.mesh ?? NO_INSTANCES);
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
  const unwell = [...unwellInstances(state).values()];
  const countInstances = counterOf(state, 'service', unwell);
  const countMesh = counterOf(state, 'connect', unwell);
  const byService = treeOf(state, serviceTable, 'service');
  const value: CountedService[] = [];
  for (const { value: known } of treeOf(state, serviceIndexTable).entries()) {
    const [first] = byService.entries(tableKey(known.service));
    if (first === undefined) continue;
    // Take the name from an instance, as it was registered, because the index has it in lower case.
    const { service } = first.value;
    const mesh = countMesh(service);
    const isInMesh = mesh.passing + mesh.warning + mesh.critical > 0;
    value.push({ service, ...countInstances(service), ...(isInMesh ? { mesh } : {}) });
  }
  return { index: tablesIndex(state, checkTable, serviceTable), value };
}

/** Returns a function that gives the health of the instances under one name of an index. */
function counterOf(
  state: State,
  index: 'service' | 'connect',
  unwell: readonly Unwell[],
): (name: string) => HealthCounts {
  const counts = new Map<string, { warning: number; critical: number }>();
  for (const { instance, status } of unwell) {
    const name = index === 'service' ? instance.service : connectNameOf(instance);
    if (name === undefined) continue;
    const known = counts.get(tableKey(name)) ?? { warning: 0, critical: 0 };
    known[status] += 1;
    counts.set(tableKey(name), known);
  }
  const tree = treeOf(state, serviceTable, index);
  return (name) => {
    const { warning, critical } = counts.get(tableKey(name)) ?? NO_INSTANCES;
    return { passing: tree.count(tableKey(name)) - warning - critical, warning, critical };
  };
}

function unwellInstances(state: State): ReadonlyMap<string, Unwell> {
  const found = new Map<string, Unwell>();
  // Process critical checks last, so that they overwrite warnings.
  for (const status of ['warning', 'critical'] as const) {
    const visitedNodes = new Set<string>();
    for (const { value } of treeOf(state, checkTable, 'status').entries(tableKey(status))) {
      const { node, serviceId } = value;
      if (serviceId !== '') {
        const instance = treeOf(state, serviceTable).get(tableKey(node, serviceId));
        if (instance !== undefined) found.set(tableKey(node, serviceId), { instance, status });
        continue;
      }
      if (visitedNodes.has(node)) continue;
      visitedNodes.add(node);
      for (const { value: instance } of treeOf(state, serviceTable).entries(tableKey(node)))
        found.set(tableKey(node, instance.id), { instance, status });
    }
  }
  return found;
}
