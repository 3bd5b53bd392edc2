import type * as api from '@konsul/client/api';
import {
  booleanFlags,
  type FlagSpec,
  listFlags,
  valueFlags,
} from '@konsul/runtime/command-line/internal';
import { readRules } from '../../../features/access/acl/rules/read-rules.js';
import { attempt } from '../../attempt.js';
import type { CliCommand, CommandContext } from '../../command.js';
import { readDataText } from '../../given-data.js';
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
import { renderPolicies, renderPolicy } from './render.js';

const policies: AccessObjects<api.AclPolicy, api.AclPolicyListEntry> = {
  word: 'policy',
  flags: valueFlags({
    id: 'Id of the policy, or a prefix of the id.',
    name: 'Name of the policy.',
  }),
  usage: '[options]',
  read: (client, id) => client.call('GET /v1/acl/policy/*id', { params: { id } }),
  remove: (client, id) => client.call('DELETE /v1/acl/policy/*id', { params: { id } }),
  list: ({ client }) => client.call('GET /v1/acl/policies'),
  find: (context) => idOrName(context, 'policy'),
  render: renderPolicy,
  renderAll: renderPolicies,
};
const content: readonly FlagSpec[] = [
  ...valueFlags({
    description: 'Human-readable description.',
    rules: 'The rules: given directly, as @FILE, or as - for standard input.',
  }),
  ...listFlags({
    'valid-datacenter':
      'Datacenter in which the policy is valid; a policy without any is valid in all. Repeatable.',
  }),
];

async function rulesOf({ flags, host }: CommandContext): Promise<string> {
  return await readDataText(flags.text('rules') ?? '', host);
}

/**
 * Warns about rules that Konsul does not know, and that therefore have no effect. Servers still
 * store them, because the policy may also be meant for other agents that understand them.
 */
function warnOfUnknown({ complain }: CommandContext, rules: string): void {
  const read = readRules(rules);
  if (read.type !== 'rules' || read.unknown.length === 0) return;
  complain(`Warning: these rules have no effect: ${read.unknown.join(', ')}`);
}

/** `acl policy create`. Source: Consul's command of that name. */
export const policyCreate: CliCommand = shownCommand({
  isWrite: true,
  usage: '-name NAME [options]',
  help: 'Creates a policy: a named set of access rules that can be attached to tokens and roles.',
  flags: [...valueFlags({ name: 'Its name.' }), ...content],
  failure: 'Failed to create new policy',
  render: renderPolicy,
  async callOf(context) {
    const { flags } = context;
    const rules = await rulesOf(context);
    const body: api.AclPolicyDefinition = {
      Name: required(context, 'name'),
      Description: flags.text('description') ?? '',
      Datacenters: flags.list('valid-datacenter'),
      Rules: rules,
    };
    warnOfUnknown(context, rules);
    return () => context.client.call('PUT /v1/acl/policy', { body });
  },
});

/** `acl policy update`. Source: Consul's command of that name. */
export const policyUpdate: CliCommand = shownCommand({
  isWrite: true,
  usage: '[options]',
  help: 'Changes a policy. Settings without a flag stay as they are.',
  flags: [
    ...valueFlags({
      id: 'Id of the policy, or a prefix of the id.',
      name: 'With -id: the new name of the policy. Without -id: the name of the policy to change.',
    }),
    ...content,
    ...booleanFlags({ 'no-merge': 'Clear all settings that are not given as flags.' }),
  ],
  failure: 'Error updating policy',
  render: renderPolicy,
  async callOf(context) {
    const { client, flags } = context;
    const id = await policies.find(context);
    const before = await attempt('Error reading policy', policies.read(client, id));
    const rules = flags.text('rules') === undefined ? undefined : await rulesOf(context);
    const datacenters = flags.list('valid-datacenter');
    const given = defined<api.AclPolicyDefinition>({
      Description: flags.text('description'),
      Rules: rules,
      Datacenters: datacenters.length === 0 ? undefined : datacenters,
    });
    const body = {
      ...(flags.isOn('no-merge') ? {} : before),
      Name: flags.text('name') || before.Name,
      ...given,
    };
    warnOfUnknown(context, rules ?? '');
    return () => client.call('PUT /v1/acl/policy/*id', { params: { id }, body });
  },
});

/** `acl policy read`. Source: Consul's command of that name. */
export const policyRead: CliCommand = readCommand(policies, 'Shows a policy with its rules.');

/** `acl policy delete`. Source: Consul's command of that name. */
export const policyDelete: CliCommand = deleteCommand(
  policies,
  'Deletes a policy. Tokens and roles that refer to the policy stay, but its rules no longer apply to them.',
);

/** `acl policy list`. Source: Consul's command of that name. */
export const policyList: CliCommand = listCommand(policies, 'Lists policies without their rules.');
