import { valueFlags } from '@konsul/runtime/command-line';
import { AgentError } from '../../../../errors.js';
import { attempt, refuseMore } from '../../../attempt.js';
import { serverFlags } from '../../../client-flags.js';
import type { CliCommand } from '../../../command.js';
import { JsonView } from '../../../json-view.js';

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
} as const;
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
    const path = 'operator/autopilot/state';
    const answer = await attempt('Error getting autopilot state', client.json({ path }));
    if (format === 'json') {
      say(JSON.stringify(answer, undefined, 2));
      return 0;
    }
    const state = new JsonView(answer);
    const line = (name: string, field: string): void =>
      say(`${`${name}:`.padEnd(STATE_WIDTH)}${state.field(field).text()}`);
    line('Healthy', 'Healthy');
    line('Failure Tolerance', 'FailureTolerance');
    line('Optimistic Failure Tolerance', 'OptimisticFailureTolerance');
    line('Leader', 'Leader');
    for (const warning of state.field('Warnings').items()) say(`Warning: ${warning.text()}`);
    say('Voters:');
    for (const voter of state.field('Voters').items()) say(`   ${voter.text()}`);
    say('Servers:');
    for (const [id, server] of state.field('Servers').entries()) {
      say(`   ${id}`);
      for (const [name, field] of Object.entries(SHOWN)) {
        say(`      ${`${name}:`.padEnd(SERVER_WIDTH)}${server.field(field).text()}`);
      }
    }
    return 0;
  },
};
