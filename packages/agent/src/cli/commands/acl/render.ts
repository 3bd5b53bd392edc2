import { Buffer } from 'node:buffer';
import type * as api from '@konsul/client/api';
import { jsonText } from '../../json-output.js';
import { oneLine } from '../../printable.js';
import type { Render } from './output.js';

/** A name and its value. A row with an undefined value is left out. */
type Row = readonly [name: string, value: string | undefined];

function rows(width: number, all: readonly Row[]): string {
  return all
    .filter(([, value]) => value !== undefined)
    .map(([name, value]) => `${`${name}:`.padEnd(width)}${oneLine(value ?? '')}\n`)
    .join('');
}

function indented(text: string, by: string): string {
  return text.replace(/^(?=.)/gm, by);
}

function metaRows(
  view: api.RaftIndexes & { readonly Hash?: api.Base64 },
  hasMeta: boolean,
): readonly Row[] {
  if (!hasMeta) return [];
  const hash = view.Hash ?? '';
  return [
    ['Hash', hash === '' ? undefined : Buffer.from(hash, 'base64').toString('hex')],
    ['Create Index', String(view.CreateIndex)],
    ['Modify Index', String(view.ModifyIndex)],
  ];
}

/** A time as Go prints it: `2006-01-02 15:04:05.999 +0000 UTC`. */
function timeText(time: api.Timestamp = ''): string | undefined {
  if (time === '') return undefined;
  return `${time
    .replace('T', ' ')
    .replace(/(\.\d*?)0*Z$|Z$/, '$1')
    .replace(/\.$/, '')} +0000 UTC`;
}

function joined(names: readonly string[] | null | undefined): string {
  return names?.join(', ') ?? '';
}

function linkLines(title: string, links: readonly api.AclLink[] = []): string {
  if (links.length === 0) return '';
  const lines = links.map((one) => `   ${one.ID} - ${one.Name}\n`);
  return `${title}:\n${lines.join('')}`;
}

/** The rights of a token or a role. */
function grantLines(view: api.AclGrants & Pick<api.AclToken, 'Roles'>): string {
  const services = view.ServiceIdentities ?? [];
  const nodes = view.NodeIdentities ?? [];
  const templates = view.TemplatedPolicies ?? [];
  const places = (one: api.AclServiceIdentity | api.AclTemplatedPolicy): string =>
    joined(one.Datacenters) || 'all';
  return [
    linkLines('Policies', view.Policies),
    linkLines('Roles', view.Roles),
    services.length === 0 ? '' : 'Service Identities:\n',
    ...services.map((one) => `   ${one.ServiceName} (Datacenters: ${places(one)})\n`),
    nodes.length === 0 ? '' : 'Node Identities:\n',
    ...nodes.map((one) => `   ${one.NodeName} (Datacenter: ${one.Datacenter})\n`),
    templates.length === 0 ? '' : 'Templated Policies:\n',
    ...templates.map((one) => {
      const name = one.TemplateVariables?.name ?? '';
      const nameLine = name === '' ? '' : `      Name: ${name}\n`;
      return `   ${one.TemplateName}\n${nameLine}      Datacenters: ${places(one)}\n`;
    }),
  ].join('');
}

const TOKEN_WIDTH = 18;

function tokenHead(view: api.AclTokenListEntry, hasMeta: boolean): string {
  return rows(TOKEN_WIDTH, [
    ['AccessorID', view.AccessorID],
    ['SecretID', view.SecretID ?? ''],
    ['Description', view.Description],
    ['Local', String(view.Local)],
    ['Auth Method', view.AuthMethod || undefined],
    ['Create Time', timeText(view.CreateTime)],
    ['Expiration Time', timeText(view.ExpirationTime)],
    ...metaRows(view, hasMeta),
  ]);
}

/** Renders a token. */
export const renderToken: Render<api.AclTokenListEntry> = (view, hasMeta) =>
  tokenHead(view, hasMeta) + grantLines(view);

/** Renders tokens with an empty line between them. */
export const renderTokens: Render<readonly api.AclTokenListEntry[]> = (view, hasMeta) =>
  view.map((token) => renderToken(token, hasMeta)).join('\n');

