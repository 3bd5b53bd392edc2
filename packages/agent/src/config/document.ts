import { AgentError } from '../errors.js';
import type { ConfigHost } from './config-host.js';
import { isJsonObjectText, parseJsonDocument } from './json-document.js';
import { isPlainObject } from './schema/plain-object.js';

/** Languages of configuration files. */
export type ConfigFormat = 'json' | 'hcl' | 'yaml';

/** A text of configuration and its source. */
export interface ConfigText {
  /** A file's path, or a flag. Error messages begin with it. */
  readonly source: string;
  readonly text: string;
  readonly format: ConfigFormat;
}

/** Greatest length of a file. */
const TEXT_LENGTH_MAX = 4 * 1024 * 1024;

/** The format that a file's name indicates; undefined when it does not. */
function formatOf(path: string): ConfigFormat | undefined {
  const extension = /\.(json|hcl|ya?ml)$/i.exec(path)?.[1]?.toLowerCase();
  if (extension === undefined) return undefined;
  return extension === 'json' || extension === 'hcl' ? extension : 'yaml';
}

/** Settings for reading configuration files. */
export interface FileOptions {
  readonly host: ConfigHost;
  /** Format of every file, whatever its name is. */
  readonly format?: ConfigFormat;
}

/**
 * The file itself, or the configuration files of a directory in the order of their names. These are
 * files that end in `.json` or `.hcl`, or all files when a format is given. YAML files are skipped
 * otherwise, because they may belong to other programs.
 */
export function listConfigFiles(path: string, { host, format }: FileOptions): string[] {
  if (!host.isDirectory(path)) return [path];
  return host
    .list(path)
    .map((name) => `${path.replace(/\/$/, '')}/${name}`)
    .filter((file) => format !== undefined || /\.(json|hcl)$/.test(file))
    .filter((file) => !host.isDirectory(file));
}

/** Names of files that look like configuration but are not read, with the reason. */
const SKIPPED_NAMES: readonly (readonly [RegExp, string])[] = [
  [
    /\.ya?ml$/i,
    'YAML files in a directory may belong to other programs; read it with -config-file',
  ],
  [/\.(json|hcl)(\.txt|\s+)?$/i, 'its name does not end in .json or .hcl, in lower case'],
];

/** A warning for each file that {@link listConfigFiles} skips although it looks like configuration. */
export function skippedFileWarnings(path: string, { host, format }: FileOptions): string[] {
  if (format !== undefined || !host.isDirectory(path)) return [];
  const read = new Set(listConfigFiles(path, { host }));
  return listConfigFiles(path, { host, format: 'json' }).flatMap((file) => {
    const reason = SKIPPED_NAMES.find(([pattern]) => pattern.test(file))?.[1];
    return reason === undefined || read.has(file) ? [] : `${file}: is skipped, since ${reason}`;
  });
}

/**
 * Reads a configuration file.
 *
 * @throws AgentError `INVALID_CONFIG` when it cannot be read, or when neither an option nor its name
 * gives the format.
 */
export function readConfigText(path: string, options: FileOptions): ConfigText {
  const { host, format = formatOf(path) } = options;
  const text = readText(path, host);
  if (format === undefined) {
    throw new AgentError(
      'INVALID_CONFIG',
      `${path}: must end in .json, .hcl, .yaml or .yml, or be read with -config-format`,
    );
  }
  if (text.length <= TEXT_LENGTH_MAX) return { source: path, text, format };
  throw new AgentError('INVALID_CONFIG', `${path}: is longer than ${TEXT_LENGTH_MAX} characters`);
}

function readText(path: string, host: ConfigHost): string {
  try {
    return host.readText(path);
  } catch (cause) {
    const isAbsent = (cause as NodeJS.ErrnoException).code === 'ENOENT';
    const reason = cause instanceof Error ? cause.message : String(cause);
    const text = isAbsent ? 'does not exist' : `cannot be read: ${reason}`;
    throw new AgentError('INVALID_CONFIG', `${path}: ${text}`, { cause });
  }
}

/**
 * Parses a text into an object.
 *
 * @throws AgentError `INVALID_CONFIG` naming the source, and line and column if the parser reports
 * them.
 */
export async function parseConfigText(
  input: ConfigText,
): Promise<Readonly<Record<string, unknown>>> {
  // Accept an empty file: a template may have produced no text.
  if (input.text.trim() === '') return {};
  let document: unknown;
  try {
    document = await parse(input);
  } catch (cause) {
    const reason = cause instanceof Error ? cause.message.split('\n')[0] : String(cause);
    // Remove a trailing colon. It introduced the further lines of the parser's message, which are
    // dropped here.
    const text = `${input.source}: ${reason?.replace(/:$/, '')}`;
    throw new AgentError('INVALID_CONFIG', text, { cause });
  }
  // An empty YAML file is null.
  if (document === null) return {};
  if (isPlainObject(document)) return document;
  throw new AgentError('INVALID_CONFIG', `${input.source}: must hold keys and values`);
}

async function parse(input: ConfigText): Promise<unknown> {
  switch (input.format) {
    case 'json':
      return parseJsonDocument(input.text);
    // Load a parser only when it is needed: most agents have files in one language.
    case 'yaml': {
      const { parse: parseYaml } = await import('yaml');
      return parseYaml(input.text, { maxAliasCount: 100 });
    }
    case 'hcl': {
      // Read a file that begins with a brace as JSON. HCL includes JSON.
      if (isJsonObjectText(input.text)) return parseJsonDocument(input.text);
      const { parseHcl } = await import('./hcl.js');
      return parseHcl(input.text);
    }
    default:
      return input.format satisfies never;
  }
}
