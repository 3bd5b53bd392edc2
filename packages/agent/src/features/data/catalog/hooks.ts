import type { CommandFailure } from '../../../store/command-failure.js';
import { defineHook, type Hook } from '../../../store/hooks.js';
import type { State } from '../../../store/state.js';
import type { StateTransaction } from '../../../store/state-transaction.js';

/** Called when a node has been deleted, after the removal of its services and checks is scheduled. */
export const nodeDeletedHook: Hook<(transaction: StateTransaction, node: string) => void> =
  defineHook('nodeDeleted');

/** Called when a check has become critical, or has been deleted on its own or with its service. */
export const checkFailedHook: Hook<
  (transaction: StateTransaction, node: string, checkId: string) => void
> = defineHook('checkFailed');

/** Returns why nothing may be registered on a node with this name; undefined if it may. */
export const nodeGuardHook: Hook<
  (transaction: StateTransaction, node: string, nodeId: string) => CommandFailure | undefined
> = defineHook('nodeGuard');

/** A service instance or a check of a node. */
export interface NodePart {
  readonly type: 'service' | 'check';
  readonly id: string;
}

/** Called after the deregistration of a part, or of the whole node, even if the catalog did not have it. */
export const deregisteredHook: Hook<
  (transaction: StateTransaction, node: string, part: NodePart | undefined) => void
> = defineHook('deregistered');

/** Returns the name of the service to which a part belongs that the catalog does not list. */
export const hiddenServiceHook: Hook<
  (state: State, node: string, part: NodePart) => string | undefined
> = defineHook('hiddenService');
