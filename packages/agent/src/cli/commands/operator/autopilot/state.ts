import type * as api from '@konsul/client/api';
import { valueFlags } from '@konsul/runtime/command-line';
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
} as const satisfies Record<string, keyof api.AutopilotServer>;
/** The column in which values begin. Source: Consul's command. */
const STATE_WIDTH = 30;
const SERVER_WIDTH = 17;

/** `operator autopilot state`. Source: Consul's command of that name. */
export const autopilotState: CliCommand = {
  usage: '[options]',
  help: 'Shows how healthy the servers are, and how many of them may fail.',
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
    say('Voters:');
    for (const voter of state.Voters ?? []) say(`   ${voter}`);
    say('Servers:');
    for (const [id, server] of sortedEntries(state.Servers)) {
      say(`   ${id}`);
      for (const [name, field] of Object.entries(SHOWN)) {
        say(`      ${`${name}:`.padEnd(SERVER_WIDTH)}${server[field]}`);
      }
    }
    return 0;
  },
};
