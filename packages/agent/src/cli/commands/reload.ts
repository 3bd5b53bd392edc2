import { booleanFlags } from '@konsul/runtime/command-line';
import { AgentError } from '../../errors.js';
import { apiErrorOf, attempt, refuseMore } from '../attempt.js';
import { clientFlags } from '../client-flags.js';
import type { CliCommand } from '../command.js';

const WITHOUT_SERVERS =
  'An agent that has not enrolled, or that the servers refuse, cannot check a token. Send it SIGHUP, or restart it.';

/** `reload`. Source: Consul's command of that name. */
export const reload: CliCommand = {
  usage: '[options]',
  help: 'Makes an agent read its configuration files again. Its log says what has changed, and which changed keys need a restart.',
  flags: [
    ...clientFlags,
    ...booleanFlags({
      force: 'Accept a security_file even if it would cut the agent off from its cluster.',
    }),
  ],
  async run({ client, flags, positionals, say }) {
    refuseMore(positionals, 0);
    const query = { force: flags.isOn('force') };
    const call = client.call('PUT /v1/agent/reload', { query });
    await attempt('Error reloading', call).catch((error: unknown) => {
      if (!(error instanceof AgentError) || apiErrorOf(error)?.status !== 403) throw error;
      throw new AgentError(error.code, `${error.detail}\n${WITHOUT_SERVERS}`, { cause: error });
    });
    say('Configuration reload triggered');
    return 0;
  },
};
