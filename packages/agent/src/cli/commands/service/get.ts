import {
  booleanFlags,
  type FlagValues,
  formatTable,
  valueFlags,
} from '@konsul/runtime/command-line';
import { AgentError } from '../../../errors.js';
import { refuseMore, view } from '../../attempt.js';
import { serverFlags } from '../../client-flags.js';
import type { CliCommand } from '../../command.js';
import type { JsonView } from '../../json-view.js';

const COLUMNS = ['Datacenter', 'Node', 'ID', 'Address', 'Status'];

/** `service get`. */
export const serviceGet: CliCommand = {
  usage: '[options] NAME',
  help: 'Shows the instances of a service, by default those of the local datacenter. It exits with 1 if there is none.',
  flags: [
    ...serverFlags,
    ...booleanFlags({
      'all-datacenters': 'In all datacenters, nearest first.',
      passing: 'Only instances whose checks all pass.',
    }),
    ...valueFlags({
      failover:
        'Datacenters, separated by commas. If the local datacenter has no healthy instance, the answer comes from the first listed one that has.',
      format: 'pretty, or json for tools.',
    }),
  ],
  async run({ client, flags, positionals, say, complain }) {
    refuseMore(positionals, 1);
    const [name] = positionals;
    if (name === undefined || name === '') {
      throw new AgentError('INVALID_USAGE', 'Name a service');
    }
    refuseSeveralPlaces(flags);
    const answer = await view('Error reading the service', client, {
      path: `health/service/${encodeURIComponent(name)}`,
      query: {
        ...(flags.isOn('all-datacenters') ? { dc: '*' } : {}),
        failover: flags.text('failover'),
        passing: flags.isOn('passing') ? true : undefined,
      },
    });
    const instances = answer.items();
    if (flags.text('format') === 'json') say(JSON.stringify(answer.raw(), undefined, 2));
    else if (instances.length === 0) say(`No instance of ${JSON.stringify(name)} was found.`);
    else say(formatTable([COLUMNS, ...instances.map(rowOf)]));
    const unknown = await unknownDatacenters(client, flags.text('failover'));
    if (unknown.length > 0) complain(`-failover names unknown datacenters: ${unknown.join(', ')}`);
    return instances.length === 0 ? 1 : 0;
  },
};

/** The names in a list that are no datacenter to which the servers know a route or a link. */
async function unknownDatacenters(
  client: Parameters<typeof view>[1],
  list: string | undefined,
): Promise<readonly string[]> {
  const names = (list ?? '')
    .split(',')
    .map((name) => name.trim().toLowerCase())
    .filter((name) => name !== '');
  if (names.length === 0) return [];
  const listed = await view('Error listing the datacenters', client, {
    path: 'catalog/datacenters',
  });
  const known = listed.items().map((datacenter) => datacenter.text());
  return names.filter((name) => !known.includes(name));
}

function refuseSeveralPlaces(flags: FlagValues): void {
  const given = [
    ...(flags.text('datacenter') === undefined ? [] : ['-datacenter']),
    ...(flags.isOn('all-datacenters') ? ['-all-datacenters'] : []),
    ...(flags.text('failover') === undefined ? [] : ['-failover']),
  ];
  if (given.length < 2) return;
  throw new AgentError('INVALID_USAGE', `Use only one of ${given.join(', ')}`);
}

function rowOf(instance: JsonView): readonly string[] {
  const [node, service] = [instance.field('Node'), instance.field('Service')];
  const address = service.field('Address').text() || node.field('Address').text();
  const port = service.field('Port').text();
  return [
    node.field('Datacenter').text(),
    node.field('Node').text(),
    service.field('ID').text(),
    port === '0' ? address : `${address.includes(':') ? `[${address}]` : address}:${port}`,
    worstStatus(instance.field('Checks').items()),
  ];
}

function worstStatus(checks: readonly JsonView[]): string {
  const statuses = checks.map((check) => check.field('Status').text());
  return ['critical', 'warning'].find((status) => statuses.includes(status)) ?? 'passing';
}
