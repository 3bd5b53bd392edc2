import { defineHook, type Hook } from '../../../store/hooks.js';
import type { StateTransaction } from '../../../store/state-transaction.js';

/** Called when a node has been deleted, after the removal of its services and checks is scheduled. */
export const nodeDeletedHook: Hook<(transaction: StateTransaction, node: string) => void> =
  defineHook('nodeDeleted');

/** Called when a check has become critical, or has been deleted on its own or with its service. */
export const checkFailedHook: Hook<
  (transaction: StateTransaction, node: string, checkId: string) => void
> = defineHook('checkFailed');
