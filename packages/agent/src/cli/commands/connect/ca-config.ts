import { Buffer } from 'node:buffer';
import { valueFlags } from '@konsul/runtime/command-line';
import { AgentError } from '../../../errors.js';
import { attempt, refuseMore } from '../../attempt.js';
import { serverFlags } from '../../client-flags.js';
import type { CliCommand } from '../../command.js';
import { readText } from '../../given-data.js';
import { jsonText } from '../../json-output.js';

/** `connect ca get-config`. Source: Consul's command of that name. */
export const caGetConfig: CliCommand = {
  usage: '[options]',
  help: 'Prints the configuration of the certificate authority of the service mesh as JSON, such as the key type and the lifetimes of certificates.',
  flags: serverFlags,
  async run({ client, positionals, say }) {
    refuseMore(positionals, 0);
    const call = client.call('GET /v1/connect/ca/configuration');
    const config = await attempt('Error querying CA configuration', call);
    say(jsonText(config, '\t'));
    return 0;
  },
};

/** `connect ca set-config`. Source: Consul's command of that name. */
export const caSetConfig: CliCommand = {
  usage: '-config-file=FILE [options]',
  help: 'Replaces the configuration of the certificate authority of the service mesh. Settings that the file leaves out are reset to their defaults. In the primary datacenter, another type or size of key also makes a new root certificate.',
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
    const body = Buffer.from(await readText(path, host));
    const call = client.request('PUT /v1/connect/ca/configuration', { body });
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
  help: 'Makes a new root certificate for the service mesh. The former root cross-signs it, and stays trusted for twice the lifetime of service certificates (LeafCertTTL), so that the certificates issued under it can expire first. In a federation, only the primary datacenter makes roots.',
  flags: serverFlags,
  async run({ client, positionals, say }) {
    refuseMore(positionals, 0);
    const words = 'Error rotating the root certificate';
    const config = await attempt(words, client.call('GET /v1/connect/ca/configuration'));
    await attempt(
      words,
      client.request('PUT /v1/connect/ca/configuration', { query: { rotate: true }, body: config }),
    );
    say('A new root certificate signs.');
    return 0;
  },
};
