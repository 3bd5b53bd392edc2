import { booleanFlags } from '@konsul/runtime/command-line/internal';
import { AgentError } from '../../errors.js';
import { attempt } from '../attempt.js';
import { clientFlags } from '../client-flags.js';
import type { CliCommand } from '../command.js';
import { memberNames } from '../name-lists.js';

/** `force-leave`. Source: Consul's command of that name. */
export const forceLeave: CliCommand = {
  usage: '[options] NAME',
  help: 'Marks a failed member as left. If the member is still running, it rejoins automatically.',
  flags: [
    ...clientFlags,
    ...booleanFlags({
      prune: 'Also remove it from the list of members.',
      wan: 'The member is a server of another datacenter, named NAME.DATACENTER.',
    }),
  ],
  async run({ client, flags, positionals, suggestions }) {
    const [name] = positionals;
    if (name === undefined || positionals.length > 1) {
      throw new AgentError('INVALID_USAGE', 'A single node name must be specified to force leave.');
    }
    suggestions.ifFailed(memberNames(flags.isOn('wan')), name);
    const call = client.call('PUT /v1/agent/force-leave/*name', {
      params: { name },
      query: { prune: flags.isOn('prune'), wan: flags.isOn('wan') },
    });
    await attempt('Error force leaving', call);
    return 0;
  },
};
