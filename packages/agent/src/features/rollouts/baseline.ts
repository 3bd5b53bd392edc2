import { type ByteString, tableKey } from '../../store/byte-string.js';
import type { StateTransaction } from '../../store/state-transaction.js';
import { checkTable, serviceTable } from '../catalog/table.js';
import { BASELINE_CHECKS_MAX } from './limits.js';
import type { RolloutName } from './model.js';
import { standingTable } from './table.js';

/** How many service instances one step of a log entry looks at. */
const STEP_COUNT = 64;

/**
 * Creates the standing of a rollout, with the datacenter's health in the same log entry that stages
 * the new values. Measured any later, for example by a new leader, the health could already contain
 * the damage.
 *
 * @returns why the datacenter cannot judge the rollout; undefined: it can.
 */
export function noteBaseline(
  transaction: StateTransaction,
  { id, startedAtMs }: RolloutName,
): string | undefined {
  const checks = transaction.table(checkTable);
  const criticalCount = checks.countBy('status', tableKey('critical'));
  if (criticalCount > BASELINE_CHECKS_MAX) {
    return `${criticalCount} checks are critical already, more than the ${BASELINE_CHECKS_MAX} that a rollout can ignore`;
  }
  const critical = checks.entriesBy('status', tableKey('critical')).map(({ value }) => value);
  transaction.table(standingTable).put({
    id,
    startedAtMs,
    atIndex: transaction.index,
    criticalChecks: critical.map((check) => checkTable.key(check)),
    healthyServices: [],
    reason: '',
  });
  const failing = new Set(critical.map(({ node, serviceId }) => tableKey(node, serviceId)));
  transaction.later(noteServices(transaction, id, failing));
  return undefined;
}

/** @param failing Keys of the failing instances; a failing node has the empty service id. */
function* noteServices(
  transaction: StateTransaction,
  id: string,
  failing: ReadonlySet<ByteString>,
): Generator<undefined> {
  const healthy = new Set<string>();
  let count = 0;
  for (const { key, value } of transaction.table(serviceTable).scan()) {
    if (!failing.has(key) && !failing.has(tableKey(value.node, ''))) healthy.add(value.service);
    count += 1;
    if (count % STEP_COUNT === 0) yield;
  }
  const standings = transaction.table(standingTable);
  const standing = standings.get(id);
  if (standing?.reason === '') standings.put({ ...standing, healthyServices: [...healthy] });
}
