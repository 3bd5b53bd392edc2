import type { Peer } from '@konsul/rpc';
import type { RouterServer } from '../../core/router-server.js';

/**
 * The peer for a member of a link's gossip pool, whose name is `NODE.DATACENTER`. It demands the node's
 * name, since a server of another federation may have got a dead member's address.
 */
export function namedPeerOf({ name, datacenter, endpoint }: RouterServer): Peer {
  return { ...endpoint, datacenter, nodeName: name.slice(0, -datacenter.length - 1) };
}
