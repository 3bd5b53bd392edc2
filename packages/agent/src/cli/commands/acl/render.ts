import { Buffer } from 'node:buffer';
import type { JsonView } from '../../json-view.js';
import type { Render } from './output.js';

/** A name and its value. A row with an undefined value is left out. */
type Row = readonly [name: string, value: string | undefined];

function rows(width: number, all: readonly Row[]): string {
  return all
    .filter(([, value]) => value !== undefined)
    .map(([name, value]) => `${`${name}:`.padEnd(width)}${value}\n`)
    .join('');
}

function indented(text: string, by: string): string {
  return text.replace(/^(?=.)/gm, by);
}

function metaRows(view: JsonView, hasMeta: boolean): readonly Row[] {
  if (!hasMeta) return [];
  const hash = view.field('Hash').text();
  return [
    ['Hash', hash === '' ? undefined : Buffer.from(hash, 'base64').toString('hex')],
    ['Create Index', view.field('CreateIndex').text()],
    ['Modify Index', view.field('ModifyIndex').text()],
  ];
}

/** A time as Go prints it: `2006-01-02 15:04:05.999 +0000 UTC`. */
function timeText(view: JsonView): string | undefined {
  const time = view.text();
  if (time === '') return undefined;
  return `${time
    .replace('T', ' ')
    .replace(/(\.\d*?)0*Z$|Z$/, '$1')
    .replace(/\.$/, '')} +0000 UTC`;
}

function joined(view: JsonView): string {
  return view
    .items()
    .map((item) => item.text())
    .join(', ');
}

function linkLines(title: string, links: readonly JsonView[]): string {
  if (links.length === 0) return '';
  const lines = links.map((one) => `   ${one.field('ID').text()} - ${one.field('Name').text()}\n`);
  return `${title}:\n${lines.join('')}`;
}

/** The rights of a token or a role. */
function grantLines(view: JsonView): string {
  const services = view.field('ServiceIdentities').items();
  const nodes = view.field('NodeIdentities').items();
  const templates = view.field('TemplatedPolicies').items();
  const places = (one: JsonView): string => joined(one.field('Datacenters')) || 'all';
  return [
    linkLines('Policies', view.field('Policies').items()),
    linkLines('Roles', view.field('Roles').items()),
    services.length === 0 ? '' : 'Service Identities:\n',
    ...services.map(
      (one) => `   ${one.field('ServiceName').text()} (Datacenters: ${places(one)})\n`,
    ),
    nodes.length === 0 ? '' : 'Node Identities:\n',
    ...nodes.map(
      (one) =>
        `   ${one.field('NodeName').text()} (Datacenter: ${one.field('Datacenter').text()})\n`,
    ),
    templates.length === 0 ? '' : 'Templated Policies:\n',
    ...templates.map((one) => {
      const name = one.field('TemplateVariables').field('name').text();
      const nameLine = name === '' ? '' : `      Name: ${name}\n`;
      return `   ${one.field('TemplateName').text()}\n${nameLine}      Datacenters: ${places(one)}\n`;
    }),
  ].join('');
}

const TOKEN_WIDTH = 18;

function tokenHead(view: JsonView, hasMeta: boolean): string {
  return rows(TOKEN_WIDTH, [
    ['AccessorID', view.field('AccessorID').text()],
    ['SecretID', view.field('SecretID').text()],
    ['Description', view.field('Description').text()],
    ['Local', String(view.field('Local').isTrue())],
    ['Auth Method', view.field('AuthMethod').text() || undefined],
    ['Create Time', timeText(view.field('CreateTime'))],
    ['Expiration Time', timeText(view.field('ExpirationTime'))],
    ...metaRows(view, hasMeta),
  ]);
}

/** Renders a token. */
export const renderToken: Render = (view, hasMeta) => tokenHead(view, hasMeta) + grantLines(view);

/** Renders tokens with an empty line between them. */
export const renderTokens: Render = (view, hasMeta) =>
  view
    .items()
    .map((token) => renderToken(token, hasMeta))
    .join('\n');

