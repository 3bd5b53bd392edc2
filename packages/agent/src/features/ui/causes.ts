import type { AclVerdict, Visible } from '../../request/access-rule.js';
import { foldCase, tableKey } from '../../store/byte-string.js';
import { type QueryAnswer, type State, tablesIndex, treeOf } from '../../store/state.js';
import type { WatchSet } from '../../store/watch-set.js';
import type { CheckStatus, HealthCheck } from '../catalog/model.js';
import { checkTable, serviceTable } from '../catalog/table.js';
import { CERTIFICATE_CHECK_ID, lateLinesOf } from './expiring-certificates.js';
import type { Causes, CriticalCause } from './messages.js';
import { outputOf } from './short-instances.js';

/** The maximum number of names that one cause lists. */
const NAME_COUNT_MAX = 8;
/** The most causes that are listed. Those that affect the most instances come first. */
const CAUSE_COUNT_MAX = 100;

/** Single causes that become one. */
interface Group {
  readonly first: CriticalCause;
  readonly nodes: Set<string>;
  count: number;
}

/**
 * One cause for each check that is critical or has a warning; {@link showCauses} groups them. If a
 * node fails, its services are part of that cause and not causes of their own.
 */
export function singleCauses(state: State, watch: WatchSet): QueryAnswer<Causes> {
  const critical = checksIn(state, 'critical', watch);
  const ofNodes = critical.filter(({ serviceId }) => serviceId === '');
  const failedNodes = new Set(ofNodes.map(({ node }) => foldCase(node)));
  const others = critical.filter(({ node }) => !failedNodes.has(foldCase(node)));
  const causes = [
    ...ofNodes.map((check) => ({ ...causeOf(check), services: servicesOn(state, check.node) })),
    ...oncePerInstance(others).map(causeOf),
    ...oncePerInstance(checksIn(state, 'warning', watch)).map(causeOf),
  ];
  return { index: tablesIndex(state, checkTable), value: { causes } };
}

/**
 * Groups the single causes that the caller may see, the critical ones first. Rights are checked before
 * the grouping: a group shows the output of one check, and only some of its nodes.
 */
export function showCauses({ causes: all }: Causes, may: AclVerdict): Visible<Causes> {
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
  const ofNodes = visible.filter(isOfFailedNode).map((cause) => {
    const services = cause.services.filter(maySeeService);
    return {
      ...cause,
      services: [...new Set(services)].slice(0, NAME_COUNT_MAX),
      instanceCount: services.length,
    };
  });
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
 * Leaves out a check if its instance has another one of this name, so that the instance counts once.
 *
 * @param checks - of one status, in the order of their nodes.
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
  const { status, checkId, name, node, serviceName, output } = check;
  return {
    status,
    checkId,
    checkName: name,
    output: outputOf(
      checkId === CERTIFICATE_CHECK_ID ? { ...check, output: lateLinesOf(output) } : check,
    ),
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
 * Joins single causes of one status into one for each service and check name. Node checks are grouped by
 * their name alone. The maps are nested because building a key for each of 10,000 checks takes long.
 */
function sharedCauses(singles: readonly CriticalCause[]): CriticalCause[] {
  const byService = new Map<string, Map<string, Group>>();
  for (const cause of singles) {
    const { service, checkId, checkName, output, nodes } = cause;
    // Group the certificate warnings of different nodes only if their certificates expire at the
    // same time.
    const name = checkId === CERTIFICATE_CHECK_ID ? `${checkName}\n${output}` : checkName;
    const byName = obtain(byService, foldCase(service), () => new Map());
    const group = obtain(byName, name, () => ({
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

/** The value of a key, which is added first if the map lacks it. */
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
