import { checkAnnouncement } from '../cluster/gossip/check-announcement.js';
import type { AgentConfig } from '../config/agent-config.js';
import { type ConfigSources, type LoadConfigOptions, loadConfig } from '../config/load-config.js';
import { checkFirstEntries } from '../features/mesh/config-entries/server/first-entry-rule.js';
import { checkDefinitions } from '../machine/check-definitions.js';

/**
 * Reads files and flags into one validated configuration. It also validates services, checks and
 * config entries, so that mistakes in them are found before the agent starts.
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
    rules: [checkDefinitions, checkFirstEntries, checkAnnouncement, ...(options.rules ?? [])],
  });
}