/** Renders a token with the rules of all policies and roles that give it rights. */
export const renderExpandedToken: Render<api.AclTokenExpanded> = (view, hasMeta) => {
  const policies = view.ExpandedPolicies ?? [];
  const roles = view.ExpandedRoles ?? [];
  const ruled = policies.map((policy) => {
    const rules = indented(policy.Rules, '\t\t\t');
    const own = (['ID', 'Description'] as const).map(
      (name) => `\t\t${name}: ${oneLine(policy[name])}\n`,
    );
    return `\tPolicy Name: ${policy.Name}\n${own.join('')}\t\tRules:\n${rules}\n\n`;
  });
  return [
    renderToken(view, hasMeta),
    ...roles.map((role) => `Role ${role.Name}:\n${indented(grantLines(role), '   ')}`),
    ruled.length === 0 ? '' : 'Rules of these, and of identities:\n',
    ...ruled,
    '=== End of Authorizer Layer 0: Token ===\n',
    '=== Start of Authorizer Layer 2: Agent Configuration Defaults (Inherited) ===\n',
    `Resolved By Agent: ${JSON.stringify(view.ResolvedByAgent ?? '')}\n\n`,
    `Default Policy: ${view.AgentACLDefaultPolicy ?? ''}\n`,
    '\tDescription: Applies where no rule above matches the request\n\n',
    `Down Policy: ${view.AgentACLDownPolicy ?? ''}\n`,
    '\tDescription: Applies where the token cannot be looked up\n',
  ].join('');
};

const WIDTH = 14;

function policyHead(view: api.AclPolicyListEntry, hasMeta: boolean, isListed: boolean): string {
  return rows(WIDTH, [
    ['ID', view.ID],
    ['Name', isListed ? undefined : view.Name],
    ['Description', view.Description],
    ['Datacenters', joined(view.Datacenters)],
    ...metaRows(view, hasMeta),
  ]);
}

/** Renders a policy with its rules. */
export const renderPolicy: Render<api.AclPolicy> = (view, hasMeta) =>
  `${policyHead(view, hasMeta, false)}Rules:\n${view.Rules}`;

/** Renders a list of policies, without their rules. */
export const renderPolicies: Render<readonly api.AclPolicyListEntry[]> = (view, hasMeta) =>
  listed(view, 'Name', (policy) => policyHead(policy, hasMeta, true));

function roleHead(view: api.AclRole, hasMeta: boolean, isListed: boolean): string {
  const head = rows(WIDTH, [
    ['ID', view.ID],
    ['Name', isListed ? undefined : view.Name],
    ['Description', view.Description],
    ...metaRows(view, hasMeta),
  ]);
  return head + grantLines(view);
}

/** Renders a role. */
export const renderRole: Render<api.AclRole> = (view, hasMeta) => roleHead(view, hasMeta, false);

/** Renders a list of roles, each under its name. */
export const renderRoles: Render<readonly api.AclRole[]> = (view, hasMeta) =>
  listed(view, 'Name', (role) => roleHead(role, hasMeta, true));

/** Renders an auth method with its configuration. */
export const renderMethod: Render<api.AclAuthMethod> = (view, hasMeta) => {
  const head = rows(WIDTH + 1, [
    ['Name', view.Name],
    ['Type', view.Type],
    ['DisplayName', view.DisplayName || undefined],
    ['Description', view.Description ?? ''],
    ['MaxTokenTTL', view.MaxTokenTTL || undefined],
    ['TokenLocality', view.TokenLocality || undefined],
    ...metaRows(view, hasMeta),
  ]);
  return `${head}Config:\n${jsonText(view.Config, 2)}`;
};

/** Renders a list of auth methods, without their configurations. */
export const renderMethods: Render<readonly api.AclAuthMethodListEntry[]> = (view, hasMeta) =>
  listed(view, 'Name', (method) =>
    rows(WIDTH, [
      ['Type', method.Type],
      ['DisplayName', method.DisplayName || undefined],
      ['Description', method.Description ?? ''],
      ...metaRows(method, hasMeta),
    ]),
  );

function ruleRows(view: api.AclBindingRule, hasMeta: boolean): readonly Row[] {
  const fields = ['AuthMethod', 'Description', 'BindType', 'BindName'] as const;
  return [
    ...fields.map((name): Row => [name, view[name]]),
    ['BindVars', view.BindVars?.Name || undefined],
    ['Selector', view.Selector],
    ...metaRows(view, hasMeta),
  ];
}

/** Renders a binding rule. */
export const renderRule: Render<api.AclBindingRule> = (view, hasMeta) =>
  rows(WIDTH, [['ID', view.ID], ...ruleRows(view, hasMeta)]);

/** Renders a list of binding rules, each under its id. */
export const renderRules: Render<readonly api.AclBindingRule[]> = (view, hasMeta) =>
  listed(view, 'ID', (rule) => rows(WIDTH, ruleRows(rule, hasMeta)));

function listed<Item>(
  view: readonly Item[],
  title: keyof Item,
  render: (item: Item) => string,
): string {
  return view.map((item) => `${item[title]}:\n${indented(render(item), '   ')}`).join('');
}
