import { type ByteString, tableKey } from '../../store/byte-string.js';
import { type State, treeOf } from '../../store/state.js';
import { checksBearingOn } from '../catalog/checks.js';
import type { HealthCheck } from '../catalog/model.js';
import { checkTable, serviceIndexTable, serviceTable } from '../catalog/table.js';
import type { Standing } from './model.js';
import { shorten } from './shorten.js';

const OUTPUT_LENGTH_MAX = 120;

/** The differences between a datacenter's health and its baseline. */
export interface Damage {
  /** A reason to take the rollout back at once; undefined: there is none. */
  readonly certain: string | undefined;
  /**
   * Critical checks that are new or have reported nothing yet, each with a description. Checks begin
   * as critical, so these only count if they stay so.
   */
  readonly suspects: ReadonlyMap<ByteString, string>;
}

/** The last result for a standing, with the tables that it came from. */
interface Look {
  readonly known: ReadonlySet<ByteString>;
  readonly checks: object;
  readonly services: object;
  readonly damage: Damage;
}

const looks = new WeakMap<Standing, Look>();

/** The critical checks of each version of the table, so that all rollouts share one list. */
const criticalLists = new WeakMap<object, readonly (readonly [ByteString, HealthCheck])[]>();

/** Compares the health of this datacenter with the moment when a rollout reached it. */
export function damageOf(state: State, standing: Standing): Damage {
  const [checks, services] = [treeOf(state, checkTable), treeOf(state, serviceTable)];
  const last = looks.get(standing);
  if (last?.checks === checks && last.services === services) return last.damage;
  const known = last?.known ?? new Set(standing.criticalChecks);
  const damage = compare(state, standing, known);
  looks.set(standing, { known, checks, services, damage });
  return damage;
}

function criticalIn(state: State): readonly (readonly [ByteString, HealthCheck])[] {
  const tree = treeOf(state, checkTable, 'status');
  const list =
    criticalLists.get(tree) ??
    Array.from(
      tree.entries(tableKey('critical')),
      ({ value }) => [checkTable.key(value), value] as const,
    );
  criticalLists.set(tree, list);
  return list;
}

function compare(state: State, standing: Standing, known: ReadonlySet<ByteString>): Damage {
  const suspects = new Map<ByteString, string>();
  for (const [key, check] of criticalIn(state)) {
    if (known.has(key) || isInMaintenance(state, check)) continue;
    const isBeginning = check.createIndex > standing.atIndex || check.output === '';
    if (!isBeginning) return { certain: describeCheck(check), suspects };
    suspects.set(key, describeCheck(check));
  }
  const lost = standing.healthyServices.find((name) => isLost(state, name, { standing, known }));
  return { certain: lost && `service "${lost}" has no healthy instance left`, suspects };
}

/** Whether an operator has taken the node or the service instance of a check out of use. */
function isInMaintenance(state: State, { node, serviceId }: HealthCheck): boolean {
  const checks = treeOf(state, checkTable);
  return ['_node_maintenance', `_service_maintenance:${serviceId}`].some(
    (id) => checks.get(tableKey(node, id)) !== undefined,
  );
}

/**
 * Whether all instances of a service are gone, except those that were failing before. Instances
 * that have begun to fail since do not count here: the rules for checks decide about them.
 */
function isLost(
  state: State,
  service: string,
  { standing, known }: { standing: Standing; known: ReadonlySet<ByteString> },
): boolean {
  const key = tableKey(service);
  const changedAt = treeOf(state, serviceIndexTable).get(key)?.index;
  if (changedAt !== undefined && changedAt <= standing.atIndex) return false;
  const isOldFailure = (check: HealthCheck): boolean =>
    check.status === 'critical' && known.has(checkTable.key(check));
  for (const { value } of treeOf(state, serviceTable, 'service').entries(key)) {
    if (!checksBearingOn(state, value).some(isOldFailure)) return false;
  }
  return true;
}

function describeCheck({ node, checkId, serviceName, output }: HealthCheck): string {
  const subject = serviceName === '' ? '' : ` of service "${serviceName}"`;
  const said = shorten(output, OUTPUT_LENGTH_MAX);
  return `check "${checkId}"${subject} on node "${node}" became critical${said && `: ${said}`}`;
}
