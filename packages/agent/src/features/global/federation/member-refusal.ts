import { type CommandFailure, commandFailure } from '../../../store/command-failure.js';
import type { StateTransaction } from '../../../store/state-transaction.js';
import { currentRole } from './table.js';

/**
 * Refuses a local change to global data if the datacenter belongs to a federation. This happens
 * when the datacenter joined after the command was sent. Returns undefined if it belongs to no
 * federation, so that the change is allowed.
 */
export function refuseMember(transaction: StateTransaction): CommandFailure | undefined {
  return currentRole(transaction).record === undefined
    ? undefined
    : commandFailure('INVALID', 'global data is written by the primary datacenter; try again');
}
