import type * as api from '@konsul/client/api';
import { valueFlags } from '@konsul/runtime/command-line/internal';
import { AgentError } from '../../../errors.js';
import { attempt, refuseMore } from '../../attempt.js';
import { serverFlags } from '../../client-flags.js';
import type { CliCommand, CommandContext } from '../../command.js';
import { templateNames } from '../../name-lists.js';
import { sortedEntries } from '../../sorted-entries.js';
import { templateVariable } from './grants.js';
import { checkFormat, outputFlags, type Render, required, show } from './output.js';
import { renderPolicy } from './render.js';
import { type FilledTemplate, readTemplateFile } from './template-file.js';

const nameFlag = valueFlags({ name: 'Name of the template, such as builtin/service.' });

const renderNames: Render<Readonly<Record<string, api.AclPolicyTemplate>>> = (all) =>
  sortedEntries(all)
    .map(([name]) => `${name}\n`)
    .join('');

const renderTemplate: Render<api.AclPolicyTemplate> = (template, hasMeta) => {
  const name = template.TemplateName;
  const schema = template.Schema;
  const example = `konsul acl token create -templated-policy ${name}`;
  const head = `Name:            ${name}\nDescription:     ${template.Description ?? ''}\n`;
  const usage =
    schema === ''
      ? `Input variables: None\nExample usage:\n\t${example}\n`
      : `Input variables:\n\tName: String - Required\nExample usage:\n\t${example} -var name:api\n`;
  const source = `Raw Template:\n${template.Template}\n`;
  const meta = `${schema === '' ? '' : `Schema:\n${schema}\n\n`}${source}`;
  return head + usage + (hasMeta ? meta : '');
};

/** `acl templated-policy list`. Source: Consul's command of that name. */
export const templatedPolicyList: CliCommand = {
  usage: '[options]',
  help: 'Lists the policy templates.',
  flags: [...outputFlags, ...serverFlags],
  async run(context) {
    refuseMore(context.positionals, 0);
    checkFormat(context);
    const call = context.client.call('GET /v1/acl/templated-policies');
    const all = await attempt('Failed to retrieve the templated policies list', call);
    return show(context, all, renderNames);
  },
};

/** `acl templated-policy read`. Source: Consul's command of that name. */
export const templatedPolicyRead: CliCommand = {
  usage: '-name NAME [options]',
  help: 'Shows the purpose and the variables of a template.',
  flags: [...nameFlag, ...outputFlags, ...serverFlags],
  async run(context) {
    refuseMore(context.positionals, 0);
    checkFormat(context);
    const params = { name: required(context, 'name') };
    context.suggestions.ifFailed(templateNames, params.name);
    const call = context.client.call('GET /v1/acl/templated-policy/name/*name', { params });
    const found = await attempt('Error reading templated policy', call);
    return show(context, found, renderTemplate);
  },
};

/** `acl templated-policy preview`. Source: Consul's command of that name. */
export const templatedPolicyPreview: CliCommand = {
  usage: '-name NAME|-file FILE [options]',
  help: 'Shows the policy that a template produces.',
  flags: [
    ...nameFlag,
    ...valueFlags({
      var: 'Variable of the template: name:VALUE.',
      file: 'File with a block such as TemplatedPolicy "builtin/service" { Name = "web" }, in place of -name and -var.',
    }),
    ...outputFlags,
    ...serverFlags,
  ],
  async run(context) {
    refuseMore(context.positionals, 0);
    checkFormat(context);
    const { name, variable } = await chosenTemplate(context);
    const call = context.client.call('POST /v1/acl/templated-policy/preview/*name', {
      params: { name },
      body: { Name: variable },
    });
    const words = 'Failed to generate the templated policy preview';
    const made = await attempt(words, call);
    return show(context, made, renderPolicy);
  },
};

async function chosenTemplate(context: CommandContext): Promise<FilledTemplate> {
  const { flags, host } = context;
  const path = flags.text('file');
  if (path === undefined) {
    return { name: required(context, 'name'), variable: templateVariable(flags.text('var')) };
  }
  if (flags.text('name') !== undefined || flags.text('var') !== undefined) {
    throw new AgentError('INVALID_USAGE', '-file cannot be combined with -name or -var');
  }
  const [template, ...more] = await readTemplateFile(path, host);
  if (template !== undefined && more.length === 0) return template;
  throw new AgentError('INVALID_USAGE', `${path}: must hold one template to show`);
}
