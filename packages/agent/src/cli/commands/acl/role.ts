import { booleanFlags, type FlagSpec, valueFlags } from '@konsul/runtime/command-line';
import { AgentError } from '../../../errors.js';
import { view } from '../../attempt.js';
import type { CliCommand } from '../../command.js';
import { added, grantsOf, roleGrantFlags } from './grants.js';
import { idOrName } from './lookup.js';
import {
  type AccessObjects,
  deleteCommand,
  listCommand,
  pathOf,
  readCommand,
  shownCommand,
} from './object-commands.js';
import { required } from './output.js';
import { renderRole, renderRoles } from './render.js';

const roles: AccessObjects = {
  word: 'role',
  flags: valueFlags({ id: 'Id of the role, or a prefix of the id.', name: 'Name of the role.' }),
  usage: '[options]',
  path: 'acl/role',
  listPath: 'acl/roles',
  find: (context) => idOrName(context, 'role'),
  render: renderRole,
  renderAll: renderRoles,
};
const content: readonly FlagSpec[] = [
  ...valueFlags({ description: 'Human-readable description.' }),
  ...roleGrantFlags,
];

/** `acl role create`. Source: Consul's command of that name. */
export const roleCreate: CliCommand = shownCommand({
  usage: '-name NAME [options]',
  help: 'Creates a role: a named set of policies and identities that can be attached to several tokens.',
  flags: [...valueFlags({ name: 'Its name.' }), ...content],
  failure: 'Failed to create new role',
  render: renderRole,
  async callOf(context) {
    const { flags } = context;
    const name = required(context, 'name');
    const grants = await grantsOf(context);
    if (Object.keys(grants).length === 0) {
      const all = '-policy-name, -policy-id, -service-identity, -node-identity';
      const detail = `Cannot create a role without specifying ${all} or -templated-policy at least once`;
      throw new AgentError('INVALID_USAGE', detail);
    }
    const body = JSON.stringify({
      Name: name,
      Description: flags.text('description') ?? '',
      ...grants,
    });
    return { method: 'PUT', path: 'acl/role', body };
  },
});

/** `acl role update`. Source: Consul's command of that name. */
export const roleUpdate: CliCommand = shownCommand({
  usage: '-id ID [options]',
  help: 'Changes a role. Policies and identities given as flags are added to its existing ones.',
  flags: [
    ...valueFlags({
      id: 'Id of the role, or a prefix of the id.',
      name: 'With -id: the new name of the role. Without -id: the name of the role to change.',
    }),
    ...content,
    ...booleanFlags({ 'no-merge': 'Remove everything that is not given as a flag.' }),
  ],
  failure: 'Error updating role',
  render: renderRole,
  async callOf(context) {
    const { client, flags } = context;
    const path = await pathOf(context, roles);
    const before = (await view('Error when retrieving current role', client, { path })).fields();
    const grants = await grantsOf(context);
    const own = {
      Name: flags.text('name') || before['Name'],
      ...(flags.text('description') ? { Description: flags.text('description') } : {}),
    };
    const merged = Object.entries(grants).map(([field, items]) => [
      field,
      added(field, before[field], items),
    ]);
    const body = JSON.stringify(
      flags.isOn('no-merge')
        ? { ...own, ...grants }
        : { ...before, ...own, ...Object.fromEntries(merged) },
    );
    return { method: 'PUT', path, body };
  },
});

/** `acl role read`. Source: Consul's command of that name. */
export const roleRead: CliCommand = readCommand(roles, 'Shows a role.');

/** `acl role delete`. Source: Consul's command of that name. */
export const roleDelete: CliCommand = deleteCommand(
  roles,
  'Deletes a role. Tokens that refer to the role stay, but lose the rights that they had through it.',
);

/** `acl role list`. Source: Consul's command of that name. */
export const roleList: CliCommand = listCommand(roles, 'Lists roles.');
