import type * as api from '@konsul/client/api';
import { booleanFlags, valueFlags } from '@konsul/runtime/command-line/internal';
import { AgentError } from '../../../errors.js';
import { attempt } from '../../attempt.js';
import type { CliCommand } from '../../command.js';
import {
  added,
  appendFlags,
  type GrantField,
  type Grants,
  grantsOf,
  grantsWith,
  replaceTemplateFlags,
  tokenGrantFlags,
} from './grants.js';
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
} satisfies Partial<Record<GrantField, string>>;

/** `acl token update`. Source: Consul's command of that name. */
export const tokenUpdate: CliCommand = shownCommand({
  isWrite: true,
  usage: '-accessor-id ID [options]',
  help: 'Changes a token. Policies, roles or identities given as flags replace all existing ones of the same kind; the -append-... flags add to them instead. All other settings stay.',
  flags: [
    ...accessorFlags,
    ...valueFlags({ description: 'Human-readable description.' }),
    ...tokenGrantFlags,
    ...appendFlags,
    ...replaceTemplateFlags,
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
    const params = { accessor: await accessorOf(context) };
    const [wanted, more] = [
      await grantsWith(context, 'replace-'),
      await grantsOf(context, 'append-'),
    ];
    const both = Object.keys(wanted).find((field) => field in more);
    if (both !== undefined) {
      const detail = `${both}: flags that replace them cannot be combined with -append-... ones`;
      throw new AgentError('INVALID_USAGE', detail);
    }
    const read = client.call('GET /v1/acl/token/*accessor', { params });
    const before = await attempt('Error when retrieving current token', read);
    const merging: Grants = Object.fromEntries(
      Object.entries(wanted).filter(([field]) => flags.isOn(MERGING[field] ?? '')),
    );
    const body: api.AclTokenDefinition = {
      ...before,
      ...wanted,
      ...added(before, { ...merging, ...more }),
      Description: flags.text('description') || before.Description,
    };
    return () => client.call('PUT /v1/acl/token/*accessor', { params, body });
  },
});
