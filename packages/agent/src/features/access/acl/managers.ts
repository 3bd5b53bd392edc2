import type { StateTransaction } from '../../../store/state-transaction.js';
import { managementPolicy } from './built-in.js';
import type { TokenDefinition } from './model.js';
import { bootstrapTable } from './table.js';

/**
 * Records that a management token exists, so that a bootstrap cannot create another one. This
 * includes a management token that is replicated from another datacenter.
 */
export function noteManager(
  transaction: StateTransaction,
  token: TokenDefinition | undefined,
): void {
  const isManager = token?.policies.some(({ id }) => id === managementPolicy.id);
  const bootstrap = transaction.table(bootstrapTable);
  if (isManager === true && bootstrap.get('') === undefined) {
    bootstrap.put({ resetIndex: transaction.index });
  }
}
