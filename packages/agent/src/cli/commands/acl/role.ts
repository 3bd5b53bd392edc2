import type * as api from '@konsul/client/api';
import { booleanFlags, type FlagSpec, valueFlags } from '@konsul/runtime/command-line/internal';
import { AgentError } from '../../../errors.js';
import { attempt } from '../../attempt.js';
import type { CliCommand } from '../../command.js';
import {
  added,
  appendTemplateFlags,
  grantsOf,
  grantsWith,
  replaceTemplateFlags,
  roleGrantFlags,
} from './grants.js';
import { idOrName } from './lookup.js';
import {
  type AccessObjects,
  defined,
  deleteCommand,
  listCommand,
  readCommand,
  shownCommand,
} from './object-commands.js';
import { required } from './output.js';
import { renderRole, renderRoles } from './render.js';

const roles: AccessObjects<api.AclRole> = {
  word: 'role',
  flags: valueFlags({ id: 'Id of the role, or a prefix of the id.', name: 'Name of the role.' }),
  usage: '[options]',
  read: (client, id) => client.call('GET /v1/acl/role/*id', { params: { id } }),
  remove: (client, id) => client.call('DELETE /v1/acl/role/*id', { params: { id } }),
  list: ({ client }) => client.call('GET /v1/acl/roles'),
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
  isWrite: true,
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
    const description = flags.text('description') ?? '';
    return () =>
      context.client.call('PUT /v1/acl/role', {
        body: { Name: name, Description: description, ...grants },
      });
  },
});

/** `acl role update`. Source: Consul's command of that name. */
export const roleUpdate: CliCommand = shownCommand({
  isWrite: true,
  usage: '-id ID [options]',
  help: 'Changes a role. Policies and identities given as flags are added to its existing ones.',
  flags: [
    ...valueFlags({
      id: 'Id of the role, or a prefix of the id.',
      name: 'With -id: the new name of the role. Without -id: the name of the role to change.',
    }),
    ...content,
    ...appendTemplateFlags,
    ...replaceTemplateFlags,
    ...booleanFlags({ 'no-merge': 'Remove everything that is not given as a flag.' }),
  ],
  failure: 'Error updating role',
  render: renderRole,
  async callOf(context) {
    const { client, flags } = context;
    const id = await roles.find(context);
    const before = await attempt('Error when retrieving current role', roles.read(client, id));
    const grants = await grantsWith(context, 'append-');
    const replacing = await grantsOf(context, 'replace-');
    const own = {
      Name: flags.text('name') || before.Name,
      ...defined<api.AclRoleDefinition>({ Description: flags.text('description') || undefined }),
    };
    const kept = { ...(flags.isOn('no-merge') ? {} : before), ...replacing };
    const body = { ...kept, ...own, ...added(kept, grants) };
    return () => client.call('PUT /v1/acl/role/*id', { params: { id }, body });
  },
});

/** `acl role read`. Source: Consul's command of that name. */
export const roleRead: CliCommand = readCommand(roles, 'Shows a role.');

/** `acl role delete`. Source: Consul's command of that name. */
export const roleDelete: CliCommand = deleteCommand(
  roles,
  'Deletes a role. Tokens that refer to the role stay, but lose the permissions that they had through it.',
);

/** `acl role list`. Source: Consul's command of that name. */
export const roleList: CliCommand = listCommand(roles, 'Lists roles.');
