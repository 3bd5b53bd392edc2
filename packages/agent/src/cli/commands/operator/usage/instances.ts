import type * as api from '@konsul/client/api';
import { booleanFlags, formatTable } from '@konsul/runtime/command-line/internal';
import { AgentError } from '../../../../errors.js';
import { attempt, refuseMore } from '../../../attempt.js';
import { serverFlags } from '../../../client-flags.js';
import type { CliCommand } from '../../../command.js';
import { formatFlag, sayJson, wantsJson } from '../../../json-output.js';
import { sortedEntries } from '../../../sorted-entries.js';

/** Spaces between columns. Source: Consul's command. */
const GAP_WIDTH = 6;

type Usage = readonly (readonly [datacenter: string, usage: api.ServiceUsage])[];
type Count = 'Nodes' | 'Services' | 'BillableServiceInstances';

/** `operator usage instances`. Source: Consul's command of that name. */
export const usageInstances: CliCommand = {
  usage: '[options]',
  help: 'Counts nodes, services and their instances. As in Consul, "billable" instances are all except servers, proxies and gateways; Konsul bills nothing.',
  flags: [
    ...serverFlags,
    ...formatFlag,
    ...booleanFlags({
      'all-datacenters': 'Count in every datacenter that can be reached.',
      billable: 'Count only billable instances.',
      connect: 'Count only instances that take part in the service mesh.',
    }),
  ],
  async run({ client, flags, positionals, say }) {
    refuseMore(positionals, 0);
    const isJson = wantsJson(flags);
    const [isBillable, isConnect] = [flags.isOn('billable'), flags.isOn('connect')];
    if (isBillable && isConnect) {
      throw new AgentError('INVALID_USAGE', 'Cannot specify both -billable and -connect flags');
    }
    if (isJson && (isBillable || isConnect)) {
      const detail = '-format=json has all counts; leave out -billable and -connect';
      throw new AgentError('INVALID_USAGE', detail);
    }
    const isGlobal = flags.isOn('all-datacenters');
    const call = client.call('GET /v1/operator/usage', { query: { global: isGlobal } });
    const usage = sortedEntries((await attempt('Error fetching usage information', call)).Usage);
    if (isJson) return sayJson(say, Object.fromEntries(usage));
    if (!isConnect) {
      say(`Billable Service Instances Total: ${sum(usage, 'BillableServiceInstances')}`);
      for (const [datacenter, counts] of usage) {
        say(`${datacenter} Billable Service Instances: ${counts.BillableServiceInstances}`);
      }
      say(`\nBillable Services\n${services(usage, isGlobal)}\n`);
      say(`\nNodes\n${nodes(usage)}\n\n`);
    }
    if (!isBillable) say(`Connect Services\n${meshServices(usage, isGlobal)}`);
    return 0;
  },
};

function services(usage: Usage, isGlobal: boolean): string {
  const fields = ['Services', 'BillableServiceInstances'] as const;
  const rows = usage.map(([datacenter, counts]) => [
    ...(isGlobal ? [datacenter] : []),
    ...fields.map((field) => String(counts[field])),
  ]);
  const head = [...(isGlobal ? ['Datacenter'] : []), 'Services', 'Service instances'];
  const total = ['Total', ...fields.map((field) => String(sum(usage, field)))];
  return table([head, ...rows, ...(isGlobal ? [[''], total] : [])]);
}

function nodes(usage: Usage): string {
  const rows = usage.map(([datacenter, counts]) => [datacenter, String(counts.Nodes)]);
  return table([['Datacenter', 'Count'], ...rows, [''], ['Total', String(sum(usage, 'Nodes'))]]);
}

function meshServices(usage: Usage, isGlobal: boolean): string {
  const rows = usage.flatMap(([datacenter, counts]) =>
    sortedEntries(counts.ConnectServiceInstances).map(([kind, count]) => [
      ...(isGlobal ? [datacenter] : []),
      kind,
      String(count),
    ]),
  );
  const total = rows.reduce((before, row) => before + Number(row.at(-1)), 0);
  const head = [...(isGlobal ? ['Datacenter'] : []), 'Type', 'Service instances'];
  return table([head, ...rows, ...(isGlobal ? [[''], ['Total', '', String(total)]] : [])]);
}

function table(rows: readonly (readonly string[])[]): string {
  return formatTable(rows, GAP_WIDTH);
}

function sum(usage: Usage, field: Count): number {
  return usage.reduce((total, [, counts]) => total + counts[field], 0);
}
