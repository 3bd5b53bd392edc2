import type { Configuration } from '@konsul/raft';
import { allMembers } from '@konsul/raft/core';
import { type Endpoint, formatEndpoint } from '@konsul/runtime';
import { decodeServerTags } from './gossip/member-tags.js';
import type { PoolMember } from './gossip/pool-member.js';

/**
 * Translates a server's address in the Raft configuration to its current address, as gossip reports
 * it for alive servers. Returns the address unchanged if gossip reports no other. Only a leader can
 * store new addresses in the configuration. If all servers move at once, as containers do, they
 * need this translation to elect a leader.
 */
export function presentEndpoint(
  endpoint: Endpoint,
  configuration: Configuration,
  members: readonly PoolMember[],
): Endpoint {
  const address = formatEndpoint(endpoint);
  const id = allMembers(configuration).find((server) => server.address === address)?.id;
  if (id === undefined) return endpoint;
  const places = members.flatMap((member): readonly Endpoint[] => {
    const tags = member.status === 'alive' ? decodeServerTags(member.tags) : undefined;
    return tags?.id === id ? [{ host: member.endpoint.host, port: tags.rpcPort }] : [];
  });
  const isThere = places.some((place) => formatEndpoint(place) === address);
  return isThere ? endpoint : (places[0] ?? endpoint);
}
