import { type Clock, sleep } from '@konsul/runtime/internal';
import { decodeServerTags } from '../../../../cluster/gossip/member-tags.js';
import type { PoolMember } from '../../../../cluster/gossip/pool-member.js';
import { RequestError } from '../../../../request/request-error.js';

/** The time for gossip to tell the leader of another server's new link. Callers wait twice as long. */
const NEW_LINK_WAIT_MS = 5000;
const NEW_LINK_INTERVAL_MS = 100;
const NAME_LENGTH_SHOWN = 64;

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

interface UnknownCaller {
  /** The name that the caller has supplied. */
  readonly from: string;
  /** The datacenter in which the call's route began. Undefined if it came over no link. */
  readonly origin: string | undefined;
  readonly isKnown: () => boolean;
}

/**
 * Refuses an unknown datacenter, since a made-up name would stay in the list of members for ever. A
 * call over a new link can reach the leader before the news of that link, so such a call waits for it.
 */
export async function requireKnown(
  { from, origin, isKnown }: UnknownCaller,
  clock: Clock,
): Promise<void> {
  const untilMs = clock.nowMs() + (from === origin ? NEW_LINK_WAIT_MS : 0);
  while (clock.nowMs() < untilMs) {
    await sleep(clock, NEW_LINK_INTERVAL_MS);
    if (isKnown()) return;
  }
  const name = from.slice(0, NAME_LENGTH_SHOWN);
  throw new RequestError('INVALID', `no route is known to the datacenter "${name}"`);
}
