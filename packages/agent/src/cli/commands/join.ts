import { booleanFlags } from '@konsul/runtime/command-line/internal';
import { AgentError } from '../../errors.js';
import { clientFlags } from '../client-flags.js';
import type { CliCommand } from '../command.js';
import { addressesToJoin } from '../join-arguments.js';

/** `join`. Source: Consul's command of that name. */
export const join: CliCommand = {
  usage: '[options] ADDRESS...',
  help: 'Tells a running agent to join the cluster of any of the addresses. An address may be a query to a cloud, such as "provider=aws tag_key=role tag_value=konsul".',
  flags: [...clientFlags, ...booleanFlags({ wan: 'Join the servers of another datacenter.' })],
  async run(context) {
    const { client, flags, say, complain } = context;
    const addresses = await addressesToJoin(context);
    let joinedCount = 0;
    for (const address of addresses) {
      try {
        const answer = await client.request('PUT /v1/agent/join/*address', {
          params: { address },
          query: { wan: flags.isOn('wan') },
        });
        if (answer.body.length > 0) complain(`Joined '${address}', but ${answer.text()}`);
        joinedCount += 1;
      } catch (error) {
        if (!(error instanceof AgentError)) throw error;
        complain(`Error joining address '${address}': ${error.detail}`);
      }
    }
    if (joinedCount === 0) {
      complain('Failed to join any nodes.');
      return 1;
    }
    say(`Successfully joined cluster by contacting ${joinedCount} nodes.`);
    return 0;
  },
};
