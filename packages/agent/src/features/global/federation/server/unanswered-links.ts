import type { ServerParts } from '../../../../cluster/server-module.js';
import { withoutSecrets } from '../../../../config/join-query.js';
import { treeOf } from '../../../../store/state.js';
import { type Area, areaTable } from '../../../links/areas/table.js';
import { wanPeers } from '../../../links/isolation/server/isolation-server.js';
import type { LoneFacts } from './data-loss-rule.js';
import { diallersServer } from './diallers.js';

export type LinkFacts = Pick<LoneFacts, 'listedBy' | 'answered' | 'isSearching'>;

/**
 * The linked datacenters that have yet to say whether they list this one, or the addresses at which
 * it looks for them. Unlike a dial, a link is this datacenter's own doing, so no stranger can add one.
 */
export function unansweredLinks(
  server: ServerParts,
  { listedBy, answered, isSearching }: LinkFacts,
): readonly string[] {
  if (listedBy !== undefined) return [];
  // An area without any sign of its peer is prepared for a future site.
  const hasPeer = ({ peerDatacenter, retryJoin, lastSeenAt = [] }: Area): boolean =>
    retryJoin.length + lastSeenAt.length > 0 ||
    server.use(diallersServer).all().includes(peerDatacenter);
  const areaPeers = [...treeOf(server.holder.state, areaTable).entries()]
    .filter(({ value }) => value.isTenant !== true && hasPeer(value))
    .map(({ value }) => value.peerDatacenter);
  const peers = [...new Set([...areaPeers, ...wanPeers(server)])].sort();
  if (answered.length > 0) return peers.filter((name) => !answered.includes(name));
  const { retryJoinWan, startJoinWan } = server.context.config;
  const addresses = isSearching ? [...retryJoinWan, ...startJoinWan] : [];
  return [...peers, ...addresses.map(withoutSecrets)];
}
