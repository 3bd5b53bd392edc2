import { parseConfigText } from '../../../config/document.js';
import { isPlainObject } from '../../../config/schema/plain-object.js';
import { AgentError } from '../../../errors.js';
import type { CliHost } from '../../command.js';
import { readText } from '../../given-data.js';

/** A templated policy with the value of its variable. */
export interface FilledTemplate {
  readonly name: string;
  /** The value of the variable `Name`. Empty if the template has no variable. */
  readonly variable: string;
}

/**
 * Reads templated policies with their variables, in HCL or JSON:
 *
 * ```hcl
 * TemplatedPolicy "builtin/service" {
 * Name = "web"
 * }
 * ```
 *
 * Source: Consul's documentation of `acl templated-policy preview`.
 *
 * @throws AgentError that names the file if it holds no template, or anything else.
 */
export async function readTemplateFile(
  path: string,
  host: CliHost,
): Promise<readonly FilledTemplate[]> {
  const text = await readText(path, host);
  const document = await parseConfigText({ source: path, text, format: 'hcl' });
  const templates = Object.entries(document).flatMap(([word, blocks]) =>
    word.toLowerCase() === 'templatedpolicy' ? listOf(blocks).flatMap(readBlock) : [undefined],
  );
  const read = templates.filter((template) => template !== undefined);
  if (read.length > 0 && read.length === templates.length) return read;
  const detail = `${path}: must hold blocks such as TemplatedPolicy "builtin/service" { Name = "web" }, and nothing else`;
  throw new AgentError('INVALID_USAGE', detail);
}

/** Reads the templates in a block. Each invalid template becomes undefined. */
function readBlock(block: unknown): readonly (FilledTemplate | undefined)[] {
  if (!isPlainObject(block)) return [undefined];
  return Object.entries(block).flatMap(([name, bodies]) =>
    listOf(bodies).map((body) => readTemplate(name, body)),
  );
}

function readTemplate(name: string, body: unknown): FilledTemplate | undefined {
  if (!isPlainObject(body)) return undefined;
  const [variable, ...more] = Object.entries(body);
  if (variable === undefined) return { name, variable: '' };
  const [word, value] = variable;
  const isRead = word.toLowerCase() === 'name' && typeof value === 'string' && more.length === 0;
  return isRead ? { name, variable: value } : undefined;
}

/**
 * Wraps a single block in a list. In HCL, blocks always arrive as a list; in JSON, a single block
 * does not.
 */
function listOf(input: unknown): readonly unknown[] {
  return Array.isArray(input) ? input : [input];
}
