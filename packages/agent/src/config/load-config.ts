import { AgentError, isAgentError } from '../errors.js';
import { lookUpNames } from './advertised-names.js';
import type { AgentConfig } from './agent-config.js';
import { agentFlags, flagDocument } from './agent-flags.js';
import { type ConfigHost, nodeConfigHost } from './config-host.js';
import { isConsulDirectory, OWN_FOLDER } from './consul-directory.js';
import { behindLoadBalancer, defaultSettings, devSettings } from './defaults.js';
import {
  type ConfigFormat,
  type ConfigText,
  listConfigFiles,
  parseConfigText,
  readConfigText,
  skippedFileWarnings,
} from './document.js';
import { Findings } from './findings.js';
import { mergeFragments, type ReadFragment, readFragment } from './fragment.js';
import { resolveConfig } from './resolve-config.js';
import { inspectSecurityFile, misplaced, securedSettings } from './security-file.js';
import type { SecurityFile } from './security-file-fields.js';

/** The sources of a configuration. Later sources win: defaults, files in order, flags. */
export interface ConfigSources {
  /** Files and directories, in the order given. */
  readonly paths?: readonly string[];
  /** Format of all files, whatever their names are. */
  readonly format?: ConfigFormat;
  /** HCL texts of the `-hcl` flag. */
  readonly hcl?: readonly string[];
  /** Other flags by name without dashes, each with every text given for it. */
  readonly flags?: ReadonlyMap<string, readonly string[]>;
  /** `-dev`. */
  readonly isDev?: boolean;
}

/** Options for loading a configuration. */
export interface LoadConfigOptions {
  /** Default: the real machine. */
  readonly host?: ConfigHost;
  /** Make the data directory and check that it can be written. Default true. */
  readonly preparesDataDirectory?: boolean;
  /** Further rules from the code that uses the configuration. Default none. */
  readonly rules?: readonly ConfigRule[];
}

/** Finds errors in a resolved configuration. */
export type ConfigRule = (config: AgentConfig, findings: Findings, inputs: ConfigInputs) => void;

/** The inputs from which a configuration was resolved. */
export interface ConfigInputs {
  readonly host: ConfigHost;
  /** The settings of each file and flag, without the defaults. */
  readonly fragments: readonly ReadFragment['fragment'][];
}

/**
 * Reads files and flags into one checked configuration.
 *
 * @throws AgentError `INVALID_CONFIG` with one line for each error, which names the file or flag, the
 * key and the bound. Indented lines continue the error above them.
 */
export async function loadConfig(
  sources: ConfigSources,
  options: LoadConfigOptions = {},
): Promise<AgentConfig> {
  const host = options.host ?? nodeConfigHost;
  const written = [...(await readFiles(sources, host)), ...(await readFlags(sources))];
  const { given, consulDirectory } = besideConsul(written, host);
  const { reads: closing, file: security } = await readSecurity(given, host);
  const reads = [...closing, ...given];
  const problems = reads.flatMap(({ read }) => read.problems);
  const findings = new Findings(originsOf(reads));
  const skipped = skippedFiles(sources, host);
  findings.warnings.push(...reads.flatMap(({ read }) => read.warnings), ...skipped);
  const fragments = reads.map(({ read }) => read.fragment);
  const isClient = fragments.findLast(({ isServer }) => isServer !== undefined)?.isServer === false;
  const defaults = sources.isDev ? { ...devSettings, isBootstrap: !isClient } : defaultSettings;
  const hasCallers = fragments.some(({ agentless }) => agentless?.callers?.length);
  const settings = mergeFragments(hasCallers ? behindLoadBalancer(defaults) : defaults, fragments);
  const names = await lookUpNames(settings, host);
  const config = resolveConfig(settings, { host, names, findings, security });
  for (const rule of options.rules ?? []) rule(config, findings, { host, fragments });
  // If a file or flag is invalid by itself, report only those errors. Otherwise report the errors
  // of the merged settings, such as contradictions.
  const reported = problems.length > 0 ? problems : findings.problems;
  // Make the data directory only for a valid configuration.
  if (reported.length === 0 && options.preparesDataDirectory !== false) {
    prepareDataDirectory(config, host, findings);
  }
  // List the skipped files after the errors, since a skipped file may be their cause.
  if (reported.length > 0)
    throw new AgentError('INVALID_CONFIG', [...reported, ...skipped].join('\n'));
  return consulDirectory === undefined ? config : { ...config, consulDirectory };
}

