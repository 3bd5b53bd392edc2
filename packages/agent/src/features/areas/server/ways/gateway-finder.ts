import type { GatewayFinder } from '@konsul/rpc';
import type { Serf } from '@konsul/serf';
import { gatewaysOf } from '../../../../cluster/gossip/member-tags.js';
import type { Area } from '../../table.js';
import type { AreaMemory } from '../area-memory.js';

/**
 * Finds the gateways in front of the servers of an area's other side. Servers of the own datacenter
 * are dialled directly, although they announce gateways, too.
 */
export function gatewayFinder(
  { id, peerDatacenter }: Pick<Area, 'id' | 'peerDatacenter'>,
  pool: Pick<Serf, 'member'>,
  memory: Pick<AreaMemory, 'gatewaysOf'>,
): GatewayFinder {
  return (name) => {
    if (!name.endsWith(`.${peerDatacenter}`)) return [];
    const member = pool.member(name);
    // Packets of a server may come before the news that it is a member.
    return member === undefined ? memory.gatewaysOf(id) : gatewaysOf(member.tags);
  };
}
