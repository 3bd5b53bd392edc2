import type { AclPermissions, Visible } from '../../../request/access-rule.js';
import { foldCase, tableKey } from '../../../store/byte-string.js';
import { type QueryAnswer, type State, tablesIndex, treeOf } from '../../../store/state.js';
import type { WatchSet } from '../../../store/watch-set.js';
import type { CheckStatus, HealthCheck } from '../../data/catalog/model.js';
import { checkTable, serviceTable } from '../../data/catalog/table.js';
import type { Causes, CriticalCause } from './messages.js';
import { outputOf } from './short-instances.js';

/** The maximum number of names that one cause lists. */
const NAME_COUNT_MAX = 8;
/**
 * The maximum number of causes that are listed. Critical ones come before warnings, and in each
 * group those that affect the most instances come first.
 */
const CAUSE_COUNT_MAX = 100;

/** Causes with the same service and check name, which are shown as one cause. */
interface Group {
  readonly first: CriticalCause;
  readonly nodes: Set<string>;
  count: number;
}

/**
 * Returns one cause for each check that is critical or has a warning; {@link showCauses} groups
 * them. If a node fails, the services on it are listed under the node's cause instead of getting
 * their own. Only its first cause lists them, since a node may have many failing checks.
 */
export function singleCauses(state: State, watch: WatchSet): QueryAnswer<Causes> {
  const critical = checksIn(state, 'critical', watch);
  const ofNodes = critical.filter(({ serviceId }) => serviceId === '');
  const failedNodes = new Set(ofNodes.map(({ node }) => foldCase(node)));
  const others = critical.filter(({ node }) => !failedNodes.has(foldCase(node)));
  const causes = [
    ...ofNodes.map((check, at) => ({
      ...causeOf(check),
      services: check.node === ofNodes[at - 1]?.node ? [] : servicesOn(state, check.node),
    })),
    ...oncePerInstance(others).map(causeOf),
    ...oncePerInstance(checksIn(state, 'warning', watch)).map(causeOf),
  ];
  return { index: tablesIndex(state, checkTable), value: { causes } };
}

/**
 * Groups the single causes that the caller may see, critical ones first. Rights are checked before
 * grouping, because a group keeps the output of only one check and only some node names, so it
 * cannot be filtered afterwards.
 */
export function showCauses({ causes: all }: Causes, may: AclPermissions): Visible<Causes> {
  let isTrimmed = false;
  const maySee = (resource: 'node' | 'service') => (name: string) => {
    const isAllowed = may({ resource, name, access: 'read' });
    isTrimmed ||= !isAllowed;
    return isAllowed;
  };
  const [maySeeNode, maySeeService] = [maySee('node'), maySee('service')];
  const visible = all.filter(
    ({ nodes, service }) => nodes.every(maySeeNode) && (service === '' || maySeeService(service)),
  );
  const byNode = new Map<string, Pick<CriticalCause, 'services' | 'instanceCount'>>();
  const ofNodes = visible.filter(isOfFailedNode).map((cause) => ({
    ...cause,
    ...obtain(byNode, cause.nodes.join(), () => {
      const services = cause.services.filter(maySeeService);
      return {
        services: [...new Set(services)].slice(0, NAME_COUNT_MAX),
        instanceCount: services.length,
      };
    }),
  }));
  const ofServices = visible.filter(
    ({ status, service }) => status === 'critical' && service !== '',
  );
  const warnings = visible.filter(({ status }) => status === 'warning');
  const causes = [
    ...[...ofNodes, ...sharedCauses(ofServices)].sort(byInstances),
    ...sharedCauses(warnings).sort(byInstances),
  ].slice(0, CAUSE_COUNT_MAX);
  return { value: { causes }, isTrimmed };
}

function checksIn(state: State, status: CheckStatus, watch: WatchSet): readonly HealthCheck[] {
  const entries = treeOf(state, checkTable, 'status').entriesWatched(tableKey(status), watch);
  return Array.from(entries, ({ value }) => value);
}

/** The name of the service of each instance on a node. */
function servicesOn(state: State, node: string): readonly string[] {
  const entries = treeOf(state, serviceTable).entries(tableKey(node));
  return Array.from(entries, ({ value }) => value.service);
}

/**
 * Keeps only one check for each service instance and check name, so that an instance is not counted
 * twice.
 *
 * @param checks - checks with the same status, sorted by node.
 */
function oncePerInstance(checks: readonly HealthCheck[]): readonly HealthCheck[] {
  const namesByInstance = new Map<string, Set<string>>();
  return checks.filter(({ node, serviceId, name }, at) => {
    if (node !== checks[at - 1]?.node) namesByInstance.clear();
    const names = obtain(namesByInstance, serviceId, () => new Set());
    return !names.has(name) && names.add(name);
  });
}

function causeOf(check: HealthCheck): CriticalCause {
  const { status, checkId, name, node, serviceName } = check;
  return {
    status,
    checkId,
    checkName: name,
    output: outputOf(check),
    service: serviceName,
    nodes: [node],
    services: [],
    instanceCount: 1,
  };
}

function isOfFailedNode({ status, service }: CriticalCause): boolean {
  return status === 'critical' && service === '';
}

/**
 * Merges causes with the same status into one cause for each service and check name. Node checks
 * are grouped by check name alone. Nested maps are used because building a combined key for each of
 * 10,000 checks is slow.
 */
function sharedCauses(singles: readonly CriticalCause[]): CriticalCause[] {
  const byService = new Map<string, Map<string, Group>>();
  for (const cause of singles) {
    const { service, checkName, nodes } = cause;
    const byName = obtain(byService, foldCase(service), () => new Map());
    const group = obtain(byName, checkName, () => ({
      first: cause,
      nodes: new Set<string>(),
      count: 0,
    }));
    group.count += 1;
    if (group.nodes.size < NAME_COUNT_MAX) for (const node of nodes) group.nodes.add(node);
  }
  return [...byService.values()]
    .flatMap((byName) => [...byName.values()])
    .map(({ first, nodes, count }) => ({ ...first, nodes: [...nodes], instanceCount: count }));
}

/** Returns the value for a key. If the map has none, creates and stores it first. */
function obtain<Value>(map: Map<string, Value>, key: string, create: () => NoInfer<Value>): Value {
  const known = map.get(key);
  if (known !== undefined) return known;
  const value = create();
  map.set(key, value);
  return value;
}

function byInstances(left: CriticalCause, right: CriticalCause): number {
  return right.instanceCount - left.instanceCount;
}
