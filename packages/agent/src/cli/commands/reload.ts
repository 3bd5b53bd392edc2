import { booleanFlags } from '@konsul/runtime/command-line';
import { attempt, refuseMore } from '../attempt.js';
import { clientFlags } from '../client-flags.js';
import type { CliCommand } from '../command.js';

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
    await attempt('Error reloading', client.call('PUT /v1/agent/reload', { query }));
    say('Configuration reload triggered');
    return 0;
  },
};
