import { AGENT_SERVICES } from '../../../config/agent-services.js';
import { type ByteString, tableKey } from '../../../store/byte-string.js';
import { type State, treeOf } from '../../../store/state.js';
import { checksBearingOn } from '../../data/catalog/checks.js';
import type { HealthCheck } from '../../data/catalog/model.js';
import { checkTable, serviceIndexTable, serviceTable } from '../../data/catalog/table.js';
import type { LocalStatus } from './model.js';
import { shorten } from './shorten.js';

const OUTPUT_LENGTH_MAX = 120;
const CONFINED = 'a service of a region';

/** How a datacenter's health has worsened since a rollout reached it. */
export interface Damage {
  /** A reason to revert the rollout at once. Undefined if there is none. */
  readonly certain: string | undefined;
  /**
   * Critical checks that are new or have not reported a result yet, each with a description. Every
   * check starts as critical, so these count as damage only if they stay critical.
   */
  readonly suspects: ReadonlyMap<ByteString, string>;
}

/**
 * The cached result of {@link damageOf} for one rollout, with the tables from which it was
 * computed.
 */
interface Look {
  readonly known: ReadonlySet<ByteString>;
  readonly checks: object;
  readonly services: object;
  readonly damage: Damage;
}

const looks = new WeakMap<LocalStatus, Look>();

/**
 * Caches the list of critical checks for each version of the check table, so that all rollouts
 * share one list.
 */
const criticalLists = new WeakMap<object, readonly (readonly [ByteString, HealthCheck])[]>();

/**
 * Compares this datacenter's current health with its health at the moment when a rollout reached
 * it. The descriptions reach all datacenters, so they say nothing about services that `isConfined`
 * to a region.
 */
export function damageOf(
  state: State,
  localStatus: LocalStatus,
  isConfined: (service: string) => boolean = () => false,
): Damage {
  const [checks, services] = [treeOf(state, checkTable), treeOf(state, serviceTable)];
  const last = looks.get(localStatus);
  if (last?.checks === checks && last.services === services) return last.damage;
  const known = last?.known ?? new Set(localStatus.criticalChecks);
  const damage = compare(state, { localStatus, known }, isConfined);
  looks.set(localStatus, { known, checks, services, damage });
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

function compare(
  state: State,
  { localStatus, known }: { localStatus: LocalStatus; known: ReadonlySet<ByteString> },
  isConfined: (service: string) => boolean,
): Damage {
  const suspects = new Map<ByteString, string>();
  for (const [key, check] of criticalIn(state)) {
    if (known.has(key) || !isWatched(check.serviceName) || isInMaintenance(state, check)) continue;
    const isBeginning = check.createIndex > localStatus.atIndex || check.output === '';
    const isSecret = check.serviceName !== '' && isConfined(check.serviceName);
    const text = isSecret ? `a check of ${CONFINED} became critical` : describeCheck(check);
    if (!isBeginning) return { certain: text, suspects };
    suspects.set(key, text);
  }
  const lost = localStatus.healthyServices.find(
    (name) => isWatched(name) && isLost(state, name, { localStatus, known }),
  );
  const subject = lost && (isConfined(lost) ? CONFINED : `service "${lost}"`);
  return { certain: subject && `${subject} has no healthy instance left`, suspects };
}

/**
 * The services by which servers report their own state do not count, since no value of a rollout
 * can harm them. The one for global data fails during a promotion, and moves with the leader.
 */
function isWatched(service: string): boolean {
  return !AGENT_SERVICES.includes(service);
}

/** Whether an operator has taken the node or the service instance of a check out of use. */
function isInMaintenance(state: State, { node, serviceId }: HealthCheck): boolean {
  const checks = treeOf(state, checkTable);
  return ['_node_maintenance', `_service_maintenance:${serviceId}`].some(
    (id) => checks.get(tableKey(node, id)) !== undefined,
  );
}

/**
 * Whether a service has lost all instances that were healthy before the rollout. An instance that
 * still exists but fails since the rollout does not count as lost, because failing checks are
 * detected separately.
 */
function isLost(
  state: State,
  service: string,
  { localStatus, known }: { localStatus: LocalStatus; known: ReadonlySet<ByteString> },
): boolean {
  const key = tableKey(service);
  const changedAt = treeOf(state, serviceIndexTable).get(key)?.index;
  if (changedAt !== undefined && changedAt <= localStatus.atIndex) return false;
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
