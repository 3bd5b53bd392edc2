import { attempt, view } from '../../attempt.js';
import { serverFlags } from '../../client-flags.js';
import type { CliCommand } from '../../command.js';
import { type CommandClient, readJson } from '../../http-client.js';
import { JsonView } from '../../json-view.js';
import { kvPath, readKey, readPair } from './pair.js';

/** `kv export`. Source: Consul's command of that name. */
export const kvExport: CliCommand = {
  usage: '[options] [PREFIX]',
  help: 'Prints all keys below a prefix, with their values, as JSON for `kv import`. The exit code is 1 if access control has hidden keys, so that a backup script notices the gap.',
  flags: serverFlags,
  async run({ client, positionals, say }) {
    const query = { recurse: true as const };
    const prefix = readKey(positionals);
    const call = client.sendUntyped({ path: kvPath(prefix), query, accepts: [404] });
    const response = await attempt('Error querying Konsul agent', call);
    const entries = response.status === 404 ? [] : new JsonView(readJson(response)).items();
    const pairs = entries.map(readPair).map(({ key, flags, value }) => ({
      key,
      flags,
      value: value.toString('base64'),
    }));
    const json = JSON.stringify(pairs, undefined, '\t');
    // Turn each `flags` value from a string into a JSON number by removing its quotes. The values
    // were kept as strings because JavaScript's numbers would round them. The pattern cannot match
    // any other line.
    say(json.replace(/^\t\t"flags": "(\d+)"/gm, '\t\t"flags": $1'));
    // The client has printed the reason as a warning.
    if (response.hidden === 'unknown') return (await mayRead(client, prefix)) ? 0 : 1;
    return response.hidden === 'some' ? 1 : 0;
  },
};

/** An agent does not tell callers without a token that keys are hidden, but tells their rights. */
async function mayRead(client: CommandClient, prefix: string): Promise<boolean> {
  const body = JSON.stringify([{ Resource: 'key', Segment: prefix, Access: 'read' }]);
  const call = { method: 'POST', path: 'internal/acl/authorize', body } as const;
  const [right] = (await view('Error asking for the right to read the keys', client, call)).items();
  return right?.field('Allow').isTrue() === true;
}
