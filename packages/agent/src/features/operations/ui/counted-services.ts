import type { Tree } from '@konsul/runtime/tree';
import { type ByteString, tableKey } from '../../../store/byte-string.js';
import { type Filtered, filteredOut } from '../../../store/filtered.js';
import { type QueryAnswer, type State, tablesIndex, treeOf } from '../../../store/state.js';
import type { WatchSet } from '../../../store/watch-set.js';
import { instanceTable } from '../../data/agentless/table.js';
import { connectNameOf } from '../../data/catalog/mesh.js';
import type { NodeService } from '../../data/catalog/model.js';
import { checkTable, serviceIndexTable, serviceTable } from '../../data/catalog/table.js';
import { configTable, entryKey } from '../../mesh/config-entries/table.js';
import { hasSeveralMachines, loopbackInstances } from '../explain/loopback-instances.js';
import { resolutionOf, withRefusing } from '../explain/resolution.js';
import {
  type HealthCounts,
  NO_INSTANCES,
  serviceVerdict,
  usableOf,
  withHidden,
  withoutDns,
  withUnreachable,
} from '../explain/service-verdict.js';
import type { Verdict } from '../explain/verdict.js';
import type { CountedService } from './messages.js';

/** An instance with a check that is not passing. */
interface Unwell {
  readonly instance: NodeService;
  readonly status: 'warning' | 'critical';
}

/** A service in the list of all services. */
export interface JudgedService {
  readonly counted: CountedService;
  readonly usableCount: number;
  readonly verdict: Verdict;
}

/**
 * @param refusingCount counts a service's instances that listen only on loopback.
 * @param dnsObstacle the reason why the asked agent's DNS has no answer for it.
 */
export function judgeCounted(
  counted: CountedService,
  refusingCount: (service: string) => number = () => 0,
  dnsObstacle?: string,
): JudgedService {
  const { mesh = NO_INSTANCES, loopbackCount = 0, hiddenCount = 0, resolution } = counted;
  const counts = withUnreachable(counted, mesh, loopbackCount, refusingCount(counted.service));
  const ofListed = serviceVerdict(
    counts.instances,
    counts.mesh,
    withRefusing(resolution, refusingCount),
  );
  const own = withHidden(ofListed, hiddenCount);
  const verdict = dnsObstacle === undefined ? own : withoutDns(own, dnsObstacle);
  return { counted, usableCount: usableOf(counts.instances), verdict };
}

/**
 * Every service with the number of its instances by health. An instance has the worst status among
 * its own checks and those of its node. Healthy instances are only counted, which takes
 * constant time, unless they have a loopback address or a resolver leads to them.
 */
export function countServices(
  state: State,
  watch: WatchSet,
): QueryAnswer<Filtered<CountedService>> {
  watch.addPrefix(checkTable.name, '');
  watch.addPrefix(serviceTable.name, '');
  watch.addPrefix(configTable.name, entryKey('service-resolver'));
  watch.addPrefix(instanceTable.name, '');
  const index = tablesIndex(state, checkTable, serviceTable, configTable, instanceTable);
  return { index, value: countedServices(state) };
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
  const isShared = yield* hasSeveralMachines(state);
  for (const { key } of treeOf(state, serviceIndexTable).entries()) {
    const [first] = byService.entries(key);
    if (first === undefined) continue;
    // Take the name from an instance, as it was registered, because the index has it in lower case.
    const { service } = first.value;
    const { passing, warning, critical } = plain.countsOf(key);
    const mesh = inMesh.countsOf(key);
    const isInMesh = mesh.passing + mesh.warning + mesh.critical > 0;
    let loopbackCount = 0;
    for (const instance of isShared ? loopbackInstances(state, service) : []) {
      if (instance !== filteredOut) loopbackCount += 1;
      yield filteredOut;
    }
    const resolution = yield* resolutionOf(state, service);
    const hiddenCount = treeOf(state, instanceTable, 'hidden').count(key);
    yield {
      service,
      passing,
      warning,
      critical,
      ...(isInMesh ? { mesh } : {}),
      ...(loopbackCount > 0 ? { loopbackCount } : {}),
      ...(hiddenCount > 0 ? { hiddenCount } : {}),
      ...(resolution && { resolution }),
    };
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
