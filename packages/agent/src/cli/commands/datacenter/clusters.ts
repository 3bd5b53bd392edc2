import { formatTable } from '@konsul/runtime/command-line/internal';
import { attempt, refuseMore } from '../../attempt.js';
import { serverFlags } from '../../client-flags.js';
import type { CliCommand } from '../../command.js';
import { formatFlag, sayJson, wantsJson } from '../../json-output.js';

/** `datacenter clusters`. */
export const datacenterClusters: CliCommand = {
  usage: '[options]',
  help: 'Lists the clusters that have claimed the name of each datacenter. A backup that is restored on new servers is a new cluster. Only the admitted cluster of a name gets requests from other datacenters. To choose another, run "konsul datacenter admit".',
  flags: [...serverFlags, ...formatFlag],
  async run({ client, flags, positionals, say }) {
    refuseMore(positionals, 0);
    const isJson = wantsJson(flags);
    const all = await attempt('Error listing clusters', client.call('GET /v1/operator/clusters'));
    if (isJson) return sayJson(say, all);
    const rows = all.map(({ Datacenter, ID, Status, Local, Addresses }) => [
      Datacenter,
      ID,
      Local ? `${Status} (this cluster)` : Status,
      Addresses.join(','),
    ]);
    say(formatTable([['Datacenter', 'Cluster', 'Status', 'Servers'], ...rows]));
    return 0;
  },
};
