import {
  type CommandFailure,
  type CommandResult,
  commandFailure,
} from '../store/command-failure.js';

/** Converts the result of a command into the answer to a write: whether its condition was met. */
export function outcomeOf(result: CommandResult): boolean | CommandFailure {
  switch (result.type) {
    case 'done':
      return true;
    case 'value':
      return result.value !== false;
    case 'ignored':
      return commandFailure('MALFORMED', 'the leader does not know this command');
    case 'failure':
      return result;
  }
}
