import type * as api from '@konsul/client/api';
import { type FlagSpec, listFlags, valueFlags } from '@konsul/runtime/command-line/internal';
import { AgentError } from '../../../errors.js';
import type { CommandContext } from '../../command.js';
import { policyNames, roleNames } from '../../name-lists.js';
import { fullId, kinds } from './lookup.js';
import { defined } from './object-commands.js';
import { type FilledTemplate, readTemplateFile } from './template-file.js';

/** The lists of rights of a token or role. */
export type Grants = Pick<api.AclTokenDefinition, GrantField>;

/** The name of a list of rights. */
export type GrantField = keyof api.AclGrants | 'Roles';

const flagHelp = {
  'policy-id': 'Id of a policy, or a prefix of the id. Repeatable.',
  'policy-name': 'Name of a policy. Repeatable.',
  'service-identity':
    'Grant the permissions that this service needs: NAME, or NAME:DC1,DC2. Repeatable.',
  'node-identity': 'Grant the permissions that this node needs: NAME:DC. Repeatable.',
  'templated-policy': 'Name of a template, such as builtin/service. Repeatable.',
};
const fileHelp = {
  'templated-policy-file':
    'File with blocks such as TemplatedPolicy "builtin/service" { Name = "web" }, in place of -templated-policy and -var.',
};
const roleHelp = {
  'role-id': 'Id of a role, or a prefix of the id. Repeatable.',
  'role-name': 'Name of a role. Repeatable.',
};

/** Flags for the rights of a role. */
export const roleGrantFlags: readonly FlagSpec[] = [
  ...listFlags(flagHelp),
  ...valueFlags({ var: 'Variable of the templates: name:VALUE.', ...fileHelp }),
];

/** Flags for the rights of a token. */
export const tokenGrantFlags: readonly FlagSpec[] = [...roleGrantFlags, ...listFlags(roleHelp)];

/**
 * The flags for rights, with the prefix `append-`. They add to the existing rights, while the flags
 * without the prefix replace them.
 */
export const appendFlags: readonly FlagSpec[] = [
  ...listFlags(appending({ ...flagHelp, ...roleHelp })),
  ...valueFlags(appending(fileHelp)),
];

/** Consul's flags that replace the templated policies of a token or role. */
export const replaceTemplateFlags: readonly FlagSpec[] = [
  ...listFlags({
    'replace-templated-policy': 'Name of a template that replaces the existing ones. Repeatable.',
  }),
  ...valueFlags({
    'replace-templated-policy-file': 'As -templated-policy-file, but replaces the existing ones.',
  }),
];

/** Consul's flags that add templated policies to a role. */
export const appendTemplateFlags: readonly FlagSpec[] = appendFlags.filter(({ name }) =>
  name.startsWith('append-templated-policy'),
);

type FlagPrefix = '' | 'append-' | 'replace-';

function appending(help: Readonly<Record<string, string>>): Readonly<Record<string, string>> {
  const names = Object.keys(help);
  return Object.fromEntries(
    names.map((name) => [`append-${name}`, `As -${name}, but adds to the existing ones.`]),
  );
}

/** The rights that flags describe, under the field names of the API. @throws AgentError */
export async function grantsOf(context: CommandContext, prefix: FlagPrefix = ''): Promise<Grants> {
  const { flags } = context;
  const given = (name: string): readonly string[] => flags.list(prefix + name);
  const all: Required<Grants> = {
    Policies: await linksOf(context, 'policy', given),
    Roles: await linksOf(context, 'role', given),
    ServiceIdentities: given('service-identity').map(serviceIdentity),
    NodeIdentities: given('node-identity').map(nodeIdentity),
    TemplatedPolicies: (await templatesOf(context, prefix)).map(templateItem),
  };
  return Object.fromEntries(Object.entries(all).filter(([, items]) => items.length > 0));
}

/** The rights of the flags without a prefix, together with those of the flags with this one. */
export async function grantsWith(context: CommandContext, prefix: FlagPrefix): Promise<Grants> {
  const plain = await grantsOf(context);
  return { ...plain, ...added(plain, await grantsOf(context, prefix)) };
}

