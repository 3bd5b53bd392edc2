import { booleanFlags, valueFlags } from '@konsul/runtime/command-line';
import { AgentError } from '../../../errors.js';
import { view } from '../../attempt.js';
import type { CliCommand } from '../../command.js';
import { added, appendFlags, grantsOf, tokenGrantFlags } from './grants.js';
import { shownCommand } from './object-commands.js';
import { renderToken } from './render.js';
import { accessorFlags, accessorOf } from './token.js';

/**
 * For each API field, the older `merge-` flag that makes the command add to the field instead of
 * replacing it.
 */
const MERGING: Readonly<Record<string, string>> = {
  Policies: 'merge-policies',
  Roles: 'merge-roles',
  ServiceIdentities: 'merge-service-identities',
  NodeIdentities: 'merge-node-identities',
};

/** `acl token update`. Source: Consul's command of that name. */
export const tokenUpdate: CliCommand = shownCommand({
  usage: '-accessor-id ID [options]',
  help: 'Changes a token. Policies, roles or identities given as flags replace all existing ones of the same kind; the -append-... flags add to them instead. All other settings stay.',
  flags: [
    ...accessorFlags,
    ...valueFlags({ description: 'Human-readable description.' }),
    ...tokenGrantFlags,
    ...appendFlags,
    ...booleanFlags(
      Object.fromEntries(
        Object.values(MERGING).map((name) => [
          name,
          'Add to the existing ones instead of replacing them, like -append-... flags.',
        ]),
      ),
    ),
  ],
  failure: 'Failed to update token',
  render: renderToken,
  async callOf(context) {
    const { client, flags } = context;
    const path = `acl/token/${await accessorOf(context)}`;
    const [wanted, more] = [await grantsOf(context), await grantsOf(context, 'append-')];
    const both = Object.keys(wanted).find((field) => more[field] !== undefined);
    if (both !== undefined) {
      const detail = `${both}: flags that replace them cannot be combined with -append-... ones`;
      throw new AgentError('INVALID_USAGE', detail);
    }
    const before = (await view('Error when retrieving current token', client, { path })).fields();
    const changes = Object.entries({ ...wanted, ...more }).map(([field, items]) => {
      const isAdded = more[field] !== undefined || flags.isOn(MERGING[field] ?? '');
      return [field, isAdded ? added(field, before[field], items) : items];
    });
    const description = flags.text('description') ?? '';
    const body = JSON.stringify({
      ...before,
      ...Object.fromEntries(changes),
      ...(description === '' ? {} : { Description: description }),
    });
    return { method: 'PUT', path, body };
  },
});
