import type { GatewayFinder } from '@konsul/rpc';
import type { Serf } from '@konsul/serf';
import { gatewaysOf } from '../../../../../cluster/gossip/member-tags.js';
import type { Area } from '../../table.js';
import type { AreaMemory } from '../area-memory.js';

/**
 * Makes a function that returns the gateways in front of a server of the area's peer datacenter.
 * For this datacenter's servers it returns none: they are dialled directly, although they announce
 * gateways too.
 */
export function gatewayFinder(
  { id, peerDatacenter }: Pick<Area, 'id' | 'peerDatacenter'>,
  pool: Pick<Serf, 'member'>,
  memory: Pick<AreaMemory, 'gatewaysOf'>,
): GatewayFinder {
  return (name) => {
    if (!name.endsWith(`.${peerDatacenter}`)) return [];
    const member = pool.member(name);
    // A server's packets may arrive before gossip lists it as a member. Use the stored gateways in
    // that case.
    return member === undefined ? memory.gatewaysOf(id) : gatewaysOf(member.tags);
  };
}
