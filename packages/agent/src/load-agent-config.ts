import type { AgentConfig } from './config/agent-config.js';
import { type ConfigSources, type LoadConfigOptions, loadConfig } from './config/load-config.js';
import { checkFirstEntries } from './features/config-entries/server/first-entry-rule.js';
import { checkDefinitions } from './machine/check-definitions.js';

/**
 * Reads files and flags into one validated configuration, including services, checks and config
 * entries. The validation is complete: a configuration that passes it cannot make the agent's start
 * fail.
 *
 * @throws AgentError `INVALID_CONFIG` with one line for each mistake, which names the file or flag,
 * the key and the bound.
 */
export function loadAgentConfig(
  sources: ConfigSources,
  options: LoadConfigOptions = {},
): Promise<AgentConfig> {
  return loadConfig(sources, {
    ...options,
    rules: [checkDefinitions, checkFirstEntries, ...(options.rules ?? [])],
  });
}
