import { booleanFlags, valueFlags } from '@konsul/runtime/command-line/internal';
import { AgentError } from '../../../errors.js';
import { attempt } from '../../attempt.js';
import { serverFlags } from '../../client-flags.js';
import type { CliCommand } from '../../command.js';
import { formatFlag, wantsJson } from '../../json-output.js';
import { datacenterNames } from '../../name-lists.js';
import { scheduleFlags, scheduleOf } from './arguments.js';
import { changeFlags, changesOf } from './changes.js';
import { follow } from './follow.js';
import { changesText, datacentersText } from './render.js';

/** `rollout start`. */
export const rolloutStart: CliCommand = {
  usage: '[options] [KEY=DATA | KEY=@FILE | KEY | SOURCE:DESTINATION[=allow|deny]]...',
  help: 'Changes global keys, intentions, config entries, policies and roles in waves: one group of datacenters at a time. The rollout is reverted everywhere if, in a datacenter that has the new values, a check becomes critical or a service loses its last healthy instance. It is also reverted if such a datacenter loses contact with the primary for 10 s. An argument without "=" deletes that key or intention.',
  flags: [
    ...serverFlags,
    ...scheduleFlags,
    ...changeFlags,
    ...formatFlag,
    ...valueFlags({
      description: 'The purpose of the rollout.',
      id: 'Name of the rollout. Default: a random one.',
    }),
    ...booleanFlags({
      'dry-run': 'Only show the changes, and which datacenters each wave would reach.',
      wait: 'Wait for the end of the rollout; exit with 1 unless it succeeded.',
    }),
  ],
  async run(context) {
    const { client, flags, say, complain } = context;
    const [isDryRun, isJson, schedule] = [
      flags.isOn('dry-run'),
      wantsJson(flags),
      scheduleOf(flags),
    ];
    if (isDryRun && flags.isOn('wait')) {
      throw new AgentError('INVALID_USAGE', '-wait cannot be used with -dry-run');
    }
    const changes = await changesOf(context);
    if (changes.length === 0) {
      throw new AgentError('INVALID_USAGE', 'Missing a change, such as global/KEY=DATA');
    }
    const waves = flags.list('wave').flatMap((wave) => wave.split(','));
    context.suggestions.ifFailed(datacenterNames, ...waves.filter((name) => !name.includes('*')));
    const call = client.call('PUT /v1/rollout', {
      query: { 'dry-run': isDryRun },
      body: {
        ID: flags.text('id'),
        Description: flags.text('description'),
        ...schedule,
        Changes: changes,
      },
    });
    const rollout = await attempt('Error starting the rollout', call);
    const id = rollout.ID;
    const hold = `Each wave must be healthy for ${rollout.Hold}.`;
    const end = isDryRun
      ? `Dry run: nothing was changed. ${hold}`
      : `Rollout ${id} has started. ${hold}`;
    if (isJson) say(JSON.stringify(rollout, undefined, 2));
    else say([changesText(rollout), datacentersText(rollout.Datacenters), end].join('\n\n'));
    return flags.isOn('wait') ? await follow(context, id, isJson ? complain : say) : 0;
  },
};
