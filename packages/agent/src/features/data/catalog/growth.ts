import { weightOf } from '../../../request/weight.js';
import { tableKey } from '../../../store/byte-string.js';
import { type Growth, largestGrowth, SMALL_ROW_BYTES } from '../../../store/growth.js';
import { type State, treeOf } from '../../../store/state.js';
import type { CheckDefinition, NodeDefinition, Registration, ServiceDefinition } from './model.js';
import { SERF_CHECK_ID } from './reserved-names.js';
import { checkTable, nodeTable, serviceTable } from './table.js';

const MAINTENANCE_CHECK = /^_(node_maintenance$|service_maintenance:)/;
/** Ends a loop that adds failing checks to one instance while the heap is full. */
const CHECK_COUNT_MAX = 64;

/**
 * The growth of a registration. Agents send the results of checks together with their unchanged
 * node and service. The node of a new agent may use the reserve, since its sessions need it.
 */
export function registrationGrowth(registration: Registration, state: State): Growth {
  const { node, service, checks, skipNodeUpdate } = registration;
  const isKnown = treeOf(state, nodeTable).get(tableKey(node.node)) !== undefined;
  const isAgent = checks.some(({ checkId }) => checkId === SERF_CHECK_ID);
  const ofNode = isAgent && !isKnown ? reserveIfSmall(node) : nodeGrowth(node, state);
  return largestGrowth([
    isKnown && skipNodeUpdate ? 'none' : ofNode,
    service === undefined ? 'none' : serviceGrowth(node.node, service, state),
    ...checks.map((check) => checkGrowth(node.node, check, state)),
  ]);
}

export function nodeGrowth(node: NodeDefinition, state: State): Growth {
  const stored = treeOf(state, nodeTable).get(tableKey(node.node));
  if (stored === undefined) return 'data';
  return weightOf(node) <= weightOf(stored) ? 'none' : reserveIfSmall(node);
}

export function serviceGrowth(node: string, service: ServiceDefinition, state: State): Growth {
  const stored = treeOf(state, serviceTable).get(tableKey(node, service.id));
  return stored !== undefined && weightOf(service) <= weightOf(stored) ? 'none' : 'data';
}

/**
 * A known check may always change its status, and its output within a bound. A new one is always
 * accepted if callers would otherwise take its instance or node for healthier than it is.
 */
export function checkGrowth(node: string, check: CheckDefinition, state: State): Growth {
  const { checkId } = check;
  const stored = treeOf(state, checkTable).get(tableKey(node, checkId));
  if (stored === undefined) {
    if (isBadNews(node, check, state)) return 'none';
    const isBuiltIn = checkId === SERF_CHECK_ID || MAINTENANCE_CHECK.test(checkId);
    return isBuiltIn ? reserveIfSmall(check) : 'data';
  }
  return weightOf(check) <= Math.max(SMALL_ROW_BYTES, weightOf(stored)) ? 'none' : 'reserve';
}

/** Whether a small new check does not pass, and its known instance or node is not yet critical. */
function isBadNews(node: string, check: CheckDefinition, state: State): boolean {
  const { serviceId, status } = check;
  if (status === 'passing' || weightOf(check) > SMALL_ROW_BYTES) return false;
  const subject =
    serviceId === ''
      ? treeOf(state, nodeTable).get(tableKey(node))
      : treeOf(state, serviceTable).get(tableKey(node, serviceId));
  if (subject === undefined) return false;
  let count = 0;
  for (const other of treeOf(state, checkTable, 'instance').entries(tableKey(node, serviceId))) {
    count += 1;
    if (other.value.status === 'critical' || count >= CHECK_COUNT_MAX) return false;
  }
  return true;
}

function reserveIfSmall(row: unknown): Growth {
  return weightOf(row) <= SMALL_ROW_BYTES ? 'reserve' : 'data';
}
