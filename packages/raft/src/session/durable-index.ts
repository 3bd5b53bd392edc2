import { reasonOf } from '../errors.js';
import type { StateMachine, StateMachineStart } from '../node/state-machine.js';

const NO_STORE =
  'the state machine is on disk and its sessions are not: each start restores a snapshot or reads the log again, and a command that is repeated after a restart may not get its result. Give withSessions the option store';
const UNUSABLE =
  'lastApplied of the state machine cannot be used, so commands may run twice after a restart. Correct it, and keep the state and the log on the same disk';

/**
 * Asks a state machine that has no session store for its last durable index, and warns of the
 * limits of that setup. A wrong answer counts as 0 and does not stop the start, since such a machine
 * may rely on `restore` alone.
 */
export async function indexWithoutStore(
  machine: Pick<StateMachine<unknown>, 'lastApplied'>,
  start: StateMachineStart | undefined,
): Promise<number> {
  if (machine.lastApplied === undefined) return 0;
  try {
    const index = await durableIndex(machine, start);
    start?.logger.warn(NO_STORE);
    return index;
  } catch (error) {
    start?.logger.warn(UNUSABLE, { reason: reasonOf(error) });
    return 0;
  }
}

/** @throws Error when the state machine's `lastApplied` gives no index of the node's log. */
export async function durableIndex(
  machine: Pick<StateMachine<unknown>, 'lastApplied'>,
  start: StateMachineStart | undefined,
): Promise<number> {
  const index: unknown = await machine.lastApplied?.(start);
  if (typeof index !== 'number' || !Number.isSafeInteger(index) || index < 0) {
    throw new Error(`lastApplied must give an integer of 0 or more; it gave ${String(index)}`);
  }
  if (start !== undefined && index > start.lastIndex) {
    throw new Error(`the state machine has applied ${index}, the log ends at ${start.lastIndex}`);
  }
  return index;
}
