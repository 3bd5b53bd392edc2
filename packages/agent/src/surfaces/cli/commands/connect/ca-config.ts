import { valueFlags } from '@konsul/runtime/command-line';
import { AgentError } from '../../../../errors.js';
import { attempt, refuseMore } from '../../attempt.js';
import { serverFlags } from '../../client-flags.js';
import type { CliCommand } from '../../command.js';
import { readText } from '../../given-data.js';

const PATH = 'connect/ca/configuration';

/** `connect ca get-config`. Source: Consul's command of that name. */
export const caGetConfig: CliCommand = {
  usage: '[options]',
  help: 'Prints how certificates are issued.',
  flags: serverFlags,
  async run({ client, positionals, say }) {
    refuseMore(positionals, 0);
    const call = client.json({ path: PATH });
    const config = await attempt('Error querying CA configuration', call);
    say(JSON.stringify(config, undefined, '\t'));
    return 0;
  },
};

/** `connect ca set-config`. Source: Consul's command of that name. */
export const caSetConfig: CliCommand = {
  usage: '-config-file=FILE [options]',
  help: 'Changes how certificates are issued. Settings that the file leaves out get their defaults.',
  flags: [
    ...serverFlags,
    ...valueFlags({
      'config-file': 'File with the configuration in JSON, as get-config prints it.',
    }),
  ],
  async run({ client, flags, host, positionals, say }) {
    refuseMore(positionals, 0);
    const path = flags.text('config-file');
    if (path === undefined) {
      throw new AgentError('INVALID_USAGE', 'The -config-file flag is required');
    }
    const body = await readText(path, host);
    const call = client.send({ method: 'PUT', path: PATH, body });
    await attempt('Error setting CA configuration', call);
    say('Configuration updated!');
    return 0;
  },
};

/**
 * `connect ca rotate`: makes a new root. Not a command of Consul, where the operator must provide
 * the new key.
 */
export const caRotate: CliCommand = {
  usage: '[options]',
  help: 'Makes a new root certificate. The former root cross-signs it, and stays trusted until every certificate is renewed.',
  flags: serverFlags,
  async run({ client, positionals, say }) {
    refuseMore(positionals, 0);
    const words = 'Error rotating the root certificate';
    const config = await attempt(words, client.json({ path: PATH }));
    const body = JSON.stringify(config);
    await attempt(words, client.send({ method: 'PUT', path: PATH, query: { rotate: true }, body }));
    say('A new root certificate signs.');
    return 0;
  },
};
