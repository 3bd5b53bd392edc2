import { formatTable } from '@konsul/runtime/command-line/internal';
import { AgentError } from '../../../errors.js';
import { attempt, refuseMore } from '../../attempt.js';
import { serverFlags } from '../../client-flags.js';
import type { CliCommand } from '../../command.js';
import { formatFlag, wantsJson } from '../../json-output.js';
import { readKey } from '../kv/pair.js';
import { scheduleFlags, scheduleOf } from './arguments.js';
import { wavesText } from './render.js';

function prefixOf(positionals: readonly string[]): string {
  const prefix = readKey(positionals);
  if (prefix === '') throw new AgentError('INVALID_USAGE', 'Missing PREFIX, such as global/app/');
  return prefix;
}

/** `rollout prefix set`. */
export const prefixSet: CliCommand = {
  usage: '-wave=DATACENTERS [options] PREFIX',
  help: 'Turns every later write or deletion of a key below PREFIX, such as by `kv put`, into a rollout with the waves of -wave. PREFIX must begin with global/. Keys below it cannot be locked.',
  flags: [...serverFlags, ...scheduleFlags],
  async run({ client, flags, positionals, say }) {
    const prefix = prefixOf(positionals);
    const call = client.call('PUT /v1/rollout-prefix/*prefix', {
      params: { prefix },
      body: scheduleOf(flags),
    });
    await attempt('Error setting the rollout prefix', call);
    say(`Keys below ${prefix} change in waves.`);
    return 0;
  },
};

/** `rollout prefix delete`. */
export const prefixDelete: CliCommand = {
  usage: '[options] PREFIX',
  help: 'Deletes a rollout prefix, so that writes below it take effect at once again instead of becoming rollouts. Its keys, and the rollouts that are under way, stay as they are.',
  flags: serverFlags,
  async run({ client, positionals, say }) {
    const prefix = prefixOf(positionals);
    const call = client.call('DELETE /v1/rollout-prefix/*prefix', { params: { prefix } });
    await attempt('Error deleting the rollout prefix', call);
    say(`The rollout prefix ${prefix} is deleted.`);
    return 0;
  },
};

/** `rollout prefix list`. */
export const prefixList: CliCommand = {
  usage: '[options]',
  help: 'Lists the prefixes below which plain writes become rollouts.',
  flags: [...serverFlags, ...formatFlag],
  async run({ client, flags, positionals, say }) {
    refuseMore(positionals, 0);
    const isJson = wantsJson(flags);
    const all = await attempt(
      'Error listing rollout prefixes',
      client.call('GET /v1/rollout-prefixes'),
    );
    const rows = all.map((one) => [one.Prefix, wavesText(one.Waves), one.Hold]);
    if (isJson) say(JSON.stringify(all, undefined, 2));
    else if (rows.length === 0) say('There are no rollout prefixes.');
    else say(formatTable([['Prefix', 'Waves', 'Hold'], ...rows]));
    return 0;
  },
};
