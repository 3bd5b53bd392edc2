import { valueFlags } from '@konsul/runtime/command-line/internal';
import { attempt, refuseMore } from '../../../attempt.js';
import { serverFlags } from '../../../client-flags.js';
import type { CliCommand } from '../../../command.js';

/** `operator raft transfer-leader`. Source: Consul's command of that name. */
export const raftTransferLeader: CliCommand = {
  usage: '[options]',
  help: 'Hands leadership to another server.',
  flags: [...serverFlags, ...valueFlags({ id: 'Id of the server that is to lead.' })],
  async run({ client, flags, positionals, say, complain }) {
    refuseMore(positionals, 0);
    const query = { id: flags.text('id') };
    const words = 'Error transferring leadership';
    const answer = await attempt(
      words,
      client.call('POST /v1/operator/raft/transfer-leader', { query }),
    );
    if (!answer.Success) {
      complain(
        `${words}: the leader refused. Check the servers with "konsul operator autopilot state"`,
      );
      return 1;
    }
    say('Success');
    return 0;
  },
};
