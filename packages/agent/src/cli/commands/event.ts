import { valueFlags } from '@konsul/runtime/command-line/internal';
import { AgentError } from '../../errors.js';
import { attempt, refuseMore } from '../attempt.js';
import { serverFlags } from '../client-flags.js';
import type { CliCommand } from '../command.js';

/** `event`. Source: Consul's command of that name. */
export const event: CliCommand = {
  usage: '[options] [PAYLOAD]',
  help: 'Sends a user event by gossip to all agents of a datacenter. With -node, -service or -tag, only the agents that match keep the event. These filters are regular expressions, and match any part of a name unless they are anchored with ^ and $.',
  flags: [
    ...serverFlags,
    ...valueFlags({
      name: 'Name of the event.',
      node: 'Only nodes whose name matches.',
      service: 'Only nodes with a service whose id matches.',
      tag: 'Only nodes on which the service of -service has a matching tag.',
    }),
  ],
  async run({ client, flags, positionals, say }) {
    refuseMore(positionals, 1);
    const name = flags.text('name') ?? '';
    if (name === '') throw new AgentError('INVALID_USAGE', 'Missing -name: the name of the event');
    const call = client.call('PUT /v1/event/fire/*name', {
      params: { name },
      query: {
        node: flags.text('node'),
        service: flags.text('service'),
        tag: flags.text('tag'),
      },
      body: positionals[0] ?? '',
    });
    const fired = await attempt('Error firing event', call);
    say(`Event ID: ${fired.ID}`);
    return 0;
  },
};
