import { treeOf } from '../../../store/state.js';
import type { StateTransaction } from '../../../store/state-transaction.js';
import { copyTable } from './table.js';

/** Marks the copies of a backup, since their sources may have changed any key after it. */
export function markRestoredCopies(transaction: StateTransaction): void {
  for (const { value: copy } of treeOf(transaction.base, copyTable).entries()) {
    transaction.table(copyTable).put({ ...copy, isFromBackup: true });
  }
}
