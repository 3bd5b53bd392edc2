import { booleanFlags, valueFlags } from '@konsul/runtime/command-line/internal';
import { loadAgentConfig } from '../../agent/load-agent-config.js';
import { foreignSecurity } from '../../config/foreign-security.js';
import { AgentError } from '../../errors.js';
import type { CliCommand } from '../command.js';
import { readFormat } from '../config-format.js';

/** `validate`. Source: Consul's command of that name. */
export const validate: CliCommand = {
  usage: '[options] FILE_OR_DIRECTORY...',
  help: 'Checks configuration files without starting an agent. The files are merged as the agent would merge them, so together they must form a complete configuration. It does not see the flags of an agent. Give it the environment of the agent, since it reads KONSUL_INSECURE.',
  flags: [
    ...valueFlags({
      'config-format': 'Format of all files, whatever their names: json, hcl or yaml.',
    }),
    ...booleanFlags({
      force: 'Accept a security_file even if the data directory belongs to a different cluster.',
      quiet: 'Say nothing when all is well.',
    }),
  ],
  async run({ host, flags, positionals, say, complain }) {
    if (positionals.length === 0) {
      throw new AgentError('INVALID_USAGE', 'Must specify at least one config file or directory');
    }
    try {
      const format = readFormat(flags.text('config-format'));
      const sources = { paths: positionals, ...(format === undefined ? {} : { format }) };
      const options = { host: host.configHost, preparesDataDirectory: false };
      const config = await loadAgentConfig(sources, options);
      for (const warning of config.warnings) complain(`Warning: ${warning}`);
      const foreign = foreignSecurity(config, host.configHost, host.wallMs());
      if (foreign !== undefined && !flags.isOn('force')) {
        throw new AgentError('INVALID_CONFIG', `${foreign}; -force accepts it`);
      }
    } catch (error) {
      if (!(error instanceof AgentError) || error.code !== 'INVALID_CONFIG') throw error;
      complain(`Config validation failed: ${error.detail}`);
      return 1;
    }
    if (!flags.isOn('quiet')) say('Configuration is valid!');
    return 0;
  },
};
