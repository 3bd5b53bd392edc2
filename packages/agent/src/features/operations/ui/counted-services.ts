import type { Tree } from '@konsul/runtime/tree';
import type { AclPermissions } from '../../../request/access-rule.js';
import { Hidden } from '../../../request/lists/sharing.js';
import { type ByteString, tableKey } from '../../../store/byte-string.js';
import { type Filtered, filteredOut, filterMap } from '../../../store/filtered.js';
import { type QueryAnswer, type State, tablesIndex, treeOf } from '../../../store/state.js';
import type { WatchSet } from '../../../store/watch-set.js';
import { instanceTable } from '../../data/agentless/table.js';
import { mayHideNodes } from '../../data/catalog/may-hide.js';
import { connectNameOf } from '../../data/catalog/mesh.js';
import type { NodeService } from '../../data/catalog/model.js';
import {
  checkTable,
  nodeTable,
  serviceIndexTable,
  serviceTable,
} from '../../data/catalog/table.js';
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
import { plainVerdict, type Verdict } from '../explain/verdict.js';
import { hiddenBy, mayReadAll, toRead } from './count-sharing.js';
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
  const outcome = { isWorking: false, causes: [{ cause: 'instances-hidden' }] };
  // The instances that the caller may not read can be healthy.
  const own =
    counted.isPartial === true && ofListed.status === 'critical'
      ? plainVerdict(counted.service, 'service', outcome)
      : withHidden(ofListed, hiddenCount);
  const verdict = dnsObstacle === undefined ? own : withoutDns(own, dnsObstacle);
  return { counted, usableCount: usableOf(counts.instances), verdict };
}

/** Every service with the number of its instances by health, for a caller that may read them all. */
export function countServices(
  state: State,
  watch: WatchSet,
): QueryAnswer<Filtered<CountedService>> {
  watch.addPrefix(checkTable.name, '');
  watch.addPrefix(serviceTable.name, '');
  watch.addPrefix(nodeTable.name, '');
  watch.addPrefix(configTable.name, entryKey('service-resolver'));
  watch.addPrefix(instanceTable.name, '');
  const index = tablesIndex(state, checkTable, serviceTable, configTable, instanceTable);
  const value = filterMap(countedServices(state, mayReadAll), (one) =>
    one instanceof Hidden ? filteredOut : one,
  );
  return { index, value };
}

type Step = Hidden | typeof filteredOut;

/**
 * The services that a caller may read, with their instances on the nodes that it may read. An instance
 * has the worst status among its own checks and those of its node. If the caller may read all nodes, healthy
 * instances are counted in constant time, unless they have a loopback address or a resolver leads to them.
 */
export function* countedServices(
  state: State,
  may: AclPermissions,
): Generator<CountedService | Step> {
  const nodes = new ReadableNodes(may);
  const plain = new HealthCounter();
  const inMesh = new HealthCounter();
  for (const unwell of unwellInstances(state)) {
    if (unwell !== filteredOut && nodes.has(unwell.instance.node)) {
      plain.add(unwell.instance.service, unwell.status);
      inMesh.add(connectNameOf(unwell.instance), unwell.status);
    }
    yield filteredOut;
  }
  const byService = treeOf(state, serviceTable, 'service');
  const byDestination = treeOf(state, serviceTable, 'connect');
  const isShared = yield* hasSeveralMachines(state);
  for (const { key } of treeOf(state, serviceIndexTable).entries()) {
    const [first] = byService.entries(key);
    if (first === undefined) continue;
    // Take the name from an instance, as it was registered, because the index has it in lower case.
    const { service } = first.value;
    if (!may(toRead('service', service))) {
      yield hiddenBy(may, toRead('service', service));
      continue;
    }
    const plainCount = yield* nodes.count(byService, key);
    const meshCount = yield* nodes.count(byDestination, key);
    const { passing, warning, critical } = plain.countsOf(key, plainCount);
    const isPartial =
      may.isUntrusted === true
        ? !nodes.hasAll
        : plainCount + meshCount < byService.count(key) + byDestination.count(key);
    let loopbackCount = 0;
    for (const instance of isShared ? loopbackInstances(state, service) : []) {
      if (instance !== filteredOut && nodes.has(instance.node)) loopbackCount += 1;
      yield filteredOut;
    }
    const resolution = yield* resolutionOf(state, service);
    const hiddenCount = yield* nodes.count(treeOf(state, instanceTable, 'hidden'), key);
    yield {
      service,
      passing,
      warning,
      critical,
      ...(meshCount > 0 ? { mesh: inMesh.countsOf(key, meshCount) } : {}),
      ...(loopbackCount > 0 ? { loopbackCount } : {}),
      ...(hiddenCount > 0 ? { hiddenCount } : {}),
      ...(resolution && { resolution }),
      ...(isPartial && { isPartial }),
    };
  }
}

/** The nodes that a caller may read. */
class ReadableNodes {
  readonly hasAll: boolean;
  readonly #may: AclPermissions;

  constructor(may: AclPermissions) {
    this.hasAll = !mayHideNodes(may);
    this.#may = may;
  }

  has(node: string): boolean {
    return this.hasAll || this.#may(toRead('node', node));
  }

  /** Counts the instances under a name of an index that are on these nodes. */
  *count<Row extends { readonly node: string }>(
    instances: Tree<Row>,
    key: ByteString,
  ): Generator<Step, number> {
    if (this.hasAll) return instances.count(key);
    let count = 0;
    for (const { value } of instances.entries(key)) {
      const isReadable = this.has(value.node);
      if (isReadable) count += 1;
      yield isReadable ? filteredOut : hiddenBy(this.#may, toRead('node', value.node));
    }
    return count;
  }
}

/** Gives the health of the instances under each name of an index. */
class HealthCounter {
  readonly #unwell = new Map<ByteString, Record<Unwell['status'], number>>();

  add(name: string | undefined, status: Unwell['status']): void {
    if (name === undefined) return;
    const key = tableKey(name);
    const known = this.#unwell.get(key) ?? { warning: 0, critical: 0 };
    known[status] += 1;
    this.#unwell.set(key, known);
  }

  countsOf(key: ByteString, instanceCount: number): HealthCounts {
    const { warning, critical } = this.#unwell.get(key) ?? NO_INSTANCES;
    return { passing: instanceCount - warning - critical, warning, critical };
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
