import { join } from 'node:path';
import { problemsInDirectory } from '../../../agent/check-consul-directory.js';
import { CONTENT_RULES } from '../../../agent/load-agent-config.js';
import type { AgentConfig } from '../../../config/agent-config.js';
import type { ConfigHost } from '../../../config/config-host.js';
import { type ConfigRule, loadConfig } from '../../../config/load-config.js';
import { findOpenAccess, type OpenAccess } from '../../../config/open-access.js';
import { isAgentError } from '../../../errors.js';
import type { CommandContext } from '../../command.js';
import { readFormat } from '../../config-format.js';
import type { ServerRights } from './federation-obstacles.js';
import type { Obstacle } from './obstacles.js';

/** Stands in for a data directory that Consul gets as a flag, so that the files can be validated. */
const UNKNOWN_DIRECTORY = 'unknown-data-dir';

/** The result of reading one agent's configuration files and data directory. */
export interface FileCheck {
  readonly obstacles: readonly Obstacle[];
  /** Present for a server with access control. */
  readonly server?: ServerRights | undefined;
}

const asProblem = (text: string): Obstacle => ({ isProblem: true, text });
const asNote = (text: string): Obstacle => ({ isProblem: false, text });

export async function checkFiles(context: CommandContext): Promise<FileCheck> {
  const { flags, host, positionals } = context;
  const given = flags.text('data-dir');
  if (positionals.length > 0) return await checkConfig(context, given);
  if (given === undefined) return { obstacles: [] };
  const settings = { nodeName: '', enableScriptChecks: true, enableLocalScriptChecks: true };
  const note = asNote('Script checks are taken as allowed, since no configuration file was given');
  return {
    obstacles: [...problemsInDirectory(given, settings, host.configHost).map(asProblem), note],
  };
}

async function checkConfig(context: CommandContext, given: string | undefined): Promise<FileCheck> {
  const { flags, host, positionals: paths } = context;
  const format = readFormat(flags.text('config-format'));
  // These refusals must not end the check, which also finds the obstacles in a valid configuration.
  const open: Obstacle[] = [];
  const noteOpenAccess: ConfigRule = (config, _findings, inputs) => {
    open.push(...findOpenAccess(config, inputs).map(openAccessObstacle));
  };
  try {
    const agentFlags = new Map(given === undefined ? [] : [['data-dir', [given]]]);
    const sources = { paths, flags: agentFlags, ...(format === undefined ? {} : { format }) };
    const rules = [...CONTENT_RULES, noteOpenAccess];
    const options = { host: host.configHost, preparesDataDirectory: false, rules };
    const config = await loadConfig(sources, options);
    const directory = given === UNKNOWN_DIRECTORY ? undefined : (given ?? config.consulDirectory);
    const found =
      directory === undefined
        ? [uncheckedNote(config)]
        : problemsInDirectory(directory, config, host.configHost).map(asProblem);
    const server = rightsOf(config, storedTokens(directory, host.configHost));
    return { obstacles: [...open, ...found, ...config.warnings.map(asNote)], server };
  } catch (error) {
    if (!isAgentError(error, 'INVALID_CONFIG')) throw error;
    if (given === undefined && /data_dir.* must be given/.test(error.detail)) {
      return await checkConfig(context, UNKNOWN_DIRECTORY);
    }
    return { obstacles: [...error.detail.split('\n').map(asProblem), ...open] };
  }
}

/** Consul's cluster is running, so the way for a new one does not apply. */
function openAccessObstacle({ key, cause, whenRunning }: OpenAccess): Obstacle {
  return asProblem(
    `${key}: ${cause}. Konsul refuses to start with that. Before the move, ${whenRunning}`,
  );
}

function uncheckedNote({ dataDirectory = '' }: AgentConfig): Obstacle {
  const reason = dataDirectory.endsWith(UNKNOWN_DIRECTORY)
    ? 'the files have no data_dir; give -data-dir'
    : `data_dir "${dataDirectory}" is unreadable or not Consul's; run this as Consul's user, or give -data-dir`;
  return asNote(
    `Services and checks that were registered over the API are not checked, since ${reason}`,
  );
}

type StoredTokens = Readonly<Partial<Record<'agent' | 'default', string>>>;

/** The tokens that were set over the API. An agent that has none has no such file. */
function storedTokens(directory: string | undefined, host: ConfigHost): StoredTokens {
  try {
    return directory === undefined
      ? {}
      : (JSON.parse(host.readText(join(directory, 'acl-tokens.json'))) ?? {});
  } catch {
    return {};
  }
}

function rightsOf(
  { isServer, acl, datacenter }: AgentConfig,
  stored: StoredTokens,
): ServerRights | undefined {
  if (!isServer || !acl.isEnabled) return undefined;
  const secrets = (['agent', 'default'] as const).map(
    (name) => (acl.enableTokenPersistence && stored[name]) || acl.tokens[name] || '',
  );
  return { secrets, datacenter, defaultPolicy: acl.defaultPolicy };
}