/** Renders a token with the rules of all policies and roles that give it rights. */
export const renderExpandedToken: Render = (view, hasMeta) => {
  const policies = view.field('ExpandedPolicies').items();
  const roles = view.field('ExpandedRoles').items();
  const ruled = policies.map((policy) => {
    const rules = indented(policy.field('Rules').text(), '\t\t\t');
    const own = ['ID', 'Description'].map((name) => `\t\t${name}: ${policy.field(name).text()}\n`);
    return `\tPolicy Name: ${policy.field('Name').text()}\n${own.join('')}\t\tRules:\n${rules}\n\n`;
  });
  return [
    renderToken(view, hasMeta),
    ...roles.map(
      (role) => `Role ${role.field('Name').text()}:\n${indented(grantLines(role), '   ')}`,
    ),
    ruled.length === 0 ? '' : 'Rules of these, and of identities:\n',
    ...ruled,
    '=== End of Authorizer Layer 0: Token ===\n',
    '=== Start of Authorizer Layer 2: Agent Configuration Defaults (Inherited) ===\n',
    `Resolved By Agent: ${JSON.stringify(view.field('ResolvedByAgent').text())}\n\n`,
    `Default Policy: ${view.field('AgentACLDefaultPolicy').text()}\n`,
    '\tDescription: Counts where no rule above speaks of what is asked\n\n',
    `Down Policy: ${view.field('AgentACLDownPolicy').text()}\n`,
    '\tDescription: Counts where the token cannot be looked up\n',
  ].join('');
};

const WIDTH = 14;

function policyHead(view: JsonView, hasMeta: boolean, isListed: boolean): string {
  return rows(WIDTH, [
    ['ID', view.field('ID').text()],
    ['Name', isListed ? undefined : view.field('Name').text()],
    ['Description', view.field('Description').text()],
    ['Datacenters', joined(view.field('Datacenters'))],
    ...metaRows(view, hasMeta),
  ]);
}

/** Renders a policy with its rules. */
export const renderPolicy: Render = (view, hasMeta) =>
  `${policyHead(view, hasMeta, false)}Rules:\n${view.field('Rules').text()}`;

/** Renders a list of policies, without their rules. */
export const renderPolicies: Render = (view, hasMeta) =>
  listed(view, 'Name', (policy) => policyHead(policy, hasMeta, true));

function roleHead(view: JsonView, hasMeta: boolean, isListed: boolean): string {
  const head = rows(WIDTH, [
    ['ID', view.field('ID').text()],
    ['Name', isListed ? undefined : view.field('Name').text()],
    ['Description', view.field('Description').text()],
    ...metaRows(view, hasMeta),
  ]);
  return head + grantLines(view);
}

/** Renders a role. */
export const renderRole: Render = (view, hasMeta) => roleHead(view, hasMeta, false);

/** Renders a list of roles, each under its name. */
export const renderRoles: Render = (view, hasMeta) =>
  listed(view, 'Name', (role) => roleHead(role, hasMeta, true));

/** Renders an auth method with its configuration. */
export const renderMethod: Render = (view, hasMeta) => {
  const head = rows(WIDTH + 1, [
    ['Name', view.field('Name').text()],
    ['Type', view.field('Type').text()],
    ['DisplayName', view.field('DisplayName').text() || undefined],
    ['Description', view.field('Description').text()],
    ['MaxTokenTTL', view.field('MaxTokenTTL').text() || undefined],
    ['TokenLocality', view.field('TokenLocality').text() || undefined],
    ...metaRows(view, hasMeta),
  ]);
  return `${head}Config:\n${JSON.stringify(view.field('Config').raw(), undefined, 2)}`;
};

/** Renders a list of auth methods, without their configurations. */
export const renderMethods: Render = (view, hasMeta) =>
  listed(view, 'Name', (method) =>
    rows(WIDTH, [
      ['Type', method.field('Type').text()],
      ['DisplayName', method.field('DisplayName').text() || undefined],
      ['Description', method.field('Description').text()],
      ...metaRows(method, hasMeta),
    ]),
  );

function ruleRows(view: JsonView, hasMeta: boolean): readonly Row[] {
  const fields = ['AuthMethod', 'Description', 'BindType', 'BindName'];
  return [
    ...fields.map((name): Row => [name, view.field(name).text()]),
    ['BindVars', view.field('BindVars').field('Name').text() || undefined],
    ['Selector', view.field('Selector').text()],
    ...metaRows(view, hasMeta),
  ];
}

/** Renders a binding rule. */
export const renderRule: Render = (view, hasMeta) =>
  rows(WIDTH, [['ID', view.field('ID').text()], ...ruleRows(view, hasMeta)]);

/** Renders a list of binding rules, each under its id. */
export const renderRules: Render = (view, hasMeta) =>
  listed(view, 'ID', (rule) => rows(WIDTH, ruleRows(rule, hasMeta)));

function listed(view: JsonView, title: string, render: (item: JsonView) => string): string {
  return view
    .items()
    .map((item) => `${item.field(title).text()}:\n${indented(render(item), '   ')}`)
    .join('');
}
