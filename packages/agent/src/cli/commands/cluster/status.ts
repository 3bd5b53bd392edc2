import type * as api from '@konsul/client/api';
import { booleanFlags, formatTable, valueFlags } from '@konsul/runtime/command-line/internal';
import { AgentError } from '../../../errors.js';
import { apiErrorOf, attempt, refuseMore } from '../../attempt.js';
import { serverFlags } from '../../client-flags.js';
import type { CliCommand } from '../../command.js';
import type { CommandClient } from '../../http-client.js';
import { isLinkDown, leftOutState, leftOutText } from '../../left-out.js';

const COLUMNS = ['Datacenter', 'Leader', 'Voters', 'Servers', 'Healthy', 'May fail', 'Federation'];

/** A datacenter's row in the status table, and the warnings that fit in no column. */
interface DatacenterStatus {
  readonly row: readonly string[];
  readonly warnings: readonly string[];
  readonly federation?: api.FederationStatus;
}

/** `cluster status`. */
export const clusterStatus: CliCommand = {
  usage: '[options]',
  help: 'Shows the leader of a datacenter, whether its servers are healthy, and how many more of them may fail without a loss of the quorum. The exit code is 1 if a datacenter that is shown is unhealthy or does not answer.',
  flags: [
    ...serverFlags,
    ...booleanFlags({ 'all-datacenters': 'Show every known datacenter.' }),
    ...valueFlags({ format: 'pretty, or json for tools.' }),
  ],
  async run({ client, flags, positionals, say }) {
    refuseMore(positionals, 0);
    const names = flags.isOn('all-datacenters') ? await allDatacenters(client) : [undefined];
    const statuses = withRivals(await Promise.all(names.map((name) => statusOf(client, name))));
    if (flags.text('format') === 'json') {
      const keys = COLUMNS.map((column) => column.replaceAll(' ', ''));
      const objects = statuses.map(({ row, warnings }) => ({
        ...Object.fromEntries(keys.map((key, at) => [key, row[at]])),
        Warnings: warnings,
      }));
      say(JSON.stringify(objects, undefined, 2));
    } else {
      say(formatTable([COLUMNS, ...statuses.map(({ row }) => row)]));
      for (const { row, warnings } of statuses) {
        for (const warning of warnings) say(`Warning: ${row[0]}: ${warning}`);
      }
    }
    return statuses.some(({ row }) => row[4] === 'no') ? 1 : 0;
  },
};

/** Adds a warning to each open primary if there is another one. */
function withRivals(statuses: readonly DatacenterStatus[]): readonly DatacenterStatus[] {
  const primaries = statuses
    .flatMap(({ federation }) => federation ?? [])
    .filter(({ Role, State }) => Role === 'primary' && State === 'open');
  return statuses.map((status) => {
    const own = primaries.find((one) => one === status.federation);
    if (own === undefined) return status;
    const others = primaries.filter((one) => one !== own);
    const remark = (isSame: boolean, text: string): readonly string[] => {
      const found = others.filter(({ Federation }) => (Federation === own.Federation) === isSame);
      const names = found.map(({ Datacenter }) => Datacenter).join(', ');
      return names === '' ? [] : [`it takes global writes beside ${names}, ${text}`];
    };
    const warnings = [
      ...status.warnings,
      ...remark(true, 'in the same federation; if this lasts, run "konsul cluster reconcile"'),
      ...remark(false, 'in another federation; "konsul datacenter list" shows how to unite them'),
    ];
    return { ...status, warnings };
  });
}

function allDatacenters(client: CommandClient): Promise<readonly string[]> {
  return attempt('Error listing datacenters', client.call('GET /v1/catalog/datacenters'));
}

async function statusOf(
  client: CommandClient,
  name: string | undefined,
): Promise<DatacenterStatus> {
  const query = { dc: name, overview: name !== undefined };
  try {
    const [health, federation] = await Promise.all([
      client
        .request('GET /v1/operator/autopilot/health', { query, accepts: [429] })
        .then((answer) => answer.json()),
      client.call('GET /v1/operator/federation', { query }),
    ]);
    const servers = health.Servers;
    const leader = servers.find((server) => server.Leader);
    const row = [
      federation.Datacenter,
      leader?.Name ?? 'none',
      String(servers.filter((server) => server.Voter).length),
      String(servers.length),
      health.Healthy ? 'yes' : 'no',
      String(health.FailureTolerance),
      `${federation.Role}, ${federation.State}`,
    ];
    return { row, warnings: health.Warnings ?? [], federation };
  } catch (error) {
    if (!(error instanceof AgentError)) throw error;
    const leftOut = name === undefined ? undefined : leftOutState(error);
    if (leftOut !== undefined && !isLinkDown(error)) {
      const row = [
        name ?? '-',
        '-',
        '-',
        '-',
        '-',
        '-',
        leftOut === 'left-out' ? 'left out' : `${leftOut}, left out`,
      ];
      return { row, warnings: [leftOutText(error)] };
    }
    const isConsul = apiErrorOf(error)?.code === 'RUNS_CONSUL';
    const row = isConsul
      ? [name ?? '-', '-', '-', '-', '-', '-', 'still runs Consul']
      : [name ?? '-', 'unknown', '-', '-', 'no', '-', error.detail];
    return { row, warnings: [] };
  }
}
