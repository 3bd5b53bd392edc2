import type * as api from '@konsul/client/api';
import { booleanFlags, type FlagSpec, valueFlags } from '@konsul/runtime/command-line/internal';
import { AgentError } from '../../../errors.js';
import { attempt, refuseMore } from '../../attempt.js';
import { serverFlags } from '../../client-flags.js';
import type { CliCommand, CommandContext } from '../../command.js';
import { grantsOf, tokenGrantFlags } from './grants.js';
import { fullId, kinds } from './lookup.js';
import { type AccessObjects, deleteCommand, listCommand, shownCommand } from './object-commands.js';
import { checkFormat, outputFlags, show } from './output.js';
import { renderExpandedToken, renderToken, renderTokens } from './render.js';

/** Flags that identify a token. */
export const accessorFlags: readonly FlagSpec[] = [
  ...valueFlags({ 'accessor-id': 'Accessor id of the token, or a prefix of the id.' }),
  ...valueFlags({ id: 'The same as -accessor-id.' }).map((flag) => ({ ...flag, isHidden: true })),
];

/** The accessor id of the token that flags name. @throws AgentError */
export async function accessorOf(context: CommandContext): Promise<string> {
  const { flags } = context;
  const given = flags.text('accessor-id') || flags.text('id') || '';
  if (given !== '') return await fullId(context, kinds.token, given);
  throw new AgentError('INVALID_USAGE', 'Must specify the -accessor-id parameter');
}

/** `acl token create`. Source: Consul's command of that name. */
export const tokenCreate: CliCommand = shownCommand({
  isWrite: true,
  usage: '[options]',
  help: 'Creates a token.',
  flags: [
    ...valueFlags({
      accessor: 'Its accessor id, a UUID. Default: a new one.',
      secret: 'Its secret id, a UUID. Default: a new one.',
      description: 'Human-readable description.',
      'expires-ttl': 'How long it lives, such as 10m. Default: until it is deleted.',
    }),
    ...booleanFlags({ local: 'Make the token valid in this datacenter only.' }),
    ...tokenGrantFlags,
  ],
  failure: 'Failed to create new token',
  render: renderToken,
  async callOf(context) {
    const { flags } = context;
    const grants = await grantsOf(context);
    if (Object.keys(grants).length === 0) {
      const all = '-policy-name, -policy-id, -role-name, -role-id, -service-identity';
      const detail = `Cannot create a token without specifying ${all}, -node-identity or -templated-policy at least once`;
      throw new AgentError('INVALID_USAGE', detail);
    }
    return () =>
      context.client.call('PUT /v1/acl/token', {
        body: {
          AccessorID: flags.text('accessor'),
          SecretID: flags.text('secret'),
          Description: flags.text('description') ?? '',
          Local: flags.isOn('local'),
          ExpirationTTL: flags.text('expires-ttl'),
          ...grants,
        },
      });
  },
});

/** `acl token read`. Source: Consul's command of that name. */
export const tokenRead: CliCommand = {
  usage: '[options]',
  help: 'Shows a token.',
  flags: [
    ...accessorFlags,
    ...booleanFlags({
      self: 'Show the token that the command itself uses.',
      expanded:
        'Also show the rules of all policies, roles, identities and templates that give the token its permissions.',
    }),
    ...outputFlags,
    ...serverFlags,
  ],
  async run(context) {
    const { client, flags, positionals } = context;
    refuseMore(positionals, 0);
    checkFormat(context);
    // The path of the caller's own token is that of an accessor id `self`.
    const params = { accessor: flags.isOn('self') ? 'self' : await accessorOf(context) };
    const words = 'Error reading token';
    if (flags.isOn('expanded')) {
      const call = client.call('GET /v1/acl/token/*accessor?expanded=true', { params });
      return show(context, await attempt(words, call), renderExpandedToken);
    }
    return show(context, await attempt(words, tokens.read(client, params.accessor)), renderToken);
  },
};

/** `acl token clone`. Source: Consul's command of that name. */
export const tokenClone: CliCommand = shownCommand({
  isWrite: true,
  usage: '[options]',
  help: 'Creates a token with the permissions of another.',
  flags: [
    ...accessorFlags,
    ...valueFlags({ description: 'Description of the new token. Default: that of the original.' }),
  ],
  failure: 'Error cloning token',
  render: renderToken,
  async callOf(context) {
    const { client, flags } = context;
    const params = { accessor: await accessorOf(context) };
    const description = flags.text('description') ?? '';
    return () =>
      client.call('PUT /v1/acl/token/:accessor/clone', {
        params,
        body: { Description: description },
      });
  },
});

const tokens: AccessObjects<api.AclToken, api.AclTokenListEntry> = {
  word: 'token',
  flags: accessorFlags,
  usage: '[options]',
  read: (client, id) => client.call('GET /v1/acl/token/*accessor', { params: { accessor: id } }),
  remove: (client, id) =>
    client.call('DELETE /v1/acl/token/*accessor', { params: { accessor: id } }),
  list: ({ client }) => client.call('GET /v1/acl/tokens'),
  find: accessorOf,
  render: renderToken,
  renderAll: renderTokens,
};

/** `acl token delete`. Source: Consul's command of that name. */
export const tokenDelete: CliCommand = deleteCommand(tokens, 'Deletes a token.');

/** `acl token list`. Source: Consul's command of that name. */
export const tokenList: CliCommand = listCommand(tokens, 'Lists tokens.');
