import { decodeServerTags } from '../../../../cluster/gossip/member-tags.js';
import type { PoolMember } from '../../../../cluster/gossip/pool-member.js';

/** The sources from which a server learns of other datacenters. */
export interface DatacenterSources {
  /** Members of all gossip pools that contain other datacenters, failed members included. */
  readonly wideMembers: () => readonly PoolMember[];
  /** Returns the datacenters that are currently reachable, directly or through relays. */
  readonly reached?: () => readonly string[];
  /** Tenants are left out: they hold no global data, and never join. */
  readonly isTenant?: (datacenter: string) => boolean;
}

/**
 * Returns a function that lists the reachable datacenters, and all that it has ever seen in a gossip
 * pool. Those that have left are kept, because they may hold the only copy of some data.
 */
export function seenDatacenters({
  wideMembers,
  reached,
  isTenant,
}: DatacenterSources): () => readonly string[] {
  const seen = new Set<string>();
  return () => {
    for (const { tags } of wideMembers()) {
      const server = decodeServerTags(tags);
      if (server !== undefined) seen.add(server.datacenter);
    }
    return [...new Set([...seen, ...(reached?.() ?? [])])]
      .filter((name) => isTenant?.(name) !== true)
      .sort();
  };
}
