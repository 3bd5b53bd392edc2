import { attempt, refuseMore } from '../attempt.js';
import { serverFlags } from '../client-flags.js';
import type { CliCommand } from '../command.js';

/** `logout`. Source: Consul's command of that name. */
export const logout: CliCommand = {
  usage: '[options]',
  help: 'Deletes the token that the command uses. The token must come from `konsul login`.',
  flags: serverFlags,
  async run({ client, positionals }) {
    refuseMore(positionals, 0);
    const call = client.request('POST /v1/acl/logout');
    await attempt('Error destroying token', call);
    return 0;
  },
};
