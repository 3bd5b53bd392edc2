import type { ServerParts } from '../../../../cluster/server-module.js';
import { readValues } from '../../../../store/read-table.js';
import { ignoredWatches } from '../../../../store/watch-set.js';
import { membersOf } from '../../../federation-members.js';
import { areaTable } from '../../../links/areas/table.js';
import { isTenant } from '../../../links/areas/trust.js';
import { reachServer } from '../../../links/reach/server/reach-server.js';
import type { Cause } from '../causes.js';
import type { DatacenterFindings } from '../findings.js';
import type { SentCause } from '../messages.js';
import { noteOf } from '../notes.js';
import { someNames } from '../verdict.js';
import { withAnswer } from './area-answer.js';
import { isKnownDatacenter, isPreparedArea } from './known-datacenters.js';
import type { Prober } from './prober.js';

const ASKED_COUNT_MAX = 9;

/** Finds the areas that lead to a datacenter, but have never joined it, because they name another. */
export async function misnamedAreaCauses(
  server: ServerParts,
  prober: Prober,
  datacenter: string,
): Promise<readonly Cause[]> {
  const tries = readValues(server.holder.state, areaTable, ignoredWatches)
    .value.filter(({ peerDatacenter }) => !isKnownDatacenter(server, peerDatacenter))
    .flatMap(({ peerDatacenter, retryJoin }) =>
      retryJoin.map((address) => ({ peerDatacenter, address })),
    )
    .slice(0, ASKED_COUNT_MAX)
    .map(async ({ peerDatacenter, address }): Promise<readonly Cause[]> => {
      const answer = await prober.identify(address);
      if (answer === undefined || 'cause' in answer || answer.datacenter !== datacenter) return [];
      const unjoined = { cause: 'not-joined', detail: 'the area has no server of it' } as const;
      const { cause, detail } = withAnswer(unjoined, peerDatacenter, answer);
      return [{ cause, subject: address, evidence: [detail] }];
    });
  return (await Promise.all(tries)).flat();
}

/** One note for all prepared areas. Other datacenters learn nothing of them. */
export function preparedAreaNotes(
  server: ServerParts,
  neighbour: string | undefined,
): readonly SentCause[] {
  if (neighbour !== undefined) return [];
  const peers = readValues(server.holder.state, areaTable, ignoredWatches)
    .value.filter((area) => isPreparedArea(server, area))
    .map(({ peerDatacenter }) => peerDatacenter);
  if (peers.length === 0) return [];
  const evidence = [`no server is known of ${someNames(peers.sort())}`];
  return [noteOf('areas-waiting', server.context.config.datacenter, evidence)];
}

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
    .map(({ name }) => `the certificate of ${name} is not from a CA of ${datacenter} alone`);
  if (security?.format !== 2 && servers.every(({ isCertified }) => isCertified === undefined))
    evidence.push(`the server ${nodeName} has no security file that was made for one datacenter`);
  return evidence.length === 0 ? [] : [{ cause: 'tenant-unbound', subject: datacenter, evidence }];
}
