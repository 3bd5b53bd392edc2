import { booleanFlags, formatTable } from '@konsul/runtime/command-line';
import { AgentError } from '../../../../errors.js';
import { refuseMore, view } from '../../../attempt.js';
import { serverFlags } from '../../../client-flags.js';
import type { CliCommand } from '../../../command.js';
import type { JsonView } from '../../../json-view.js';

/** Spaces between columns. Source: Consul's command. */
const GAP_WIDTH = 6;

type Usage = readonly (readonly [datacenter: string, usage: JsonView])[];

/** `operator usage instances`. Source: Consul's command of that name. */
export const usageInstances: CliCommand = {
  usage: '[options]',
  help: 'Counts nodes, services and their instances. As in Consul, "billable" instances are all except servers, proxies and gateways; Konsul bills nothing.',
  flags: [
    ...serverFlags,
    ...booleanFlags({
      'all-datacenters': 'Count in every datacenter that can be reached.',
      billable: 'Count only billable instances.',
      connect: 'Count only instances that take part in the service mesh.',
    }),
  ],
  async run({ client, flags, positionals, say }) {
    refuseMore(positionals, 0);
    const [isBillable, isConnect] = [flags.isOn('billable'), flags.isOn('connect')];
    if (isBillable && isConnect) {
      throw new AgentError('INVALID_USAGE', 'Cannot specify both -billable and -connect flags');
    }
    const isGlobal = flags.isOn('all-datacenters');
    const query = { global: isGlobal ? ('true' as const) : undefined };
    const call = { path: 'operator/usage', query };
    const usage = (await view('Error fetching usage information', client, call))
      .field('Usage')
      .entries();
    if (!isConnect) {
      say(`Billable Service Instances Total: ${sum(usage, 'BillableServiceInstances')}`);
      for (const [datacenter, counts] of usage) {
        say(
          `${datacenter} Billable Service Instances: ${numberOf(counts, 'BillableServiceInstances')}`,
        );
      }
      say(`\nBillable Services\n${services(usage, isGlobal)}\n`);
      say(`\nNodes\n${nodes(usage)}\n\n`);
    }
    if (!isBillable) say(`Connect Services\n${meshServices(usage, isGlobal)}`);
    return 0;
  },
};

function services(usage: Usage, isGlobal: boolean): string {
  const fields = ['Services', 'BillableServiceInstances'];
  const rows = usage.map(([datacenter, counts]) => [
    ...(isGlobal ? [datacenter] : []),
    ...fields.map((field) => String(numberOf(counts, field))),
  ]);
  const head = [...(isGlobal ? ['Datacenter'] : []), 'Services', 'Service instances'];
  const total = ['Total', ...fields.map((field) => String(sum(usage, field)))];
  return table([head, ...rows, ...(isGlobal ? [[''], total] : [])]);
}

function nodes(usage: Usage): string {
  const rows = usage.map(([datacenter, counts]) => [datacenter, String(numberOf(counts, 'Nodes'))]);
  return table([['Datacenter', 'Count'], ...rows, [''], ['Total', String(sum(usage, 'Nodes'))]]);
}

function meshServices(usage: Usage, isGlobal: boolean): string {
  const rows = usage.flatMap(([datacenter, counts]) =>
    counts
      .field('ConnectServiceInstances')
      .entries()
      .map(([kind, count]) => [...(isGlobal ? [datacenter] : []), kind, count.text()]),
  );
  const total = rows.reduce((before, row) => before + Number(row.at(-1)), 0);
  const head = [...(isGlobal ? ['Datacenter'] : []), 'Type', 'Service instances'];
  return table([head, ...rows, ...(isGlobal ? [[''], ['Total', '', String(total)]] : [])]);
}

function table(rows: readonly (readonly string[])[]): string {
  return formatTable(rows, GAP_WIDTH);
}

function numberOf(counts: JsonView, field: string): number {
  return counts.field(field).number() ?? 0;
}

function sum(usage: Usage, field: string): number {
  return usage.reduce((total, [, counts]) => total + numberOf(counts, field), 0);
}
