import { compileCapturingPattern } from '@konsul/runtime/core/internal';
import { eachField } from '../../../config/plain-fields.js';
import {
  type PreparedQuery,
  type QueryDefinition,
  type QueryService,
  queryServiceFields,
} from './table.js';

/** The only kind of template. */
const TEMPLATE_TYPE = 'name_prefix_match';

/** Maximum length of a name that is matched against patterns. DNS allows no longer ones. */
const NAME_LENGTH_MAX = 512;

/** The values for the placeholders of a template. */
export interface TemplateSource {
  /** The name that the client asked for. */
  readonly name: string;
  /** The network segment of the agent that received the request. */
  readonly segment: string;
}

/**
 * The service of a template with all placeholders replaced, or the reason why that is impossible.
 */
export type Rendered = QueryService | string;

/**
 * `$$` stands for one `$`, so `$${` begins no placeholder. Source: the language HIL, which Consul
 * uses.
 */
const PLACEHOLDER = /\$\$|\$\{([^}]*)\}?/g;

/**
 * Replaces the placeholders in all texts of a template's service. A query without a template stays
 * as it is.
 */
function renderTemplate(query: QueryDefinition, source: TemplateSource): Rendered {
  const { template, service } = query;
  if (template.type === '') return service;
  if (template.type !== TEMPLATE_TYPE) return `Bad Template.Type '${template.type}'`;
  if (source.name.length > NAME_LENGTH_MAX) {
    return `the name has more than the ${NAME_LENGTH_MAX} characters that a template takes`;
  }
  let matches: readonly string[] = [];
  if (template.pattern !== '') {
    const pattern = compileCapturingPattern(template.pattern);
    if (pattern.type === 'failure') return `Bad Regexp: ${pattern.message}`;
    matches = pattern.match(source.name) ?? [];
  }
  const values: Readonly<Record<string, string>> = {
    'name.full': source.name,
    'name.prefix': query.name,
    'name.suffix': source.name.slice(query.name.length),
    'agent.segment': source.segment,
  };
  const errors: string[] = [];
  const fill = (text: string, place: string): string =>
    text.replace(PLACEHOLDER, (found: string, expression: string | undefined, at: number) => {
      if (expression === undefined) return found.slice(1);
      const reject = (reason: string): string => {
        errors.push(`Bad format '${text}' in Service${place}: ${reason}`);
        return '';
      };
      if (!found.endsWith('}') || expression.includes('${')) {
        return reject(`"\${" at character ${at + 1} is not closed by "}"`);
      }
      const wanted = expression.trim();
      const group = /^match\(\s*(\d{1,4})\s*\)$/.exec(wanted)?.[1];
      if (group !== undefined) return matches[Number(group)] ?? '';
      if (Object.hasOwn(values, wanted)) return values[wanted] ?? '';
      return reject(`unknown ${JSON.stringify(found)}`);
    });
  const filled = fillAll(service, '', fill) as QueryService;
  const tags = template.removesEmptyTags ? filled.tags.filter((tag) => tag !== '') : filled.tags;
  return errors[0] ?? { ...filled, tags };
}

/** Names of fields as clients write them, for error messages. */
const FIELD_NAMES = eachField(queryServiceFields, ({ name, json }) => [name, json]);

function fillAll(
  value: unknown,
  place: string,
  fill: (text: string, place: string) => string,
): unknown {
  if (typeof value === 'string') return fill(value, place);
  if (Array.isArray(value)) {
    return value.map((item, at) => fillAll(item, `${place}[${at}]`, fill));
  }
  if (typeof value !== 'object' || value === null) return value;
  const placeOf = place.endsWith('Meta') ? keyOfMap : fieldOf;
  return Object.fromEntries(
    Object.entries(value).map(([name, member]) => [
      name,
      fillAll(member, place + placeOf(name), fill),
    ]),
  );
}

function keyOfMap(key: string): string {
  return `[${key}]`;
}

/** Returns a field's name as clients write it. */
function fieldOf(name: string): string {
  return `.${FIELD_NAMES[name] ?? name.charAt(0).toUpperCase() + name.slice(1)}`;
}

/**
 * Checks a template for errors that do not depend on the requested name. Returns the problem, or
 * undefined if the template is valid.
 */
export function queryTemplateProblem(query: QueryDefinition): string | undefined {
  const rendered = renderTemplate(query, { name: query.name, segment: '' });
  return typeof rendered === 'string' ? rendered : undefined;
}

/** Makes a query ready to run for a name. @returns a text with the reason if that is impossible. */
export function renderQuery(query: PreparedQuery, source: TemplateSource): PreparedQuery | string {
  const service = renderTemplate(query, source);
  return typeof service === 'string' ? service : { ...query, service };
}
