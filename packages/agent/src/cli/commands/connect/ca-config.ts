import { Buffer } from 'node:buffer';
import { booleanFlags, valueFlags } from '@konsul/runtime/command-line/internal';
import { jsonMistakeOffset, placeInText } from '@konsul/runtime/core/internal';
import { AgentError } from '../../../errors.js';
import { attempt, refuseMore } from '../../attempt.js';
import { serverFlags } from '../../client-flags.js';
import type { CliCommand } from '../../command.js';
import { readText } from '../../given-data.js';
import { jsonText } from '../../json-output.js';

const FORCE = 'force-without-cross-signing';
const forceFlag = booleanFlags({
  [FORCE]:
    'Replace the root even if the old one cannot cross-sign the new one. Services that know only the old root then refuse the new certificates.',
});

/** `connect ca get-config`. Source: Consul's command of that name. */
export const caGetConfig: CliCommand = {
  usage: '[options]',
  help: 'Prints the configuration of the CA of the service mesh as JSON, such as the key type and the lifetimes of certificates.',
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
  help: 'Replaces the configuration of the CA of the service mesh. Settings that the file leaves out are reset to their defaults. In the primary datacenter, another type or size of key also replaces a root certificate that Konsul has generated. RootCert and PrivateKey supply a root of your own, or give the key of the active root to the primary.',
  flags: [
    ...serverFlags,
    ...valueFlags({
      'config-file': 'File with the configuration in JSON, as get-config prints it.',
    }),
    ...forceFlag,
  ],
  async run({ client, flags, host, positionals, say }) {
    refuseMore(positionals, 0);
    const path = flags.text('config-file');
    if (path === undefined) {
      throw new AgentError('INVALID_USAGE', 'The -config-file flag is required');
    }
    const text = await readText(path, host);
    const body = Buffer.from(flags.isOn(FORCE) ? forced(text, path) : text);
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
  help: 'Makes a new root certificate for the service mesh. The old root cross-signs it, and stays trusted for twice the lifetime of service certificates (LeafCertTTL), so that the certificates issued under it can expire first. In a federation, only the primary datacenter makes roots, and it keeps the key when the primary moves.',
  flags: [...serverFlags, ...forceFlag],
  async run({ client, flags, positionals, say }) {
    refuseMore(positionals, 0);
    const words = 'Error rotating the root certificate';
    const config = await attempt(words, client.call('GET /v1/connect/ca/configuration'));
    const body = flags.isOn(FORCE) ? { ...config, ForceWithoutCrossSigning: true } : config;
    await attempt(
      words,
      client.request('PUT /v1/connect/ca/configuration', { query: { rotate: true }, body }),
    );
    say('A new root certificate is active.');
    return 0;
  },
};

/** The error quotes nothing of the file, which may hold a private key. */
function forced(text: string, path: string): string {
  try {
    return JSON.stringify({ ...JSON.parse(text), ForceWithoutCrossSigning: true });
  } catch {
    const place = placeInText(text, jsonMistakeOffset(text));
    throw new AgentError('INVALID_USAGE', `${path} is not valid JSON ${place}`);
  }
}
