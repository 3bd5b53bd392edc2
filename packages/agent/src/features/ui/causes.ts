import { tableKey } from '../../store/byte-string.js';
import { type QueryAnswer, type State, tablesIndex, treeOf } from '../../store/state.js';
import type { WatchSet } from '../../store/watch-set.js';
import type { CheckStatus, HealthCheck } from '../catalog/model.js';
import { checkTable, serviceTable } from '../catalog/table.js';
import { CERTIFICATE_CHECK_ID, lateLinesOf } from './expiring-certificates.js';
import type { CriticalCause } from './messages.js';
import { outputOf } from './short-instances.js';

/** The maximum number of names that one cause lists. */
const NAME_COUNT_MAX = 8;
/** The most causes that are listed. Those that affect the most instances come first. */
const CAUSE_COUNT_MAX = 100;

/**
 * Groups the failing checks into causes: first the critical ones, then the warnings. A failed node
 * counts as one cause, which includes the services on it.
 */
export function causesOf(state: State, watch: WatchSet): QueryAnswer<readonly CriticalCause[]> {
  const critical = checksIn(state, 'critical', watch);
  const ofNodes = critical.filter(({ serviceId }) => serviceId === '');
  const failedNodes = new Set(ofNodes.map(({ node }) => tableKey(node)));
  const others = critical.filter(({ node }) => !failedNodes.has(tableKey(node)));
  const causes = [
    ...ofNodes.map((check) => causeOnNode(state, check)),
    ...sharedCauses(others),
  ].sort(byInstances);
  const warnings = sharedCauses(checksIn(state, 'warning', watch)).sort(byInstances);
  const value = [...causes, ...warnings].slice(0, CAUSE_COUNT_MAX);
  return { index: tablesIndex(state, checkTable), value };
}

function checksIn(state: State, status: CheckStatus, watch: WatchSet): readonly HealthCheck[] {
  const entries = treeOf(state, checkTable, 'status').entriesWatched(tableKey(status), watch);
  return Array.from(entries, ({ value }) => value);
}

function byInstances(left: CriticalCause, right: CriticalCause): number {
  return right.instanceCount - left.instanceCount;
}

function causeOnNode(state: State, check: HealthCheck): CriticalCause {
  const services = new Set<string>();
  let instanceCount = 0;
  for (const { value } of treeOf(state, serviceTable).entries(tableKey(check.node))) {
    instanceCount += 1;
    services.add(value.service);
  }
  return {
    ...summaryOf(check),
    service: '',
    nodes: [check.node],
    services: [...services].slice(0, NAME_COUNT_MAX),
    instanceCount,
  };
}

/**
 * Groups checks into one cause for each service and check name. Node checks are grouped by their
 * name alone.
 */
function sharedCauses(checks: readonly HealthCheck[]): CriticalCause[] {
  const groups = new Map<string, HealthCheck[]>();
  for (const check of checks) {
    // Group the certificate warnings of different nodes only if their certificates expire at the
    // same time.
    const expiry = check.checkId === CERTIFICATE_CHECK_ID ? lateLinesOf(check.output) : '';
    const key = tableKey(check.serviceName, check.name, expiry);
    const group = groups.get(key);
    if (group === undefined) groups.set(key, [check]);
    else group.push(check);
  }
  return [...groups.values()].flatMap((group) => {
    const [first] = group;
    if (first === undefined) return [];
    const instances = new Set(group.map(({ node, serviceId }) => tableKey(node, serviceId)));
    const nodes = [...new Set(group.map(({ node }) => node))].slice(0, NAME_COUNT_MAX);
    const { serviceName: service } = first;
    return [{ ...summaryOf(first), service, nodes, services: [], instanceCount: instances.size }];
  });
}

function summaryOf(
  check: HealthCheck,
): Pick<CriticalCause, 'status' | 'checkId' | 'checkName' | 'output'> {
  return {
    status: check.status,
    checkId: check.checkId,
    checkName: check.name,
    output: outputOf(
      check.checkId === CERTIFICATE_CHECK_ID
        ? { ...check, output: lateLinesOf(check.output) }
        : check,
    ),
  };
}
