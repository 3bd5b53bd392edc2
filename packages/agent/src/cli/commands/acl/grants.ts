import { type FlagSpec, listFlags, valueFlags } from '@konsul/runtime/command-line';
import { AgentError } from '../../../errors.js';
import type { CommandContext } from '../../command.js';
import { fullId, kinds } from './lookup.js';
import { type FilledTemplate, readTemplateFile } from './template-file.js';

type Item = Readonly<Record<string, unknown>>;

/**
 * The rights of a token or role, under the field names of the API. Contains only fields that flags
 * have set.
 */
export type Grants = Readonly<Record<string, readonly Item[]>>;

const flagHelp = {
  'policy-id': 'Id of a policy, or a prefix of the id. Repeatable.',
  'policy-name': 'Name of a policy. Repeatable.',
  'service-identity':
    'Grant the rights that this service needs: NAME, or NAME:DC1,DC2. Repeatable.',
  'node-identity': 'Grant the rights that this node needs: NAME:DC. Repeatable.',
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

function appending(help: Readonly<Record<string, string>>): Readonly<Record<string, string>> {
  const names = Object.keys(help);
  return Object.fromEntries(
    names.map((name) => [`append-${name}`, `As -${name}, but adds to the existing ones.`]),
  );
}

/** The rights that flags describe, under the field names of the API. @throws AgentError */
export async function grantsOf(
  context: CommandContext,
  prefix: '' | 'append-' = '',
): Promise<Grants> {
  const { flags } = context;
  const given = (name: string): readonly string[] => flags.list(prefix + name);
  const all: Grants = {
    Policies: await linksOf(context, 'policy', given),
    Roles: await linksOf(context, 'role', given),
    ServiceIdentities: given('service-identity').map(serviceIdentity),
    NodeIdentities: given('node-identity').map(nodeIdentity),
    TemplatedPolicies: (await templatesOf(context, prefix)).map(templateItem),
  };
  return Object.fromEntries(Object.entries(all).filter(([, items]) => items.length > 0));
}

async function linksOf(
  context: CommandContext,
  word: 'policy' | 'role',
  given: (name: string) => readonly string[],
): Promise<readonly Item[]> {
  const ids: Item[] = [];
  for (const id of given(`${word}-id`)) ids.push({ ID: await fullId(context, kinds[word], id) });
  return [...given(`${word}-name`).map((name) => ({ Name: name })), ...ids];
}

function serviceIdentity(text: string): Item {
  const [ServiceName = '', places, ...more] = text.split(':');
  if (more.length > 0) throw malformed('service-identity', text);
  return { ServiceName, ...(places === undefined ? {} : { Datacenters: places.split(',') }) };
}

function nodeIdentity(text: string): Item {
  const [NodeName, Datacenter, ...more] = text.split(':');
  if (Datacenter === undefined || more.length > 0) throw malformed('node-identity', text);
  return { NodeName, Datacenter };
}

async function templatesOf(
  { flags, host }: CommandContext,
  prefix: '' | 'append-',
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

function templateItem({ name: TemplateName, variable: Name }: FilledTemplate): Item {
  return { TemplateName, ...(Name === '' ? {} : { TemplateVariables: { Name } }) };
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
 * For each list of rights in the API, the fields that identify one of its items. Two items with
 * equal values in these fields are the same right.
 */
const IDENTITIES: Readonly<Record<string, readonly string[]>> = {
  ServiceIdentities: ['ServiceName'],
  NodeIdentities: ['NodeName', 'Datacenter'],
  TemplatedPolicies: ['TemplateName', 'TemplateVariables'],
};

/**
 * Adds rights to an existing list. A new right replaces an existing one whose identifying fields
 * are the same.
 */
export function added(field: string, before: unknown, items: readonly Item[]): readonly Item[] {
  const known = Array.isArray(before) ? (before as readonly Item[]) : [];
  const names = IDENTITIES[field];
  const isSame = (left: Item, right: Item): boolean =>
    names === undefined
      ? ['Name', 'ID'].some((name) => left[name] !== undefined && left[name] === right[name])
      : names.every((name) => textOf(left[name]) === textOf(right[name]));
  return [...known.filter((one) => !items.some((item) => isSame(one, item))), ...items];
}

/** A value as lower-case text, because letter case does not matter in these fields. */
function textOf(value: unknown): string {
  return (JSON.stringify(value) ?? '').toLowerCase();
}
