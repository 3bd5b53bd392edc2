import type * as api from '@konsul/client/api';
import { valueFlags } from '@konsul/runtime/command-line/internal';
import { parseGoDurationMs } from '@konsul/runtime/internal';
import { AgentError } from '../../../../errors.js';
import { attempt, refuseMore } from '../../../attempt.js';
import { serverFlags } from '../../../client-flags.js';
import type { CliCommand } from '../../../command.js';

/** The setting that each flag changes, and the conversion of its text to JSON. */
const SETTINGS = {
  'cleanup-dead-servers': ['CleanupDeadServers', readFlag],
  'last-contact-threshold': ['LastContactThreshold', readDuration],
  'max-trailing-logs': ['MaxTrailingLogs', readCount],
  'min-quorum': ['MinQuorum', readCount],
  'server-stabilization-time': ['ServerStabilizationTime', readDuration],
  'redundancy-zone-tag': ['RedundancyZoneTag', readKey],
  'disable-upgrade-migration': ['DisableUpgradeMigration', readFlag],
  'upgrade-version-tag': ['UpgradeVersionTag', readKey],
} as const satisfies Record<string, readonly [keyof api.AutopilotSettings, unknown]>;

function readKey(text: string): string {
  return text.trim();
}

function readFlag(text: string, name: string): boolean {
  if (/^(true|t|1)$/i.test(text)) return true;
  if (/^(false|f|0)$/i.test(text)) return false;
  throw new AgentError('INVALID_USAGE', `-${name} must be true or false, not "${text}"`);
}

function readCount(text: string, name: string): number {
  if (/^\d{1,9}$/.test(text)) return Number(text);
  throw new AgentError('INVALID_USAGE', `-${name} must be a whole number, not "${text}"`);
}

function readDuration(text: string, name: string): string {
  if (parseGoDurationMs(text) !== undefined) return text;
  throw new AgentError('INVALID_USAGE', `-${name} must be a duration such as 10s, not "${text}"`);
}

/** `operator autopilot set-config`. Source: Consul's command of that name. */
export const setConfig: CliCommand = {
  usage: '[options]',
  help: 'Changes the autopilot settings that are given as flags; the others stay.',
  flags: [
    ...serverFlags,
    ...valueFlags({
      'cleanup-dead-servers': 'Whether dead servers lose their vote: true or false.',
      'last-contact-threshold':
        'Longest time without contact to the leader before a server counts as unhealthy, such as 200ms.',
      'max-trailing-logs': 'How many log entries a healthy server may be behind.',
      'min-quorum':
        'Minimum number of voters; dead servers are not removed below it. 0: bootstrap_expect, or 3 with zones.',
      'server-stabilization-time':
        'How long a new server must be healthy before it votes, such as 10s.',
      'redundancy-zone-tag': "The key of node_meta that names a server's zone. Empty: no zones.",
      'disable-upgrade-migration': 'Whether servers vote whatever their version: true or false.',
      'upgrade-version-tag':
        "The key of node_meta that holds a server's version. Empty: no automated upgrades.",
    }),
  ],
  async run({ client, flags, positionals, say }) {
    refuseMore(positionals, 0);
    const changes = Object.entries(SETTINGS).flatMap(([name, [field, read]]) => {
      const text = flags.text(name);
      return text === undefined ? [] : [[field, read(text, name)] as const];
    });
    if (changes.length === 0) {
      throw new AgentError('INVALID_USAGE', 'Must name a setting, for example -min-quorum=3');
    }
    const words = 'Error querying Autopilot configuration';
    const former = await attempt(words, client.call('GET /v1/operator/autopilot/configuration'));
    const body = { ...former, ...Object.fromEntries(changes) };
    // Write only if nobody has changed the settings since they were read, so that no change is
    // lost.
    const query = { cas: former.ModifyIndex };
    const call = client.call('PUT /v1/operator/autopilot/configuration', { query, body });
    if ((await attempt('Error setting Autopilot configuration', call)) !== true) {
      say('Configuration could not be atomically updated, please try again');
      return 1;
    }
    say('Configuration updated!');
    return 0;
  },
};
