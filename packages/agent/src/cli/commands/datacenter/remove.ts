import type * as api from '@konsul/client/api';
import { VOTERS_MIN } from '@konsul/replicator/core/internal';
import type { CliCommand } from '../../command.js';
import { isConfirmed } from '../../confirm.js';
import {
  askPrimary,
  change,
  changeFlags,
  checkChange,
  namedDatacenter,
  planOfHome,
  reportWithHome,
  requireMember,
  statusOf,
} from './federation-status.js';

/** `datacenter remove`. */
export const datacenterRemove: CliCommand = {
  usage: '[options] DATACENTER',
  help: 'Takes a secondary datacenter out of the federation. The primary datacenter must be reachable; the removed one need not be. If it is the home, the primary becomes the home.',
  flags: changeFlags,
  async run(context) {
    const { client, positionals } = context;
    const name = namedDatacenter(positionals, 'the one to remove');
    const { dc, status } = await askPrimary(client, await statusOf(client));
    requireMember(status, name);
    const query = { dc, name, epoch: status.Epoch };
    await checkChange(client, 'remove', query);
    const plan = [
      `${name} is removed from the federation. The other datacenters stop waiting for it.`,
      `Once it learns of the removal, it keeps its global keys as local keys.`,
      ...(status.Home === name ? planOfHome(status, status.Primary) : []),
      ...failoverLines(status, name),
      `Its links stay, and so do its copies of the global tokens, the trust domain of services and the key of the WAN pool. If it keeps running, unlink it and replace the secrets.`,
      `Requests for ${name} stop carrying the federation's tokens, unless its area has -token-in-overviews. If ${name} relays calls between members, it still sees their tokens, so link those members another way.`,
      `If it is retired, files that name ${name} as the primary must name ${status.Primary} instead (primary_datacenter, "konsul secure federate"). With such a file, a new ${name} would create a second federation.`,
    ];
    if (!(await isConfirmed(context, plan))) return 2;
    reportWithHome(context, status, await change(client, 'remove', query));
    return 0;
  },
};

function failoverLines(
  { Election, Offering = [] }: api.FederationStatus,
  name: string,
): readonly string[] {
  const voters = Election?.Voters.map(({ Datacenter }) => Datacenter) ?? [];
  const staying = [...new Set([...voters, ...Offering])].filter((one) => one !== name);
  if (!voters.includes(name) || staying.length >= VOTERS_MIN) return [];
  return [
    `This turns automatic failover off: it needs ${VOTERS_MIN} voting datacenters, and only ${staying.join(' and ')} would remain.`,
  ];
}
