import { booleanFlags } from '@konsul/runtime/command-line/internal';
import { AgentError } from '../../errors.js';
import { apiErrorOf, attempt, refuseMore } from '../attempt.js';
import { clientFlags } from '../client-flags.js';
import type { CliCommand } from '../command.js';

const WITHOUT_SERVERS =
  'An agent that has not enrolled, or that the servers refuse, cannot check a token. Send it SIGHUP, or restart it.';

/** `reload`. Source: Consul's command of that name. */
export const reload: CliCommand = {
  usage: '[options]',
  help: 'Makes an agent read its configuration files again, and prints the changed keys that need a restart. The log of the agent says what has changed.',
  flags: [
    ...clientFlags,
    ...booleanFlags({
      force: 'Accept a security_file even if it would cut the agent off from its cluster.',
    }),
  ],
  async run({ client, flags, positionals, say, complain }) {
    refuseMore(positionals, 0);
    const query = { force: flags.isOn('force') };
    const call = client.request('PUT /v1/agent/reload', { query });
    const response = await attempt('Error reloading', call).catch((error: unknown) => {
      if (!(error instanceof AgentError) || apiErrorOf(error)?.status !== 403) throw error;
      throw new AgentError(error.code, `${error.detail}\n${WITHOUT_SERVERS}`, { cause: error });
    });
    say('Configuration reload triggered');
    const keys = response.header('X-Konsul-Restart-Needed');
    if (keys) complain(`These changed keys take effect only after a restart: ${keys}`);
    return 0;
  },
};
