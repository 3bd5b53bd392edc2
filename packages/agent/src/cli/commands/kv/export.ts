import { isApiError } from '@konsul/client/fetch';
import { booleanFlags } from '@konsul/runtime/command-line/internal';
import { anonymousToken } from '../../../features/access/acl/built-in.js';
import { attempt } from '../../attempt.js';
import { serverFlags } from '../../client-flags.js';
import type { CliCommand } from '../../command.js';
import { deniesByDefault } from '../../hidden-parts.js';
import type { CommandClient } from '../../http-client.js';
import { pairsOf, readKey, scopedKey } from './pair.js';

/** `kv export`. Source: Consul's command of that name. */
export const kvExport: CliCommand = {
  usage: '[options] [PREFIX]',
  help: 'Prints all keys below a prefix, with their values, as JSON for `kv import`. The exit code is 1 if access control has hidden keys, so that a backup script notices the gap.',
  flags: [...serverFlags, ...booleanFlags({ global: 'Export PREFIX below global/.' })],
  async run({ client, flags: given, positionals, say, complain }) {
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
    if (hidden !== 'none') return 1;
    const datacenter = given.text('datacenter');
    if (!datacenter || !deniesByDefault(response) || !(await countsAsAnonymous(client))) return 0;
    complain(
      `Warning: the answer may not be complete: ${datacenter} takes a local token of another datacenter for the anonymous one.`,
    );
    return (await mayRead(client, prefix)) ? 0 : 1;
  },
};

/** Whether the datacenter has got no token. Other failures, such as a hub's refusal of a tenant, do not show that. */
async function countsAsAnonymous(client: CommandClient): Promise<boolean> {
  try {
    const { AccessorID } = await client.call('GET /v1/acl/token/self');
    return AccessorID === anonymousToken.accessorId;
  } catch (error) {
    const { cause } = error as Error;
    return isApiError(cause) && cause.detail.includes('ACL not found');
  }
}

/** An agent does not tell callers without a token that keys are hidden, but tells their rights. */
async function mayRead(client: CommandClient, prefix: string): Promise<boolean> {
  const body = [{ Resource: 'key', Segment: prefix, Access: 'read' }];
  const call = client.call('POST /v1/internal/acl/authorize', { body });
  const [right] = await attempt('Error checking the permission to read the keys', call);
  return right?.Allow === true;
}
