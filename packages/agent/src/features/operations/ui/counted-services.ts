import { type ByteString, tableKey } from '../../../store/byte-string.js';
import { type Filtered, filteredOut } from '../../../store/filtered.js';
import { type QueryAnswer, type State, tablesIndex, treeOf } from '../../../store/state.js';
import type { Tree } from '../../../store/tree/tree.js';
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
): QueryAnswer<Filtered<CountedService>> {
  watch.addPrefix(checkTable.name, '');
  watch.addPrefix(serviceTable.name, '');
  return { index: tablesIndex(state, checkTable, serviceTable), value: countedServices(state) };
}

function* countedServices(state: State): Generator<CountedService | typeof filteredOut> {
  const plain = new HealthCounter(treeOf(state, serviceTable, 'service'));
  const inMesh = new HealthCounter(treeOf(state, serviceTable, 'connect'));
  for (const unwell of unwellInstances(state)) {
    if (unwell !== filteredOut) {
      plain.add(unwell.instance.service, unwell.status);
      inMesh.add(connectNameOf(unwell.instance), unwell.status);
    }
    yield filteredOut;
  }
  const byService = treeOf(state, serviceTable, 'service');
  for (const { key } of treeOf(state, serviceIndexTable).entries()) {
    const [first] = byService.entries(key);
    if (first === undefined) continue;
    // Take the name from an instance, as it was registered, because the index has it in lower case.
    const { service } = first.value;
    const { passing, warning, critical } = plain.countsOf(key);
    const mesh = inMesh.countsOf(key);
    const isInMesh = mesh.passing + mesh.warning + mesh.critical > 0;
    yield { service, passing, warning, critical, ...(isInMesh ? { mesh } : {}) };
  }
}

/** Gives the health of the instances under each name of an index. */
class HealthCounter {
  readonly #instances: Tree<NodeService>;
  readonly #unwell = new Map<ByteString, Record<Unwell['status'], number>>();

  constructor(instances: Tree<NodeService>) {
    this.#instances = instances;
  }

  add(name: string | undefined, status: Unwell['status']): void {
    if (name === undefined) return;
    const key = tableKey(name);
    const known = this.#unwell.get(key) ?? { warning: 0, critical: 0 };
    known[status] += 1;
    this.#unwell.set(key, known);
  }

  countsOf(key: ByteString): HealthCounts {
    const { warning, critical } = this.#unwell.get(key) ?? NO_INSTANCES;
    return { passing: this.#instances.count(key) - warning - critical, warning, critical };
  }
}

/** Each instance that is not passing, once, with its worst status. */
function* unwellInstances(state: State): Generator<Unwell | typeof filteredOut> {
  const instances = treeOf(state, serviceTable);
  const seen = new Set<NodeService>();
  const visitedNodes = new Set<string>();
  for (const status of ['critical', 'warning'] as const) {
    const once = (instance: NodeService | undefined): Unwell | typeof filteredOut => {
      if (instance === undefined || seen.has(instance)) return filteredOut;
      seen.add(instance);
      return { instance, status };
    };
    for (const { value } of treeOf(state, checkTable, 'status').entries(tableKey(status))) {
      const { node, serviceId } = value;
      yield serviceId === '' ? filteredOut : once(instances.get(tableKey(node, serviceId)));
      if (serviceId !== '' || visitedNodes.has(node)) continue;
      visitedNodes.add(node);
      for (const { value: instance } of instances.entries(tableKey(node))) yield once(instance);
    }
  }
}
