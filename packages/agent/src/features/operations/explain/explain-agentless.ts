import type { AclPermissions } from '../../../request/access-rule.js';
import { tableKey } from '../../../store/byte-string.js';
import { type State, treeOf } from '../../../store/state.js';
import { checkOfInstance } from '../../data/agentless/holders.js';
import { type Instance, isTtl } from '../../data/agentless/model.js';
import { instanceTable } from '../../data/agentless/table.js';
import type { ServiceHealth } from '../../data/catalog/service-health.js';
import type { Cause, CauseName } from './causes.js';
import { checkCauses, OUTPUT_LENGTH_MAX } from './check-causes.js';
import type { Diagnosis } from './explain-datacenter.js';
import type { Verdict } from './verdict.js';

type Rows = Iterable<{ readonly value: Instance }>;

/** The most hidden instances that are described. After a deployment, a service has many. */
const HIDDEN_COUNT_MAX = 5;

/** Why an instance without an agent is unhealthy; undefined for any other instance. */
export function agentlessCauses(
  state: State,
  { node, service, checks }: ServiceHealth,
): readonly Cause[] | undefined {
  const instance = treeOf(state, instanceTable).get(tableKey(node.node, service.id));
  if (instance === undefined) return undefined;
  return checks.flatMap((check) =>
    checkCauses(subjectOf(instance), [check]).map((one) => ({
      ...one,
      cause: causeOf(one.cause, instance, check.checkId),
    })),
  );
}

/** The instances of a service that have left the catalog and can come back, the latest first. */
export function hiddenCauses(state: State, service: string, may: AclPermissions): readonly Cause[] {
  return delistedCauses(hiddenOf(state, service), may);
}

/** The number of a service's hidden instances that the caller may read. */
export function hiddenCountOf(state: State, service: string, may: AclPermissions): number {
  let count = 0;
  for (const { value } of hiddenOf(state, service)) if (isVisible(value, may)) count += 1;
  return count;
}

/** Explains a node that has left the catalog with its last instance; undefined for any other name. */
export function explainHiddenNode(
  state: State,
  node: string,
  may: AclPermissions,
): Diagnosis | undefined {
  const causes = delistedCauses(treeOf(state, instanceTable).entries(tableKey(node)), may);
  if (causes.length === 0) return undefined;
  const title = 'All instances at this address are hidden';
  const detail = 'The node returns to the catalog with the first of them.';
  const verdict: Verdict = { kind: 'node', status: 'critical', title, detail, steps: [] };
  return { isWorking: false, causes, verdict };
}

function hiddenOf(state: State, service: string): Rows {
  return treeOf(state, instanceTable, 'hidden').entries(tableKey(service));
}

function delistedCauses(rows: Rows, may: AclPermissions): readonly Cause[] {
  const causes: Cause[] = [];
  let count = 0;
  for (const { value: instance } of rows) {
    count += 1;
    if (count > HIDDEN_COUNT_MAX) break;
    const { hidden, checks } = instance;
    if (hidden === undefined || !isVisible(instance, may)) continue;
    const why = hidden.isBySetting
      ? 'DeregisterCriticalServiceAfter had passed'
      : 'it was silent for a minute';
    const critical = checks.filter(({ status }) => status === 'critical');
    const evidence = [
      why,
      ...critical.map(
        ({ id, output }) =>
          `${id} is critical${output && `: ${output.slice(0, OUTPUT_LENGTH_MAX)}`}`,
      ),
    ];
    causes.push({ cause: 'instance-delisted', subject: subjectOf(instance), evidence });
  }
  return causes;
}

function isVisible({ node, service }: Instance, may: AclPermissions): boolean {
  return (
    may({ resource: 'node', name: node, access: 'read' }) &&
    may({ resource: 'service', name: service.service, access: 'read' })
  );
}

function causeOf(general: CauseName, instance: Instance, checkId: string): CauseName {
  if (general === 'maintenance') return 'agentless-maintenance';
  const check = checkOfInstance(instance, checkId);
  if (check === undefined) return general;
  if (!isTtl(check)) return 'probe-failing';
  return check.isSilent ? 'heartbeat-missing' : 'heartbeat-failing';
}

function subjectOf({ id, service }: Instance): string {
  return `${id} at ${service.address}`;
}
