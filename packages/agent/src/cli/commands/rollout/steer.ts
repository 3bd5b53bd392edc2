import type * as api from '@konsul/client/api';
import { attempt } from '../../attempt.js';
import { serverFlags } from '../../client-flags.js';
import type { CliCommand } from '../../command.js';
import { rolloutIds } from '../../name-lists.js';
import { rolloutId } from './arguments.js';
import { progressOf } from './render.js';

const outcomes: Readonly<Partial<Record<api.RolloutState, string>>> = {
  aborted: 'is aborted: all datacenters show the old values',
  halted: 'was halted before: all datacenters show the old values',
  reverted: 'is reverted: the old values are written back',
};

function steerCommand(
  action: 'pause' | 'continue' | 'abort',
  failure: string,
  help: string,
): CliCommand {
  return {
    usage: '[options] ID',
    help,
    flags: serverFlags,
    async run({ client, positionals, suggestions, say }) {
      const params = { id: rolloutId(positionals) };
      suggestions.ifFailed(rolloutIds, params.id);
      const rollout = await attempt(
        failure,
        client.call(`PUT /v1/rollout/:id/${action}`, { params }),
      );
      const state = rollout.State;
      const outcome = outcomes[state] ?? `is ${state} at wave ${progressOf(rollout)}`;
      say(`Rollout ${rollout.ID} ${outcome}.`);
      return 0;
    },
  };
}

/** `rollout pause`. */
export const rolloutPause: CliCommand = steerCommand(
  'pause',
  'Error pausing the rollout',
  'Pauses a rollout before its next wave. Datacenters that already have the new values keep them. Their health is still watched: a check that becomes critical in one of them still reverts the rollout.',
);

/** `rollout continue`. */
export const rolloutContinue: CliCommand = steerCommand(
  'continue',
  'Error continuing the rollout',
  'Resumes a paused rollout. The hold time of its current wave starts again.',
);

/** `rollout abort`. */
export const rolloutAbort: CliCommand = steerCommand(
  'abort',
  'Error aborting the rollout',
  'Reverts a rollout in all datacenters, without waves. The primary datacenter must be reachable. If the rollout has already finished, the old values are written back; that is refused if somebody has changed one of its items since.',
);
