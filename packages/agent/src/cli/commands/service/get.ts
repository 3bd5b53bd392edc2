import type * as api from '@konsul/client/api';
import {
  booleanFlags,
  type FlagValues,
  formatTable,
  valueFlags,
} from '@konsul/runtime/command-line/internal';
import { AgentError } from '../../../errors.js';
import { attempt, refuseMore } from '../../attempt.js';
import { serverFlags } from '../../client-flags.js';
import type { CliCommand } from '../../command.js';
import type { CommandClient } from '../../http-client.js';
import { jsonText } from '../../json-output.js';
import { globalServiceNames, serviceNames } from '../../name-lists.js';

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
  async run({ client, flags, positionals, suggestions, say, complain }) {
    refuseMore(positionals, 1);
    const [name] = positionals;
    if (name === undefined || name === '') {
      throw new AgentError('INVALID_USAGE', 'Name a service');
    }
    refuseSeveralPlaces(flags);
    const call = client.call('GET /v1/health/service/*name', {
      params: { name },
      query: {
        dc: flags.isOn('all-datacenters') ? '*' : undefined,
        failover: flags.text('failover'),
        passing: flags.isOn('passing'),
      },
    });
    const instances = await attempt('Error reading the service', call);
    if (flags.text('format') === 'json') say(jsonText(instances, 2));
    else if (instances.length === 0) say(`No instance of ${JSON.stringify(name)} was found.`);
    else say(formatTable([COLUMNS, ...instances.map(rowOf)]));
    const unknown = await unknownDatacenters(client, flags.text('failover'));
    if (unknown.length > 0) complain(`-failover names unknown datacenters: ${unknown.join(', ')}`);
    const isLocal = !flags.isOn('all-datacenters') && flags.text('failover') === undefined;
    if (instances.length === 0)
      suggestions.notFound(isLocal ? serviceNames : globalServiceNames, name);
    return instances.length === 0 ? 1 : 0;
  },
};

/** The names in a list that are no datacenter to which the servers know a route or a link. */
async function unknownDatacenters(
  client: CommandClient,
  list: string | undefined,
): Promise<readonly string[]> {
  const names = (list ?? '')
    .split(',')
    .map((name) => name.trim().toLowerCase())
    .filter((name) => name !== '' && name !== 'local');
  if (names.length === 0) return [];
  const call = client.call('GET /v1/catalog/datacenters');
  const known = await attempt('Error listing the datacenters', call);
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

function rowOf({
  Node: node,
  Service: service,
  Checks: checks,
}: api.ServiceEntry): readonly string[] {
  const address = service.Address || node.Address;
  const host = address.includes(':') ? `[${address}]` : address;
  return [
    node.Datacenter,
    node.Node,
    service.ID,
    service.Port === 0 ? address : `${host}:${service.Port}`,
    worstStatus(checks),
  ];
}

function worstStatus(checks: readonly api.HealthCheck[]): api.CheckStatus {
  const statuses = checks.map((check) => check.Status);
  return (
    (['critical', 'warning'] as const).find((status) => statuses.includes(status)) ?? 'passing'
  );
}
