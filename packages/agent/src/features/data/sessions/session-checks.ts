import { tableKey } from '../../../store/byte-string.js';
import type { StateTransaction } from '../../../store/state-transaction.js';
import { sessionNameOf } from '../catalog/check-probe.js';
import { putCheck } from '../catalog/service-indexes.js';
import { checkTable } from '../catalog/table.js';
import type { SessionDefinition } from './table.js';

/**
 * Updates the checks of type `session` that refer to this session by its name. Such a check passes
 * while the session exists.
 *
 * @returns the ids of the changed checks.
 */
export function updateSessionChecks(
  transaction: StateTransaction,
  { id, name, node }: SessionDefinition,
  isInForce: boolean,
): readonly string[] {
  const found = transaction.table(checkTable).entriesBy('session', tableKey(node, name));
  // Filter by the exact name: the table lookup ignores letter case, but session names are
  // case-sensitive.
  const checks = Array.from(found, ({ value }) => value).filter(
    (check) => sessionNameOf(check) === name,
  );
  for (const check of checks) {
    putCheck(transaction, {
      ...check,
      status: isInForce ? 'passing' : 'critical',
      // The same text as Consul's.
      output: `Session '${id}' ${isInForce ? 'in force' : 'is invalid'}`,
      modifyIndex: transaction.index,
    });
  }
  return checks.map(({ checkId }) => checkId);
}
