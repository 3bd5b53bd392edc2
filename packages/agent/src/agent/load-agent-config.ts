import { checkAnnouncement } from '../cluster/gossip/check-announcement.js';
import type { AgentConfig } from '../config/agent-config.js';
import {
  type ConfigRule,
  type ConfigSources,
  type LoadConfigOptions,
  loadConfig,
} from '../config/load-config.js';
import { checkOpenAccess } from '../config/open-access.js';
import { checkFirstEntries } from '../features/mesh/config-entries/server/first-entry-rule.js';
import { checkDefinitions } from '../machine/check-definitions.js';

/** The rules for services, checks, config entries and gossip, which `config` cannot import. */
export const CONTENT_RULES: readonly ConfigRule[] = [
  checkDefinitions,
  checkFirstEntries,
  checkAnnouncement,
];

/**
 * Reads files and flags into one validated configuration. It also validates services, checks and
 * config entries, so that mistakes in them are found before the agent starts.
 *
 * @throws AgentError `INVALID_CONFIG` with one line for each mistake, which names the file or flag,
 * the key and the bound. Indented lines continue the mistake above them.
 */
export function loadAgentConfig(
  sources: ConfigSources,
  options: LoadConfigOptions = {},
): Promise<AgentConfig> {
  return loadConfig(sources, {
    ...options,
    rules: [...CONTENT_RULES, checkOpenAccess, ...(options.rules ?? [])],
  });
}
