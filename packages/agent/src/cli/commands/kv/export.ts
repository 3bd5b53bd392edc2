import { booleanFlags } from '@konsul/runtime/command-line';
import { attempt } from '../../attempt.js';
import { serverFlags } from '../../client-flags.js';
import type { CliCommand } from '../../command.js';
import type { CommandClient } from '../../http-client.js';
import { pairsOf, readKey, scopedKey } from './pair.js';

/** `kv export`. Source: Consul's command of that name. */
export const kvExport: CliCommand = {
  usage: '[options] [PREFIX]',
  help: 'Prints all keys below a prefix, with their values, as JSON for `kv import`. The exit code is 1 if access control has hidden keys, so that a backup script notices the gap.',
  flags: [...serverFlags, ...booleanFlags({ global: 'Export PREFIX below global/.' })],
  async run({ client, flags: given, positionals, say }) {
    const prefix = scopedKey(given, readKey(positionals));
    const call = client.request('GET /v1/kv/*key', {
      params: { key: prefix },
      query: { recurse: true },
      accepts: [404],
    });
    const response = await attempt('Error querying Konsul agent', call);
    const pairs = pairsOf(response).map(({ key, flags, value }) => ({
      key,
      flags: String(flags),
      value: value.toString('base64'),
    }));
    const json = JSON.stringify(pairs, undefined, '\t');
    // Turn each `flags` value from a string into a JSON number by removing its quotes. The values
    // are strings because JavaScript's numbers would round them. The pattern cannot match
    // any other line.
    say(json.replace(/^\t\t"flags": "(\d+)"/gm, '\t\t"flags": $1'));
    const hidden = client.hiddenPartsOf(response);
    // The client has printed the reason as a warning.
    if (hidden === 'unknown') return (await mayRead(client, prefix)) ? 0 : 1;
    return hidden === 'none' ? 0 : 1;
  },
};

/** An agent does not tell callers without a token that keys are hidden, but tells their rights. */
async function mayRead(client: CommandClient, prefix: string): Promise<boolean> {
  const body = [{ Resource: 'key', Segment: prefix, Access: 'read' }];
  const call = client.call('POST /v1/internal/acl/authorize', { body });
  const [right] = await attempt('Error asking for the right to read the keys', call);
  return right?.Allow === true;
}
