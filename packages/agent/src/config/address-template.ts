import {
  describeAddresses,
  SOURCES,
  STEPS,
  type TemplateArgument,
  TemplateProblem,
  type TemplateValue,
  withIdleInterfaces,
} from './address-functions.js';
import type { ConfigHost } from './config-host.js';

/** The result of a template, or the reason why it has none. */
export type FilledAddress = { readonly text: string } | { readonly problem: string };

const ACTION = /\{\{-?([\s\S]*?)-?\}\}/g;

/** Matches a word, a text in quotes or back quotes, a number, or a pipe. */
const TOKEN = /\s*(?:([A-Za-z]\w*)|"((?:[^"\\]|\\.)*)"|`([^`]*)`|([+-]?\d+)|(\|))\s*/y;

interface Stage {
  readonly name: string;
  readonly args: readonly TemplateArgument[];
}

/**
 * Fills in an address written as a template, for example `{{ GetPrivateIP }}` or
 * `{{ GetAllInterfaces | include "network" "10.0.0.0/8" | attr "address" }}`. Any other text is
 * returned unchanged.
 *
 * Source: github.com/hashicorp/go-sockaddr/template, without variables and conditions.
 */
export function fillAddressTemplate(text: string, host: ConfigHost): FilledAddress {
  if (!text.includes('{{')) return { text };
  try {
    const filled = text.replace(ACTION, (_, action: string) => evaluate(action, host)).trim();
    if (filled.includes('{{')) return { problem: 'is a template that is not closed' };
    if (filled === '') {
      const cause = describeAddresses(host);
      return {
        problem: `is a template that fits no address here: ${cause}; write the address itself`,
      };
    }
    return { text: filled };
  } catch (error) {
    // A SyntaxError means that a pattern in the template is no regular expression.
    if (!(error instanceof TemplateProblem || error instanceof SyntaxError)) throw error;
    return { problem: `is a template that cannot be filled in: ${error.message}` };
  }
}

/** A pattern of names may fit several interfaces, so those without a carrier are the last resort. */
function evaluate(action: string, host: ConfigHost): string {
  const text = runStages(action, host);
  const isByName = parse(action).some(
    ({ name, args }) => name === 'include' && String(args[0]).toLowerCase() === 'name',
  );
  return text === '' && isByName ? runStages(action, withIdleInterfaces(host)) : text;
}

function runStages(action: string, host: ConfigHost): string {
  const [first, ...others] = parse(action);
  const source = first === undefined ? undefined : SOURCES[first.name];
  if (first === undefined || source === undefined) throw unknown(first?.name ?? action, SOURCES);
  let value: TemplateValue = source(host, first.args);
  for (const { name, args } of others) {
    const step = STEPS[name];
    if (step === undefined) throw unknown(name, STEPS);
    if (typeof value === 'string')
      throw new TemplateProblem(`${name} needs interfaces, not a string`);
    value = step(value, args, host);
  }
  return typeof value === 'string' ? value : value.map(({ address }) => address).join(' ');
}

function unknown(name: string, known: Readonly<Record<string, unknown>>): TemplateProblem {
  const names = Object.keys(known).join(', ');
  return new TemplateProblem(`"${name.trim()}" is not known here; ${names} are`);
}

function parse(action: string): Stage[] {
  const stages: { name: string; args: TemplateArgument[] }[] = [];
  TOKEN.lastIndex = 0;
  let isNew = true;
  while (TOKEN.lastIndex < action.length) {
    const at = TOKEN.lastIndex;
    const match = TOKEN.exec(action);
    if (match === null) throw new TemplateProblem(`"${action.slice(at).trim()}" is not understood`);
    const [, word, quoted, raw, digits, pipe] = match;
    if (pipe !== undefined) isNew = true;
    else if (isNew && word !== undefined) {
      stages.push({ name: word, args: [] });
      isNew = false;
    } else if (word !== undefined || isNew) {
      throw new TemplateProblem(`"${match[0].trim()}" is not understood`);
    } else {
      const text = quoted?.replaceAll(/\\(.)/g, '$1') ?? raw;
      stages.at(-1)?.args.push(text ?? Number(digits));
    }
  }
  return stages;
}