async function linksOf(
  context: CommandContext,
  word: 'policy' | 'role',
  given: (name: string) => readonly string[],
): Promise<readonly Partial<api.AclLink>[]> {
  const ids: Partial<api.AclLink>[] = [];
  for (const id of given(`${word}-id`)) ids.push({ ID: await fullId(context, kinds[word], id) });
  context.suggestions.ifFailed(
    word === 'policy' ? policyNames : roleNames,
    ...given(`${word}-name`),
  );
  return [...given(`${word}-name`).map((name): Partial<api.AclLink> => ({ Name: name })), ...ids];
}

function serviceIdentity(text: string): api.AclServiceIdentity {
  const [ServiceName = '', places, ...more] = text.split(':');
  if (more.length > 0) throw malformed('service-identity', text);
  return {
    ServiceName,
    ...(places === undefined
      ? {}
      : ({ Datacenters: places.split(',') } satisfies Partial<api.AclServiceIdentity>)),
  };
}

function nodeIdentity(text: string): api.AclNodeIdentity {
  const [NodeName = '', Datacenter, ...more] = text.split(':');
  if (Datacenter === undefined || more.length > 0) throw malformed('node-identity', text);
  return { NodeName, Datacenter };
}

async function templatesOf(
  { flags, host }: CommandContext,
  prefix: FlagPrefix,
): Promise<readonly FilledTemplate[]> {
  const flag = `${prefix}templated-policy`;
  const names = flags.list(flag);
  const path = flags.text(`${flag}-file`);
  if (path === undefined) {
    return names.map((name) => ({ name, variable: templateVariable(flags.text('var')) }));
  }
  if (names.length === 0 && flags.text('var') === undefined) return readTemplateFile(path, host);
  const detail = `-${flag}-file cannot be combined with -${flag} or -var`;
  throw new AgentError('INVALID_USAGE', detail);
}

function templateItem({
  name: TemplateName,
  variable: Name,
}: FilledTemplate): api.AclTemplatedPolicy {
  return {
    TemplateName,
    ...(Name === ''
      ? {}
      : ({ TemplateVariables: { Name } } satisfies Partial<api.AclTemplatedPolicy>)),
  };
}

/**
 * Returns the VALUE in `-var name:VALUE`, or an empty text if the flag is missing.
 * @throws AgentError `INVALID_USAGE`
 */
export function templateVariable(text = ''): string {
  const [, value] = /^name:(.+)$/i.exec(text) ?? [];
  if (value === undefined && text !== '') throw malformed('var', text);
  return value ?? '';
}

function malformed(flag: string, text: string): AgentError {
  return new AgentError('INVALID_USAGE', `Malformed -${flag} argument: ${JSON.stringify(text)}`);
}

/**
 * Adds rights to existing ones. A new right replaces an existing one whose identifying fields are
 * the same. Returns only the lists that `more` has.
 */
export function added(before: Grants, more: Grants): Grants {
  return defined<Grants>({
    Policies: merged(before.Policies, more.Policies, isSameLink),
    Roles: merged(before.Roles, more.Roles, isSameLink),
    ServiceIdentities: merged(
      before.ServiceIdentities,
      more.ServiceIdentities,
      sameIn('ServiceName'),
    ),
    NodeIdentities: merged(
      before.NodeIdentities,
      more.NodeIdentities,
      sameIn('NodeName', 'Datacenter'),
    ),
    TemplatedPolicies: merged(
      before.TemplatedPolicies,
      more.TemplatedPolicies,
      sameIn('TemplateName', 'TemplateVariables'),
    ),
  });
}

function merged<Item>(
  known: readonly Item[] | undefined,
  items: readonly Item[] | undefined,
  isSame: NoInfer<(left: Item, right: Item) => boolean>,
): readonly Item[] | undefined {
  if (items === undefined) return undefined;
  return [...(known ?? []).filter((one) => !items.some((item) => isSame(one, item))), ...items];
}

function isSameLink(left: Partial<api.AclLink>, right: Partial<api.AclLink>): boolean {
  return (['Name', 'ID'] as const).some(
    (name) => left[name] !== undefined && left[name] === right[name],
  );
}

function sameIn<Item>(...names: readonly (keyof Item)[]): (left: Item, right: Item) => boolean {
  return (left, right) => names.every((name) => textOf(left[name]) === textOf(right[name]));
}

/** A value as lower-case text, because letter case does not matter in these fields. */
function textOf(value: unknown): string {
  return (JSON.stringify(value) ?? '').toLowerCase();
}
