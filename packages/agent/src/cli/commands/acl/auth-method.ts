import type * as api from '@konsul/client/api';
import { booleanFlags, type FlagSpec, valueFlags } from '@konsul/runtime/command-line/internal';
import { AgentError } from '../../../errors.js';
import { attempt } from '../../attempt.js';
import type { CliCommand, CommandContext } from '../../command.js';
import { readDataText } from '../../given-data.js';
import { authMethodNames } from '../../name-lists.js';
import { sortedEntries } from '../../sorted-entries.js';
import {
  type AccessObjects,
  defined,
  deleteCommand,
  listCommand,
  readCommand,
  shownCommand,
} from './object-commands.js';
import { required } from './output.js';
import { renderMethod, renderMethods } from './render.js';

type Config = api.AclAuthMethodDefinition['Config'];

const methods: AccessObjects<api.AclAuthMethod, api.AclAuthMethodListEntry> = {
  isLocal: true,
  word: 'auth method',
  flags: valueFlags({ name: 'Name of the auth method.' }),
  usage: '-name NAME [options]',
  read: (client, name) => client.call('GET /v1/acl/auth-method/*name', { params: { name } }),
  remove: (client, name) => client.call('DELETE /v1/acl/auth-method/*name', { params: { name } }),
  list: ({ client }) => client.call('GET /v1/acl/auth-methods'),
  async find(context) {
    const name = required(context, 'name');
    context.suggestions.ifFailed(authMethodNames, name);
    return name;
  },
  render: renderMethod,
  renderAll: renderMethods,
};
const content: readonly FlagSpec[] = valueFlags({
  'display-name': 'Human-readable name.',
  description: 'Human-readable description.',
  'max-token-ttl':
    'Lifetime of the tokens that the method creates, such as 1h. Default: until they are deleted.',
  'token-locality':
    'Where the tokens are valid: local (this datacenter) or global (all datacenters).',
  config:
    'Type-specific configuration, as JSON: given directly, as @FILE, or as - for standard input.',
  'kubernetes-host': 'Address of the API of Kubernetes.',
  'kubernetes-ca-cert':
    'CA certificate of the Kubernetes API, in PEM: given directly, or as @FILE.',
  'kubernetes-service-account-jwt':
    'Token of a service account that may review tokens: given directly, or as @FILE.',
});

async function dataOf({ flags, host }: CommandContext, name: string): Promise<string | undefined> {
  const text = flags.text(name);
  return text === undefined ? undefined : await readDataText(text, host);
}

/** The fields of an auth method that flags set. @throws AgentError `INVALID_USAGE` */
async function contentOf(
  context: CommandContext,
  before: Config,
): Promise<Partial<api.AclAuthMethodDefinition>> {
  const { flags } = context;
  const kubernetes = defined<Record<string, string>>({
    Host: flags.text('kubernetes-host'),
    CACert: await dataOf(context, 'kubernetes-ca-cert'),
    ServiceAccountJWT: await dataOf(context, 'kubernetes-service-account-jwt'),
  });
  const given = await dataOf(context, 'config');
  const isKubernetes = Object.keys(kubernetes).length > 0;
  if (given !== undefined && isKubernetes) {
    throw new AgentError('INVALID_USAGE', 'Cannot use -kubernetes-... flags with -config');
  }
  const config = given === undefined ? undefined : parsed(given);
  return defined<api.AclAuthMethodDefinition>({
    DisplayName: flags.text('display-name'),
    Description: flags.text('description'),
    MaxTokenTTL: flags.text('max-token-ttl'),
    TokenLocality: flags.text('token-locality'),
    Config: isKubernetes ? { ...before, ...kubernetes } : config,
  });
}

function parsed(text: string): Config {
  try {
    return JSON.parse(text);
  } catch (cause) {
    const reason = cause instanceof Error ? cause.message : String(cause);
    const detail = `Error parsing JSON for auth method config: ${reason}`;
    throw new AgentError('INVALID_USAGE', detail, { cause });
  }
}

/** `acl auth-method create`. Source: Consul's command of that name. */
export const authMethodCreate: CliCommand = shownCommand({
  usage: '-name NAME -type TYPE [options]',
  help: 'Creates an auth method, by which callers log in with an identity from another system.',
  flags: [...methods.flags, ...valueFlags({ type: 'jwt or kubernetes.' }), ...content],
  failure: 'Failed to create new auth method',
  render: renderMethod,
  async callOf(context) {
    const named = { Type: required(context, 'type'), Name: required(context, 'name') };
    const body = { ...named, ...(await contentOf(context, {})) };
    return () => context.client.call('PUT /v1/acl/auth-method', { body });
  },
});

/** `acl auth-method update`. Source: Consul's command of that name. */
export const authMethodUpdate: CliCommand = shownCommand({
  usage: '-name NAME [options]',
  help: 'Changes an auth method. Settings without a flag stay as they are; -config replaces the whole configuration.',
  flags: [
    ...methods.flags,
    ...content,
    ...booleanFlags({ 'no-merge': 'Clear all settings that are not given as flags.' }),
  ],
  failure: 'Error updating auth method',
  render: renderMethod,
  async callOf(context) {
    const { client, flags } = context;
    const name = await methods.find(context);
    const before = await attempt(
      'Error when retrieving current auth method',
      methods.read(client, name),
    );
    const isMerged = !flags.isOn('no-merge');
    const given = await contentOf(
      context,
      isMerged ? Object.fromEntries(sortedEntries(before.Config)) : {},
    );
    const { Name, Type } = before;
    const body = { ...(isMerged ? before : { Name, Type }), ...given };
    return () => client.call('PUT /v1/acl/auth-method/*name', { params: { name }, body });
  },
});

/** `acl auth-method read`. Source: Consul's command of that name. */
export const authMethodRead: CliCommand = readCommand(methods, 'Shows an auth method.');

/** `acl auth-method delete`. Source: Consul's command of that name. */
export const authMethodDelete: CliCommand = deleteCommand(
  methods,
  'Deletes an auth method with its binding rules and all tokens that it made.',
);

/** `acl auth-method list`. Source: Consul's command of that name. */
export const authMethodList: CliCommand = listCommand(methods, 'Lists auth methods.');
