import type { CommandContext } from '../../command.js';
import { refuse } from './file-options.js';

/**
 * Stops a step that would cut agents off. With `-force`, only warns.
 *
 * @param steps - the steps that must come first.
 */
export function refuseUnlessForced(
  { flags, say }: CommandContext,
  problem: string,
  steps: string,
): void {
  if (!flags.isOn('force'))
    refuse(`${problem}. ${steps}. Nothing was changed; -force continues anyway`);
  say(`Continuing because of -force. ${problem}.`);
}
