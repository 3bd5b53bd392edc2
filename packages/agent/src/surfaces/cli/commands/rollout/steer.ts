import { view } from '../../attempt.js';
import { serverFlags } from '../../client-flags.js';
import type { CliCommand } from '../../command.js';
import { rolloutPath } from './arguments.js';
import { progressOf } from './render.js';

const outcomes: Readonly<Record<string, string>> = {
  aborted: 'is aborted: all datacenters show the old values',
  halted: 'was halted before: all datacenters show the old values',
  reverted: 'is reverted: the old values are written back',
};

function steerCommand(action: string, failure: string, help: string): CliCommand {
  return {
    usage: '[options] ID',
    help,
    flags: serverFlags,
    async run({ client, positionals, say }) {
      const path = `${rolloutPath(positionals)}/${action}`;
      const rollout = await view(failure, client, { method: 'PUT', path });
      const state = rollout.field('State').text();
      const outcome = outcomes[state] ?? `is ${state} at wave ${progressOf(rollout)}`;
      say(`Rollout ${rollout.field('ID').text()} ${outcome}.`);
      return 0;
    },
  };
}

/** `rollout pause`. */
export const rolloutPause: CliCommand = steerCommand(
  'pause',
  'Error pausing the rollout',
  'Opens no further wave of a rollout. The open waves keep the new values, and still take them back if a check becomes critical.',
);

/** `rollout continue`. */
export const rolloutContinue: CliCommand = steerCommand(
  'continue',
  'Error continuing the rollout',
  'Lets a paused rollout go on. The hold time of its present wave begins anew.',
);

/** `rollout abort`. */
export const rolloutAbort: CliCommand = steerCommand(
  'abort',
  'Error aborting the rollout',
  'Takes a rollout back in all datacenters at once. If it is done, writes the old values back, unless somebody has changed them since.',
);
