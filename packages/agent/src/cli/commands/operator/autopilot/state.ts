import type * as api from '@konsul/client/api';
import { valueFlags } from '@konsul/runtime/command-line/internal';
import { AgentError } from '../../../../errors.js';
import { attempt, refuseMore } from '../../../attempt.js';
import { serverFlags } from '../../../client-flags.js';
import type { CliCommand } from '../../../command.js';
import { sortedEntries } from '../../../sorted-entries.js';

/**
 * The lines that are printed for a server, with the fields of the API that contain their values.
 */
const SHOWN = {
  Name: 'Name',
  Address: 'Address',
  Version: 'Version',
  Status: 'Status',
  'Node Type': 'NodeType',
  'Node Status': 'NodeStatus',
  Healthy: 'Healthy',
  'Last Contact': 'LastContact',
  'Last Term': 'LastTerm',
  'Last Index': 'LastIndex',
  'Redundancy Zone': 'RedundancyZone',
  'Upgrade Version': 'UpgradeVersion',
} as const satisfies Record<string, keyof api.AutopilotServer>;
/** The lists of servers that are printed for an upgrade. */
const UPGRADE_LISTS = {
  'Target Version Voters': 'TargetVersionVoters',
  'Target Version Non-Voters': 'TargetVersionNonVoters',
  'Target Version ReadReplicas': 'TargetVersionReadReplicas',
  'Other Version Voters': 'OtherVersionVoters',
  'Other Version Non-Voters': 'OtherVersionNonVoters',
  'Other Version ReadReplicas': 'OtherVersionReadReplicas',
} as const satisfies Record<string, keyof api.AutopilotUpgrade>;
/** The column in which values begin. Source: Consul's command. */
const STATE_WIDTH = 30;
const SERVER_WIDTH = 17;

/** `operator autopilot state`. Source: Consul's command of that name. */
export const autopilotState: CliCommand = {
  usage: '[options]',
  help: 'Shows how healthy the servers are, how many of them may fail, their zones, and the progress of an upgrade.',
  flags: [...serverFlags, ...valueFlags({ format: 'pretty or json. Default pretty.' })],
  async run({ client, flags, positionals, say }) {
    refuseMore(positionals, 0);
    const format = flags.text('format') ?? 'pretty';
    if (format !== 'pretty' && format !== 'json') {
      throw new AgentError('INVALID_USAGE', `-format must be pretty or json, not "${format}"`);
    }
    const state = await attempt(
      'Error getting autopilot state',
      client.call('GET /v1/operator/autopilot/state'),
    );
    if (format === 'json') {
      say(JSON.stringify(state, undefined, 2));
      return 0;
    }
    const line = (name: string, value: string | number | boolean = ''): void =>
      say(`${`${name}:`.padEnd(STATE_WIDTH)}${value}`);
    line('Healthy', state.Healthy);
    line('Failure Tolerance', state.FailureTolerance);
    line('Optimistic Failure Tolerance', state.OptimisticFailureTolerance);
    line('Leader', state.Leader);
    for (const warning of state.Warnings ?? []) say(`Warning: ${warning}`);
    for (const text of [
      ...section('Voters', state.Voters ?? []),
      ...section('Read Replicas', state.ReadReplicas),
      ...section('Redundancy Zones', state.RedundancyZones && zoneLines(state.RedundancyZones)),
      ...section('Upgrade', state.Upgrade && upgradeLines(state.Upgrade)),
      ...section('Servers', sortedEntries(state.Servers).flatMap(serverLines)),
    ]) {
      say(text);
    }
    return 0;
  },
};

/** A heading with its lines below it; nothing for a part that the answer leaves out. */
function section(heading: string, lines: readonly string[] | undefined): string[] {
  return lines === undefined ? [] : [`${heading}:`, ...indented(lines)];
}

function indented(lines: readonly string[]): string[] {
  return lines.map((line) => `   ${line}`);
}

function zoneLines(zones: Readonly<Record<string, api.AutopilotZone>>): string[] {
  return sortedEntries(zones).flatMap(([name, zone]) =>
    section(name, [
      `Failure Tolerance: ${zone.FailureTolerance}`,
      ...section('Voters', zone.Voters ?? []),
      ...section('Servers', zone.Servers),
    ]),
  );
}

function upgradeLines(upgrade: api.AutopilotUpgrade): string[] {
  return [
    `Status:         ${upgrade.Status}`,
    `Target Version: ${upgrade.TargetVersion ?? ''}`,
    ...Object.entries(UPGRADE_LISTS).flatMap(([name, field]) => section(name, upgrade[field])),
  ];
}

function serverLines([id, server]: readonly [string, api.AutopilotServer]): string[] {
  const line = (name: string, value: unknown): string[] =>
    value === undefined ? [] : [`${`${name}:`.padEnd(SERVER_WIDTH)}${value}`];
  const meta = sortedEntries(server.Meta ?? {}).map((pair) =>
    pair.map((text) => JSON.stringify(text)).join(': '),
  );
  return [
    id,
    ...indented([
      ...Object.entries(SHOWN).flatMap(([name, field]) => line(name, server[field])),
      ...line('Read Replica', server.ReadReplica || undefined),
      ...(meta.length === 0 ? [] : ['Meta', ...indented(meta)]),
    ]),
  ];
}
