import type { CommandFailure } from '../../../store/command-failure.js';
import { type State, treeOf } from '../../../store/state.js';
import { refusalOf } from '../config-entries/endpoints.js';
import { protocolProblem } from '../config-entries/protocol-problem.js';
import { configTable, entryKey } from '../config-entries/table.js';
import { definitionOf, type IntentionCommand } from './commands.js';
import { INTENTIONS_KIND, withIntention } from './model.js';

/** Refuses an intention with HTTP `Permissions` whose destination is declared as TCP. */
export function tcpRefusal(
  command: IntentionCommand,
  state: State | undefined,
): CommandFailure | undefined {
  if (state === undefined || command.type !== 'intention-set') return undefined;
  const intention = definitionOf(command);
  if (intention.permissions.length === 0) return undefined;
  const present = treeOf(state, configTable).get(entryKey(INTENTIONS_KIND, command.destination));
  return refusalOf(protocolProblem(withIntention(present, intention, command.source), state));
}
