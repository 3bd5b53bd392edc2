import type { ServerParts } from '../../../../cluster/server-module.js';
import { treeOf } from '../../../../store/state.js';
import { areaTable } from '../../../links/areas/table.js';
import { wanPeers } from '../../../links/isolation/server/isolation-server.js';
import type { LoneFacts } from './data-loss-rule.js';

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
  const areaPeers = [...treeOf(server.holder.state, areaTable).entries()]
    .filter(({ value }) => value.isTenant !== true)
    .map(({ value }) => value.peerDatacenter);
  const peers = [...new Set([...areaPeers, ...wanPeers(server)])].sort();
  if (answered.length > 0) return peers.filter((name) => !answered.includes(name));
  const { retryJoinWan, startJoinWan } = server.context.config;
  return isSearching ? [...peers, ...retryJoinWan, ...startJoinWan] : peers;
}
