import type { AclPermissions } from '../../../request/access-rule.js';
import { conditionKindOf, isFault } from '../../../telemetry/condition-kinds.js';
import { isAgentlessNodeName } from '../../data/agentless/addresses.js';
import type { ConditionList, NodeCondition } from './endpoints.js';

/** The most conditions of one kind in an answer. */
const SHOWN_COUNT_MAX = 20;

/** The name that a caller asks about. All names are in lower case. */
export interface ConditionScope {
  readonly name: string;
  readonly isDatacenter: boolean;
  /** The nodes with an instance of the service of that name. */
  readonly hosts: ReadonlySet<string>;
  readonly may: AclPermissions;
}

/** Picks the conditions that concern a name, as far as the caller may read them. */
export function selectConditions(
  all: readonly NodeCondition[],
  { name, isDatacenter, hosts, may }: ConditionScope,
): ConditionList {
  const mayRead = (resource: 'node' | 'service', one: string): boolean =>
    may({ resource, name: one, access: 'read' });
  const isAgentless = [...hosts].some(isAgentlessNodeName);
  const conditions: NodeCondition[] = [];
  const counts = new Map<string, number>();
  let isAnyHidden = false;
  for (const condition of all) {
    const { node, service } = condition;
    const kind = conditionKindOf(condition.name);
    // A name that the caller may not read matches nothing, so that it looks like an unknown one.
    const isOfService =
      service === ''
        ? (kind?.affectsServices && hosts.has(node.toLowerCase())) ||
          (kind?.affectsAgentless && isAgentless)
        : service.toLowerCase() === name && mayRead('service', service);
    const isOfNode = node.toLowerCase() === name && mayRead('node', node);
    const isShown = kind?.explainsAbsence
      ? isOfService && hosts.size === 0
      : (isDatacenter && isFault(condition)) || isOfNode || isOfService;
    if (!isShown) continue;
    if (!mayRead('node', node) || (service !== '' && !mayRead('service', service))) {
      isAnyHidden = true;
      continue;
    }
    const count = (counts.get(condition.name) ?? 0) + 1;
    counts.set(condition.name, count);
    if (count <= SHOWN_COUNT_MAX) conditions.push(condition);
  }
  const unchecked = [...counts]
    .filter(([, count]) => count > SHOWN_COUNT_MAX)
    .map(([kind, count]) => `${count - SHOWN_COUNT_MAX} more reports of ${kind}`);
  if (isAnyHidden) unchecked.push('reports about nodes or services that this token may not read');
  return { conditions, unchecked };
}

/** Removes texts that can name datacenters which a hub hides from the caller's. */
export function forOutsiders(condition: NodeCondition, own?: string): NodeCondition {
  const { name, service, subject, sinceWallMs } = condition;
  const kind = conditionKindOf(name);
  if (name === 'duplicate-datacenter' && subject === own) return condition;
  const isFromGossip = sinceWallMs === 0;
  if (isFromGossip || (kind !== undefined && kind.namesDatacenters !== true)) return condition;
  const evidence = 'an agent of that datacenter tells more';
  return {
    ...condition,
    subject: service === '' ? (kind?.hiddenSubject ?? '') : subject,
    evidence,
  };
}
