import type { StateRules } from '../cluster/replicated-state.js';
import { type AppliedCommand, applyEntry, applyInSteps } from '../store/apply-entry.js';
import type { State } from '../store/state.js';
import { StateSchema } from '../store/state-schema.js';
import { LOG_FORMAT } from '../version.js';
import { delayLostLocks } from './data/kv/locks.js';
import { features, globalKinds, hooks } from './registry.js';

/**
 * The tables of all features and the commands that change them: the replicated state of an agent.
 */
export const stateSchema: StateSchema = new StateSchema({
  tables: features.flatMap((feature) => feature.tables ?? []),
  commands: features.flatMap(({ commands = [] }) =>
    typeof commands === 'function' ? commands(globalKinds) : commands,
  ),
  hooks,
  logFormat: LOG_FORMAT,
});

/** Applies one log entry to an agent's replicated state. */
export function applyCommand(state: State, bytes: Uint8Array, raftIndex: number): AppliedCommand {
  return applyEntry(stateSchema, { state, bytes, raftIndex });
}

/** Like {@link applyCommand}, but in steps, so that other work can run between them. */
export function applyCommandInSteps(
  state: State,
  bytes: Uint8Array,
  raftIndex: number,
): Generator<undefined, AppliedCommand> {
  return applyInSteps(stateSchema, { state, bytes, raftIndex });
}

/** The replicated state of an agent, in the form that its Raft group needs. */
export const stateRules: StateRules = { schema: stateSchema, afterBackup: delayLostLocks };
