import type * as api from '@konsul/client/api';
import { attempt, refuseMore } from '../../../attempt.js';
import { serverFlags } from '../../../client-flags.js';
import type { CliCommand } from '../../../command.js';
import { formatFlag, sayJson, wantsJson } from '../../../json-output.js';

/** The settings in the order of the output. */
const FIELDS: readonly (keyof api.AutopilotSettings)[] = [
  'CleanupDeadServers',
  'LastContactThreshold',
  'MaxTrailingLogs',
  'MinQuorum',
  'ServerStabilizationTime',
  'RedundancyZoneTag',
  'DisableUpgradeMigration',
  'UpgradeVersionTag',
];

/** `operator autopilot get-config`. Source: Consul's command of that name. */
export const getConfig: CliCommand = {
  usage: '[options]',
  help: 'Shows the settings of autopilot that are in force.',
  flags: [...serverFlags, ...formatFlag],
  async run({ client, flags, positionals, say }) {
    refuseMore(positionals, 0);
    const isJson = wantsJson(flags);
    const words = 'Error querying Autopilot configuration';
    const settings = await attempt(words, client.call('GET /v1/operator/autopilot/configuration'));
    if (isJson) return sayJson(say, settings);
    for (const field of FIELDS) {
      const text = String(settings[field]);
      say(`${field} = ${text === '' ? '""' : text}`);
    }
    return 0;
  },
};