/** Moves `data_dir` to a folder of its own if it names the data directory of Consul. */
function besideConsul(
  reads: readonly SourceRead[],
  host: ConfigHost,
): { readonly given: readonly SourceRead[]; readonly consulDirectory?: string } {
  const last = reads.filter(({ read }) => read.fragment.dataDirectory !== undefined).at(-1);
  const path = last?.read.fragment.dataDirectory;
  const hasNodeId = reads.some(({ read }) => read.fragment.nodeId);
  if (!last || !path || !isConsulDirectory(path, { host, hasNodeId })) return { given: reads };
  const fragment = { dataDirectory: `${path}/${OWN_FOLDER}` };
  const moved = { source: last.source, read: { fragment, problems: [], warnings: [] } };
  return { given: [...reads, moved], consulDirectory: path };
}

function prepareDataDirectory(
  { dataDirectory, isServer }: AgentConfig,
  host: ConfigHost,
  findings: Findings,
): void {
  if (dataDirectory === undefined) return;
  const problem = host.writeProblem(dataDirectory, { mayBeFull: !isServer });
  if (problem === undefined) return;
  findings.problem('dataDirectory', 'data_dir', `${dataDirectory} cannot be written: ${problem}`);
}

function skippedFiles({ paths = [], format }: ConfigSources, host: ConfigHost): string[] {
  const options = format === undefined ? { host } : { host, format };
  return paths.flatMap((path) => skippedFileWarnings(path, options));
}

interface SourceRead {
  readonly source: string;
  readonly read: ReadFragment;
}

async function readFiles(sources: ConfigSources, host: ConfigHost): Promise<SourceRead[]> {
  const options = sources.format === undefined ? { host } : { host, format: sources.format };
  const files = (sources.paths ?? []).flatMap((path) => listConfigFiles(path, options));
  const reads: SourceRead[] = [];
  for (const path of files) {
    reads.push(await readSource(path, () => parsed(readConfigText(path, options))));
  }
  for (const text of sources.hcl ?? []) {
    const source = 'flag -hcl';
    reads.push(await readSource(source, () => parsed({ source, text, format: 'hcl' })));
  }
  return reads;
}

async function parsed(text: ConfigText): Promise<ReadFragment> {
  return readFragment(text.source, await parseConfigText(text));
}

/**
 * Reads a source. An unreadable one becomes a problem, so that the errors of the other sources are
 * reported, too.
 */
async function readSource(
  source: string,
  read: () => ReadFragment | Promise<ReadFragment>,
): Promise<SourceRead> {
  try {
    return { source, read: await read() };
  } catch (error) {
    if (!isAgentError(error, 'INVALID_CONFIG')) throw error;
    return { source, read: { fragment: {}, problems: [error.detail], warnings: [] } };
  }
}

async function readFlags(sources: ConfigSources): Promise<SourceRead[]> {
  const reads: SourceRead[] = [];
  for (const flag of agentFlags) {
    const values = sources.flags?.get(flag.name) ?? [];
    const source = `flag -${flag.name}`;
    if (values.length === 0) continue;
    reads.push(await readSource(source, () => readFragment(source, flagDocument(flag, values))));
  }
  return reads;
}

/**
 * Reads the security file, if `security_file` is set. The settings that it implies are merged
 * first, so that all other sources may override them.
 */
async function readSecurity(
  given: readonly SourceRead[],
  host: ConfigHost,
): Promise<{ readonly reads: readonly SourceRead[]; readonly file?: SecurityFile | undefined }> {
  const last = <Name extends 'securityFile' | 'dataDirectory'>(name: Name): string | undefined =>
    given.flatMap(({ read }) => read.fragment[name] ?? []).at(-1);
  const isServer = given.reduce((before, { read }) => read.fragment.isServer ?? before, false);
  const path = last('securityFile');
  if (path === undefined) return { reads: [] };
  let held: SecurityFile | undefined;
  const read = (): ReadFragment => {
    const dataDirectory = last('dataDirectory');
    if (!dataDirectory) throw new AgentError('INVALID_CONFIG', 'security_file needs a data_dir');
    const { file, warnings: reported } = inspectSecurityFile(path, host);
    const warnings = [...misplaced(file, { path, isServer }), ...reported];
    held = file;
    return { fragment: securedSettings(file, dataDirectory), problems: [], warnings };
  };
  return { reads: [await readSource(path, read)], file: held };
}

/** Maps each setting to the last file or flag that set it. */
function originsOf(reads: readonly SourceRead[]): ReadonlyMap<string, string> {
  return new Map(
    reads.flatMap(({ source, read }) =>
      Object.keys(read.fragment).map((setting) => [setting, source] as const),
    ),
  );
}
