import type { ServerParts } from '../../../../cluster/server-module.js';
import { readValues } from '../../../../store/read-table.js';
import { ignoredWatches } from '../../../../store/watch-set.js';
import { areaTable } from '../../../links/areas/table.js';
import { isTenant, membersOf } from '../../../links/areas/trust.js';
import { reachServer } from '../../../links/reach/server/reach-server.js';
import type { Cause } from '../causes.js';
import type { DatacenterFindings } from '../findings.js';

/**
 * Names the peers of areas that miss their heartbeats and have no other route. Members of the
 * federation are not among them, since the federation has causes of its own.
 */
export function downLinkCauses(
  { holder, use }: ServerParts,
  neighbour: string | undefined,
): readonly Cause[] {
  const { reach, mayLearn } = use(reachServer);
  const members = membersOf(holder.state);
  return readValues(holder.state, areaTable, ignoredWatches)
    .value.map(({ peerDatacenter }) => peerDatacenter)
    .filter((peer) => !members.includes(peer) && mayLearn(neighbour, peer))
    .filter((peer) => reach.pathsTo(peer).length === 0)
    .flatMap((peer): readonly Cause[] => {
      const evidence = reach
        .failuresOf(peer)
        .map(({ server = peer, reason }) => `${server}: ${reason}`);
      return evidence.length === 0 ? [] : [{ cause: 'link-down', subject: peer, evidence }];
    });
}

/**
 * Reports a tenant whose certificates are not bound to it. Until one of its servers is reached, this
 * server's own file tells how the files were probably made.
 */
export function unboundTenantCauses(
  { holder, context }: ServerParts,
  { datacenter, servers }: DatacenterFindings,
): readonly Cause[] {
  if (!isTenant(holder.state, datacenter)) return [];
  const { security, nodeName } = context.config;
  const evidence = servers
    .filter(({ isCertified }) => isCertified === false)
    .map(
      ({ name }) => `the certificate of ${name} is not from an authority of ${datacenter} alone`,
    );
  if (security?.format !== 2 && servers.every(({ isCertified }) => isCertified === undefined))
    evidence.push(`the server ${nodeName} has no security file that was made for one datacenter`);
  return evidence.length === 0 ? [] : [{ cause: 'tenant-unbound', subject: datacenter, evidence }];
}
