import type { RoleAction } from '@konsul/replicator/core';
import { applyCommand } from '../../src/features/state-machine.js';
import type { CommandResult } from '../../src/store/command-result.js';
import { emptyState, type State } from '../../src/store/state.js';
import { type Command, encodeCommand } from './commands.js';

/**
 * The replicated state of one datacenter, to which tests apply commands as consecutive log entries.
 */
export class StateLog {
  state: State = emptyState();
  /** The index of the last log entry. */
  index = 0;

  apply(command: Command): CommandResult {
    this.index += 1;
    const applied = applyCommand(this.state, encodeCommand(command), this.index);
    this.state = applied.state;
    return applied.result;
  }

  /** Applies an action to the datacenter's role in its federation. */
  act(action: RoleAction): CommandResult {
    const random = (this.index + 1).toString(16).padStart(16, '0');
    return this.apply({
      type: 'federation',
      datacenter: 'dc1',
      command: { action, random, pool: [] },
    });
  }
}
