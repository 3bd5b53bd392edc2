import type * as api from '@konsul/client/api';
import { booleanFlags, type FlagSpec, valueFlags } from '@konsul/runtime/command-line/internal';
import { AgentError } from '../../../errors.js';
import { attempt } from '../../attempt.js';
import type { CliCommand, CommandContext } from '../../command.js';
import { authMethodNames } from '../../name-lists.js';
import { fullId, kinds } from './lookup.js';
import {
  type AccessObjects,
  defined,
  deleteCommand,
  listCommand,
  readCommand,
  shownCommand,
} from './object-commands.js';
import { required } from './output.js';
import { renderRule, renderRules } from './render.js';

const rules: AccessObjects<api.AclBindingRule> = {
  isLocal: true,
  word: 'binding rule',
  flags: valueFlags({ id: 'Id of the rule, or a prefix of the id.' }),
  usage: '-id ID [options]',
  read: (client, id) => client.call('GET /v1/acl/binding-rule/*id', { params: { id } }),
  remove: (client, id) => client.call('DELETE /v1/acl/binding-rule/*id', { params: { id } }),
  list: ({ client, flags }) =>
    client.call('GET /v1/acl/binding-rules', { query: { authmethod: flags.text('method') } }),
  async find(context) {
    const id = context.flags.text('id') ?? '';
    if (id === '') throw new AgentError('INVALID_USAGE', 'Must specify the -id parameter');
    return await fullId(context, kinds.rule, id);
  },
  render: renderRule,
  renderAll: renderRules,
};
const content: readonly FlagSpec[] = valueFlags({
  description: 'Human-readable description.',
  selector:
    'Filter that selects the logins that the rule applies to, by the identity attributes that the auth method reports. Default: all.',
  'bind-type':
    'Kind of grant that it gives: service, node, role, policy or templated-policy. Default service.',
  'bind-name':
    'Name of the service, node, role, policy or template to bind to. It may contain variables of the auth method.',
  'bind-vars':
    'Variable of a template: name=VALUE. The value may contain variables of the auth method.',
});

function contentOf({ flags }: CommandContext): Partial<api.AclBindingRuleDefinition> {
  const variables = flags.text('bind-vars');
  const [, value] = /^name=(.*)$/is.exec(variables ?? '') ?? [];
  if (variables !== undefined && value === undefined) {
    throw new AgentError('INVALID_USAGE', "Failed to decode '-bind-vars': it must be name=VALUE");
  }
  return defined<api.AclBindingRuleDefinition>({
    Description: flags.text('description'),
    Selector: flags.text('selector'),
    BindType: flags.text('bind-type'),
    BindName: flags.text('bind-name'),
    BindVars: value === undefined ? undefined : { Name: value },
  });
}

/** `acl binding-rule create`. Source: Consul's command of that name. */
export const bindingRuleCreate: CliCommand = shownCommand({
  usage: '-method NAME -bind-name NAME [options]',
  help: 'Creates a binding rule, which decides which permissions a token gets when a caller logs in by an auth method.',
  flags: [...valueFlags({ method: 'The auth method.' }), ...content],
  failure: 'Failed to create new binding rule',
  render: renderRule,
  async callOf(context) {
    const body: api.AclBindingRuleDefinition = {
      BindName: required(context, 'bind-name'),
      AuthMethod: required(context, 'method'),
      BindType: 'service',
      ...contentOf(context),
    };
    context.suggestions.ifFailed(authMethodNames, body.AuthMethod);
    return () => context.client.call('PUT /v1/acl/binding-rule', { body });
  },
});

/** `acl binding-rule update`. Source: Consul's command of that name. */
export const bindingRuleUpdate: CliCommand = shownCommand({
  usage: '-id ID [options]',
  help: 'Changes a binding rule. Settings without a flag stay as they are.',
  flags: [
    ...rules.flags,
    ...content,
    ...booleanFlags({ 'no-merge': 'Clear all settings that are not given as flags.' }),
  ],
  failure: 'Error updating binding rule',
  render: renderRule,
  async callOf(context) {
    const { client, flags } = context;
    const id = await rules.find(context);
    const before = await attempt(
      'Error when retrieving current binding rule',
      rules.read(client, id),
    );
    const cleared = { AuthMethod: before.AuthMethod, BindType: 'service', BindName: '' };
    const body = { ...(flags.isOn('no-merge') ? cleared : before), ...contentOf(context) };
    return () => client.call('PUT /v1/acl/binding-rule/*id', { params: { id }, body });
  },
});

/** `acl binding-rule read`. Source: Consul's command of that name. */
export const bindingRuleRead: CliCommand = readCommand(rules, 'Shows a binding rule.');

/** `acl binding-rule delete`. Source: Consul's command of that name. */
export const bindingRuleDelete: CliCommand = deleteCommand(
  rules,
  'Deletes a binding rule. Tokens from earlier logins keep the permissions that they got from the rule.',
);

/** `acl binding-rule list`. Source: Consul's command of that name. */
export const bindingRuleList: CliCommand = listCommand(
  rules,
  'Lists binding rules.',
  valueFlags({ method: 'List only the rules of this auth method.' }),
);
